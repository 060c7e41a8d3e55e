package partition

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/mutant"
)

// Acknowledgements that a producer may request.
const (
	AcksAll  = int16(-1)
	AcksNone = int16(0)
)

// Waiter is called once when its wait ends. err is nil or a *kerr.Error.
type Waiter interface{ Done(err error) }

// AwaitAcks calls w when the batch that ends at offset last is durable on this replica, or with
// acks=all committed. It may call w at once.
func (p *Partition) AwaitAcks(last int64, acks int16, w Waiter) {
	list, reached, result := &p.durableWaiters, p.log.AckLimit(), error(nil)
	if acks == AcksAll {
		list, reached, result = &p.commitWaiters, p.highWatermark, p.minISRError()
	}
	if last < reached {
		w.Done(result)
		return
	}
	list.add(last, w)
}

// AwaitLogStart calls w when no replica that may become leader has records before an offset
// (KIP-107): those in ISR and ELR, and those whose brokers are active. It may call w at once.
func (p *Partition) AwaitLogStart(before int64, w Waiter) {
	if !p.Leads() {
		w.Done(kerr.NotLeaderForPartition)
		return
	}
	p.startWaiters.add(before-1, w)
	p.startWaiters.complete(p.LowWatermark(), nil)
}

// LowWatermark returns the smallest log start offset of the replicas that may become leader
// (KIP-107), or -1 if one of them is not known.
func (p *Partition) LowWatermark() int64 {
	low := p.log.Start()
	for _, f := range p.leading.followers {
		_, active := p.state.BrokerStatus(f.id)
		isInELR := slices.Contains(p.state.ELR, f.id) && !mutant.On("J148") // J148: an offline one is not awaited
		if active || slices.Contains(p.state.ISR, f.id) || isInELR {
			low = min(low, f.logStart)
		}
	}
	return low
}

// waitlist holds waiters, ordered by the last offset that they need. New waiters nearly always
// belong at the end, because appends come in order.
type waitlist struct {
	list []waitEntry
	head int // waiters before this index are done
}

// waitEntry is a waiter with the last offset that it needs.
type waitEntry struct {
	last int64
	w    Waiter
}

// add adds a waiter that needs all records up to an offset.
func (l *waitlist) add(last int64, w Waiter) {
	i := len(l.list)
	for i > l.head && l.list[i-1].last > last {
		i--
	}
	l.list = slices.Insert(l.list, i, waitEntry{last, w})
}

// complete calls the waiters whose last offset is below end with result.
func (l *waitlist) complete(end int64, result error) {
	for l.head < len(l.list) && l.list[l.head].last < end {
		w := l.list[l.head].w
		l.list[l.head] = waitEntry{}
		l.head++
		w.Done(result)
	}
	if l.head > len(l.list)/2 { // reuse the memory of waiters that are done
		n := copy(l.list, l.list[l.head:])
		clear(l.list[n:])
		l.list, l.head = l.list[:n], 0
	}
}

// fail calls all waiters with an error.
func (l *waitlist) fail(err error) {
	due := l.list[l.head:]
	l.list, l.head = nil, 0
	for _, x := range due {
		x.w.Done(err)
	}
}
