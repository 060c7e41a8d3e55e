package state

import (
	"math"
	"slices"
	"sort"
)

// Delivery states, with Kafka's numbers. Leaders do not store 1, acquired.
const (
	available    = 0
	acknowledged = 2
	archiving    = 3
	archived     = 4
)

// delivery is what is stored about a record.
type delivery struct {
	state int8
	count int16
}

func (d delivery) isFinished() bool { return d.state == acknowledged || d.state == archived }

// merge returns the result of two writes for one record, in either order. A finished record stays finished. Neither
// number decreases, so Kafka, which prefers the higher count and then the higher state, takes the result over both.
func (d delivery) merge(other delivery) delivery {
	merged := delivery{max(d.state, other.state), max(d.count, other.count)}
	if merged.state == archiving && (d.isFinished() || other.isFinished()) {
		merged.state = archived
	}
	return merged
}

// batch is the offsets from first to last, both included, which have the same delivery.
type batch struct {
	first, last int64
	delivery
}

func (b batch) isMalformed() bool {
	return b.first < 0 || b.last < b.first || b.last == math.MaxInt64 || b.state < available || b.state > archived
}

// batches are sorted by offset, and do not overlap.
type batches []batch

// maxExactBatches is the number of batches above which adjacent finished ones are joined, whatever their deliveries.
// Then the size of a snapshot depends only on the number of unfinished records.
const maxExactBatches = 1000

// newBatches returns the batches for a list in any order, which may have overlaps.
func newBatches(list []batch) batches {
	for i := 1; i < len(list); i++ {
		if list[i].first <= list[i-1].last {
			var m merger
			m.merge(newBatches(list[:len(list)/2]), newBatches(list[len(list)/2:]))
			return m.out
		}
	}
	return list
}

// search returns the index of the first batch that has an offset or a higher one.
func (bs batches) search(offset int64) int {
	return sort.Search(len(bs), func(i int) bool { return bs[i].last >= offset })
}

// removeBefore removes the offsets below start.
func (bs *batches) removeBefore(start int64) {
	*bs = (*bs)[bs.search(start):]
	if len(*bs) == 0 {
		*bs = nil
		return
	}
	(*bs)[0].first = max((*bs)[0].first, start)
}

// add merges other batches into bs.
func (bs *batches) add(other batches) {
	if len(other) == 0 {
		return
	}
	from := bs.search(other[0].first - 1)
	to := min(bs.search(other[len(other)-1].last+1)+1, len(*bs))
	m := merger{make(batches, 0, to-from+2*len(other)), len(*bs)+len(other) > maxExactBatches}
	m.merge((*bs)[from:to], other)
	*bs = slices.Replace(*bs, from, to, m.out...)
}

// resultOf returns the deliveries that the offsets of other have once it is added.
func (bs batches) resultOf(other batches) batches {
	var m merger
	for _, b := range other {
		m.pushMerged(b, bs[bs.search(b.first):])
	}
	return m.out
}

// merger builds batches in the order of their offsets.
type merger struct {
	out           batches
	joinsFinished bool
}

// merge pushes the offsets of both lists. Those batches of old that added does not touch are copied in bulk.
func (m *merger) merge(old, added batches) {
	next := int64(0)
	for _, b := range added {
		m.pushRange(old, next, b.first-1)
		old = old[old.search(b.first):]
		m.pushMerged(b, old)
		next = b.last + 1
	}
	m.pushRange(old, next, math.MaxInt64)
}

// pushRange pushes what bs has of the offsets from first to last.
func (m *merger) pushRange(bs batches, first, last int64) {
	bs = bs[bs.search(first):]
	n := sort.Search(len(bs), func(i int) bool { return bs[i].first > last })
	if n == 0 || first > last {
		return
	}
	m.push(batch{max(bs[0].first, first), bs[0].last, bs[0].delivery})
	m.out = append(m.out, bs[1:n]...)
	m.out[len(m.out)-1].last = min(bs[n-1].last, last)
}

// pushMerged pushes the offsets of b, merged with old. No batch of old ends before b.
func (m *merger) pushMerged(b batch, old batches) {
	for _, o := range old {
		if o.first > b.last {
			break
		}
		last := min(o.last, b.last)
		m.push(batch{b.first, o.first - 1, b.delivery})
		m.push(batch{max(o.first, b.first), last, o.merge(b.delivery)})
		b.first = last + 1
	}
	m.push(b)
}

// push appends a batch unless it is empty, or extends the last one by it.
func (m *merger) push(b batch) {
	if b.last < b.first {
		return
	}
	if n := len(m.out); n > 0 && m.out[n-1].last+1 == b.first {
		previous := &m.out[n-1]
		if previous.delivery == b.delivery || (m.joinsFinished && previous.isFinished() && b.isFinished()) {
			previous.last, previous.delivery = b.last, previous.merge(b.delivery)
			return
		}
	}
	m.out = append(m.out, b)
}
