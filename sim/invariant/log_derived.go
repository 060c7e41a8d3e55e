package invariant

import (
	"slices"

	"odradek/node/record"
	"odradek/node/replicas"
	"odradek/node/storage"
	"odradek/node/storage/producers"
	"odradek/sim/world"
)

// checkDerived checks that the leader epochs, producers and aborted transactions of a log are those that follow from
// its batches. Those before the start of the log are unknown, so a transaction may have begun earlier than they show.
func (p *partitionState) checkDerived(n *world.Node, r *replicas.State) error {
	return p.checkDerivedFrom(n, r.Log, writtenBatches(n, r))
}

// checkDerivedFrom is checkDerived for these batches.
func (p *partitionState) checkDerivedFrom(n *world.Node, l *storage.Log, batches []record.Batch) error {
	producers := map[int64]*producerBatches{}
	for _, b := range batches {
		if got := l.Epochs().EpochAt(b.BaseOffset()); got != b.PartitionLeaderEpoch() {
			return p.violation("wrong-leader-epoch", "node %d has epoch %d for offset %d, whose batch has %d",
				id(n), got, b.BaseOffset(), b.PartitionLeaderEpoch())
		}
		if !b.HasProducerID() {
			continue
		}
		if producers[b.ProducerID()] == nil {
			producers[b.ProducerID()] = &producerBatches{}
		}
		if err := p.checkEnded(n, l, producers[b.ProducerID()].add(b), b); err != nil {
			return err
		}
	}
	if p.original != nil { // compaction removes the last batch of an expired producer, which a snapshot may have
		return nil
	}
	known := l.Producers().Describe()
	for _, b := range batches {
		x := producers[b.ProducerID()]
		if x != nil && x.last.BaseOffset() == b.BaseOffset() && !x.isDescribedIn(known) {
			return p.violation("wrong-producer-state", "the last batch of producer %d is at %d, with epoch %d and "+
				"sequence %d; its open transaction has the batches at %v; but node %d has %+v",
				b.ProducerID(), b.BaseOffset(), b.ProducerEpoch(), b.LastSequence(), x.open, id(n), known)
		}
	}
	return nil
}

// writtenBatches returns the batches of a log that begin at or after its start. It returns nil unless the files have
// all of them, as they were appended.
func writtenBatches(n *world.Node, r *replicas.State) (all []record.Batch) {
	next, isWhole := r.Start, true
	n.Disk().EachWritten(r.Dir+"/"+r.Name(), func(name string, data []byte) {
		if _, is := baseOf(name); !is {
			return
		}
		for b, err := range record.Batches(data) {
			switch {
			case err != nil || b.IsSparse() || b.HasDeleteHorizon():
				isWhole = false
			case b.BaseOffset() < r.Start:
				next = max(next, b.NextOffset())
			default:
				isWhole = isWhole && b.BaseOffset() == next
				all, next = append(all, b), b.NextOffset()
			}
		}
	})
	if !isWhole || next != r.End {
		return nil
	}
	return all
}

// checkEnded checks that a fetch of one of the batches at these offsets lists their transaction if and only if the
// marker aborts it.
func (p *partitionState) checkEnded(n *world.Node, l *storage.Log, offsets []int64, marker record.Batch) error {
	for _, offset := range offsets {
		kind, _, _ := record.ReadMarkerBatch(marker)
		listed := l.Reader().AbortedAt(offset)
		isOfProducer := func(t producers.EndedTransaction) bool { return t.ProducerID == marker.ProducerID() }
		if slices.ContainsFunc(listed, isOfProducer) != (kind == record.Abort) {
			return p.violation("wrong-aborted-transactions", "the transaction of producer %d ends at %d (aborted: "+
				"%t), but node %d lists %+v for its batch at %d; the log starts at %d",
				marker.ProducerID(), marker.BaseOffset(), kind == record.Abort, id(n), listed, offset, l.Start())
		}
	}
	return nil
}

// producerBatches is what the batches of a log say about a producer.
type producerBatches struct {
	last record.Batch
	open []int64 // offsets of the batches of its open transaction
}

// add adds the next batch. For a marker it returns the offsets of the batches of the transaction.
func (x *producerBatches) add(b record.Batch) (ended []int64) {
	x.last = b
	switch {
	case b.IsControl():
		ended, x.open = x.open, nil
	case b.IsTransactional():
		x.open = append(x.open, b.BaseOffset())
	}
	return ended
}

// isDescribedIn reports whether the state of a log's producers fits the batches. A producer without an open transaction
// may have expired, and may be known again by a batch that was refused or truncated.
func (x *producerBatches) isDescribedIn(all []producers.Status) bool {
	i := slices.IndexFunc(all, func(s producers.Status) bool { return s.ID == x.last.ProducerID() })
	if i < 0 || all[i].Epoch == record.NoProducerEpoch {
		return len(x.open) == 0
	}
	got := all[i]
	if len(x.open) > 0 && (got.OpenFrom < 0 || got.OpenFrom > x.open[0]) {
		return false
	}
	if x.last.IsControl() {
		return got.OpenFrom < 0 && got.Epoch >= x.last.ProducerEpoch()
	}
	isExpired := got.LastSequence == record.NoSequence && len(x.open) == 0
	return isExpired || (got.Epoch == x.last.ProducerEpoch() && got.LastSequence == x.last.LastSequence())
}
