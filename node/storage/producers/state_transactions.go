package producers

import (
	"cmp"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/record"
)

// openTransaction is a transaction that has batches in the log and no marker yet.
type openTransaction struct{ firstOffset, producerID int64 }

// HasOpenTransaction reports whether the transaction of a producer with this epoch is open.
func (p *State) HasOpenTransaction(id int64, epoch int16) bool {
	x := p.byID[id]
	return x != nil && x.txn.firstOffset >= 0 && x.epoch == epoch
}

// CoordinatorEpoch returns the epoch of the coordinator that wrote the last marker of a producer, or -1.
func (p *State) CoordinatorEpoch(id int64) int32 {
	if x := p.byID[id]; x != nil {
		return x.txn.coordinatorEpoch
	}
	return -1
}

// HasOpen reports whether some transaction is open.
func (p *State) HasOpen() bool { return len(p.open) > 0 }

// OldestOpen returns the producer and the first offset of the oldest open transaction. There must be one.
func (p *State) OldestOpen() (producerID, firstOffset int64) {
	return p.open[0].producerID, p.open[0].firstOffset
}

// firstOpenAt returns the first offset of the oldest transaction that is open at an offset, or that offset. It
// knows only the ended transactions that were not collected yet.
func (p *State) firstOpenAt(offset int64) int64 {
	first := offset
	if len(p.open) > 0 {
		first = min(first, p.open[0].firstOffset)
	}
	for _, t := range p.ended {
		if t.Marker >= offset {
			first = min(first, t.FirstOffset)
		}
	}
	return first
}

// HasUncollected reports whether Update has ended transactions that Transactions.Collect has not taken yet.
func (p *State) HasUncollected() bool { return len(p.ended) > 0 }

// CheckMarker returns an error if a marker must not be written: the partition has seen a newer producer
// (INVALID_PRODUCER_EPOCH) or coordinator (TRANSACTION_COORDINATOR_FENCED).
//
// From transaction.version 2 on each transaction has its own epoch, and its marker has the next one. So a
// marker with the current epoch is a repeated one, and must not end the transaction that is open now
// (KAFKA-19446, KAFKA-19999).
func (p *State) CheckMarker(id int64, epoch int16, coordinatorEpoch int32, transactionVersion int8) error {
	x := p.byID[id]
	if x == nil {
		return nil
	}
	isRepeated := epoch == x.epoch && transactionVersion >= 2
	switch {
	case epoch < x.epoch, isRepeated && x.txn.firstOffset >= 0:
		return kerr.InvalidProducerEpoch
	case coordinatorEpoch < x.txn.coordinatorEpoch:
		return kerr.TransactionCoordinatorFenced
	}
	return nil
}

// endTransaction applies a marker. The producer may have no open transaction here: then only its epoch
// counts, which fences earlier ones.
func (p *State) endTransaction(b record.Batch) {
	kind, coordinatorEpoch, ok := record.ReadMarkerBatch(b)
	if !ok {
		return
	}
	id := b.ProducerID()
	x := p.getOrCreate(id)
	if x.txn.firstOffset >= 0 {
		p.open = slices.DeleteFunc(p.open, func(o openTransaction) bool { return o.producerID == id })
		t := EndedTransaction{id, x.txn.firstOffset, b.BaseOffset(), b.NextOffset(), kind == record.Abort}
		if len(p.open) > 0 {
			t.LastStable = p.open[0].firstOffset
		}
		p.ended = append(p.ended, t)
	}
	if x.epoch != b.ProducerEpoch() {
		x.setEpoch(b.ProducerEpoch())
		x.markerOffset = b.BaseOffset()
	}
	x.txn, x.lastTimestamp, x.truncated = txnState{coordinatorEpoch, -1}, b.MaxTimestamp(), truncatedBatch{}
}

// HasEnded reports whether a transaction of a known producer has ended.
func (p *State) HasEnded() bool {
	return slices.ContainsFunc(p.ids(), func(id int64) bool { return p.byID[id].txn.coordinatorEpoch >= 0 })
}

// listOpen lists the open transactions of all producers.
func (p *State) listOpen() {
	p.open = nil
	for _, id := range p.ids() {
		if first := p.byID[id].txn.firstOffset; first >= 0 {
			p.open = append(p.open, openTransaction{first, id})
		}
	}
	slices.SortFunc(p.open, func(a, b openTransaction) int { return cmp.Compare(a.firstOffset, b.firstOffset) })
}
