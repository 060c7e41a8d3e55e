package compact

import (
	"fmt"
	"math"
	"sort"

	"odradek/node/record"
	"odradek/node/storage/producers"
	"odradek/node/storage/segment"
)

// producerInfo is what a cleaning knows about producers and their transactions. A replica that
// copies the cleaned log derives the producer state from it, so the batches for that have to stay.
type producerInfo struct {
	committed *producers.State         // at the high watermark: later batches may be truncated
	current   *producers.State         // without those that have expired
	aborted   map[int64][]record.Range // by producer id, ascending: from the first batch to the marker
	open      map[int64]bool           // by producer id: a transaction has begun; true: one of its batches stays
	emptied   map[int64]bool           // offsets of the group's markers whose transactions have no batch left

	unverified map[int64]bool // by producer id: the marker was not read yet; true: the index says that it aborts
}

// newProducerInfo returns the information about the aborted transactions. The caller adds the producers.
func newProducerInfo(transactions *producers.Transactions) producerInfo {
	aborted := map[int64][]record.Range{}
	for _, x := range transactions.AbortedBetween(0, math.MaxInt64) {
		aborted[x.ProducerID] = append(aborted[x.ProducerID], record.Range{From: x.FirstOffset, To: x.Marker})
	}
	return producerInfo{
		aborted: aborted, open: map[int64]bool{}, emptied: map[int64]bool{}, unverified: map[int64]bool{},
	}
}

// isAborted reports whether a batch has records of an aborted transaction.
func (p *producerInfo) isAborted(b record.Batch) bool {
	if !b.IsTransactional() {
		return false
	}
	all := p.aborted[b.ProducerID()]
	i := sort.Search(len(all), func(i int) bool { return all[i].To > b.BaseOffset() })
	return i < len(all) && all[i].From <= b.BaseOffset()
}

// lastOffset returns the offset of the last record of a batch's producer, or -1. It reports false if the producer
// has expired or has another epoch.
func (p *producerInfo) lastOffset(b record.Batch) (offset int64, isActive bool) {
	if !p.current.Has(b.ProducerID()) {
		return -1, false
	}
	return p.committed.LastOffset(b.ProducerID(), b.ProducerEpoch())
}

// needsHeader reports whether a batch is the last one of its producer, or one that it may send again.
func (p *producerInfo) needsHeader(b record.Batch) bool {
	last, isActive := p.lastOffset(b)
	if b.IsTransactional() { // the transaction has ended
		return isActive && last == b.LastOffset()
	}
	return isActive && p.committed.Remembers(b)
}

// needsMarker reports whether no later batch has the producer epoch of a marker.
func (p *producerInfo) needsMarker(b record.Batch) bool {
	last, isActive := p.lastOffset(b)
	return isActive && last < b.BaseOffset()
}

// beginGroup is called before each group of segments.
func (p *producerInfo) beginGroup() {
	clear(p.emptied)
}

// recordBatch records whether a batch with data stays.
func (p *producerInfo) recordBatch(b record.Batch, stays bool) {
	if b.IsTransactional() {
		p.open[b.ProducerID()] = p.open[b.ProducerID()] || stays
	}
}

// recordMarker ends a transaction. It reports whether that had batches before the cleaning, and has
// some after it.
func (p *producerInfo) recordMarker(b record.Batch) (had, has bool) {
	has, had = p.open[b.ProducerID()]
	delete(p.open, b.ProducerID())
	if kind, _, _ := record.ReadMarkerBatch(b); kind == record.Abort && !has {
		p.emptied[b.BaseOffset()] = true
	}
	return had, has
}

// isEmptied reports whether an aborted transaction leaves the index. It must do so before its marker
// is removed: consumers would skip the next transactions of the producer, too.
func (p *producerInfo) isEmptied(x producers.EndedTransaction) bool {
	return p.emptied[x.Marker]
}

// verify compares the index of aborted transactions with the next dirty batch. No checksum covers the index. If it
// were wrong, the cleaner would remove committed records for good. So before anything is removed, what the index
// says about each batch is compared with the marker of its transaction.
func (p *producerInfo) verify(b record.Batch) error {
	if !b.IsTransactional() || b.Count() == 0 {
		return nil
	}
	expected, isOpen := p.unverified[b.ProducerID()]
	aborted := p.isAborted(b)
	if kind, _, isMarker := record.ReadMarkerBatch(b); isMarker {
		aborted = kind == record.Abort
		delete(p.unverified, b.ProducerID())
	} else if !b.IsControl() {
		p.unverified[b.ProducerID()] = aborted
	}
	if isOpen && aborted != expected {
		return fmt.Errorf("the index of aborted transactions does not match the markers at offset %d "+
			"(stop the node and delete the files *%s of the partition to rebuild it)",
			b.BaseOffset(), segment.AbortedSuffix)
	}
	return nil
}
