package storage

import (
	"cmp"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/mutant"
	"odradek/node/record"
)

// openTransaction is a transaction that has batches in the log and no marker yet.
type openTransaction struct{ firstOffset, producerID int64 }

// HasOpenTransaction reports whether the transaction of a producer with this epoch is open.
func (p *Producers) HasOpenTransaction(id int64, epoch int16) bool {
	x := p.byID[id]
	return x != nil && x.txn.firstOffset >= 0 && x.epoch == epoch
}

// IsFenced reports whether a producer has a later epoch than this one.
func (p *Producers) IsFenced(id int64, epoch int16) bool {
	x := p.byID[id]
	return x != nil && epoch < x.epoch
}

// HasBatches reports whether batches of a producer are known.
func (p *Producers) HasBatches(id int64) bool {
	x := p.byID[id]
	return x != nil && len(x.window) > 0
}

// ProducerStatus describes a producer.
type ProducerStatus struct {
	ID               int64
	Epoch            int16
	LastSequence     int32 // -1: none
	LastTimestamp    int64 // of the last append, in ms
	CoordinatorEpoch int32 // of the last marker; -1: none
	OpenFrom         int64 // first offset of the open transaction; -1: none
}

// Describe returns all producers, ordered by id.
func (p *Producers) Describe() (all []ProducerStatus) {
	for _, id := range slices.Sorted(maps.Keys(p.byID)) {
		x := p.byID[id]
		all = append(all, ProducerStatus{id, x.epoch, x.lastSeq(), x.lastTimestamp, x.txn.coordinatorEpoch, x.txn.firstOffset})
	}
	return all
}

// CheckMarker returns an error if a marker must not be written: the partition has seen a newer producer
// (INVALID_PRODUCER_EPOCH) or coordinator (TRANSACTION_COORDINATOR_FENCED).
//
// From transaction.version 2 on each transaction has its own epoch, and its marker has the next one. So a
// marker with the current epoch is a repeated one, and must not end the transaction that is open now
// (KAFKA-19446, KAFKA-19999).
func (p *Producers) CheckMarker(id int64, epoch int16, coordinatorEpoch int32, transactionVersion int8) error {
	x := p.byID[id]
	switch {
	case x == nil:
		return nil
	case mutant.On("E24") && epoch == x.epoch && transactionVersion >= 2: // KAFKA-19999: a repeated marker is refused
		return kerr.InvalidProducerEpoch
	case epoch < x.epoch, epoch == x.epoch && transactionVersion >= 2 && x.txn.firstOffset >= 0 && !mutant.On("E23"): // E23: KAFKA-19446
		return kerr.InvalidProducerEpoch
	case coordinatorEpoch < x.txn.coordinatorEpoch:
		return kerr.TransactionCoordinatorFenced
	}
	return nil
}

// endTransaction applies a marker. The producer may have no open transaction here: then only its epoch
// counts, which fences earlier ones.
func (p *Producers) endTransaction(b record.Batch) {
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

// hasEnded reports whether a transaction of a known producer has ended.
func (p *Producers) hasEnded() bool {
	return slices.ContainsFunc(slices.Sorted(maps.Keys(p.byID)), func(id int64) bool { return p.byID[id].txn.coordinatorEpoch >= 0 })
}

// listOpen lists the open transactions of all producers.
func (p *Producers) listOpen() {
	p.open = nil
	for _, id := range slices.Sorted(maps.Keys(p.byID)) {
		if first := p.byID[id].txn.firstOffset; first >= 0 {
			p.open = append(p.open, openTransaction{first, id})
		}
	}
	slices.SortFunc(p.open, func(a, b openTransaction) int { return cmp.Compare(a.firstOffset, b.firstOffset) })
}

// before returns a copy of the state that contains only what lies below an offset. It reports false if
// nothing is left.
func (p *producer) before(offset int64) (x producer, known bool) {
	x = *p
	x.truncated = truncatedBatch{} // does not concern the copy
	if x.txn.firstOffset >= offset {
		x.txn.firstOffset = -1
	}
	x.window = slices.DeleteFunc(slices.Clone(p.window), func(a producerBatch) bool { return a.lastOffset >= offset })
	isFenced := p.markerOffset >= 0 && p.markerOffset < offset && (len(p.window) == 0 || p.window[0].firstSeq == 0)
	return x, len(x.window) > 0 || isFenced
}
