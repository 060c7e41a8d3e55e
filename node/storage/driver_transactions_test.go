package storage_test

import (
	"fmt"
	"slices"

	"odradek/node/record"
	"odradek/node/storage/producers"
)

// isTransactional reports whether the driver's producer with this id writes only in transactions.
func isTransactional(id int64) bool { return id%2 == 0 }

// endTransaction appends the marker of a random producer: with the epoch of its transaction, as up to
// transaction.version 1, or with the next one.
func (d *driver) endTransaction() error {
	id := 2 * d.rng.Int64N(2)
	epoch, _, _ := d.model.nextOfProducer(id)
	kind := pickOne(d.rng, record.Abort, record.Commit)
	v, err := record.NewMarkerBatch(id, epoch+int16(d.rng.IntN(2)), kind, 0, d.now.Wall)
	if err != nil {
		return err
	}
	if _, err = d.log.Append(d.now, &v, d.epoch, d.out); err != nil {
		return d.checkAppendError(err)
	}
	d.model.append(v.Batch)
	d.logf("marker %d at %d, producer %d, epoch %d", kind, v.Batch.BaseOffset(), id, v.Batch.ProducerEpoch())
	return nil
}

// nextOfProducer returns the epoch and sequence number of a producer's next batch.
func (m *model) nextOfProducer(id int64) (epoch int16, sequence int32, known bool) {
	for _, b := range m.batches {
		switch {
		case b.ProducerID() != id:
		case !b.IsControl():
			epoch, sequence, known = b.ProducerEpoch(), record.NextSequence(b.LastSequence(), 1), true
		case !known || b.ProducerEpoch() != epoch:
			epoch, sequence, known = b.ProducerEpoch(), 0, true
		}
	}
	return epoch, sequence, known
}

// modelTransaction is a transaction of the model. marker is -1 while it is open.
type modelTransaction struct {
	producer, first, marker int64
	aborted                 bool
}

// transactions returns all transactions in the order of their first offsets.
func (m *model) transactions() (all []modelTransaction) {
	for _, b := range m.batches {
		i := slices.IndexFunc(all, func(t modelTransaction) bool {
			return t.producer == b.ProducerID() && t.marker < 0
		})
		kind, _, ends := record.ReadMarkerBatch(b)
		switch {
		case ends && i >= 0:
			all[i].marker, all[i].aborted = b.BaseOffset(), kind == record.Abort
		case !ends && b.IsTransactional() && i < 0:
			all = append(all, modelTransaction{b.ProducerID(), b.BaseOffset(), -1, false})
		}
	}
	return all
}

// lastStable returns the last stable offset for a high watermark.
func (m *model) lastStable(high int64) int64 {
	for _, t := range m.transactions() {
		if t.marker < 0 || t.marker >= high {
			return min(max(t.first, m.start), high)
		}
	}
	return high
}

// checkLastStable moves the high watermark, and compares the last stable offset with the model.
func (d *driver) checkLastStable() error {
	l := d.log
	if d.failures > 0 || d.model.producersLost {
		return nil
	}
	high := max(l.HighWatermark(), l.Start())
	if end := l.Durable(); end > high && !d.isPlain && d.rng.IntN(3) == 0 {
		high += d.rng.Int64N(end - high + 1)
		l.SetHighWatermark(high)
	}
	got, want := l.LastStable(high), d.model.lastStable(high)
	if got > want || (got < want && high == l.End()) {
		return fmt.Errorf("the last stable offset is %d and not %d, with the high watermark %d in [%d, %d]",
			got, want, high, l.Start(), l.End())
	}
	return nil
}

// isListedAs reports whether an entry of the index stands for an aborted transaction. An index that was rebuilt does
// not know deleted batches, so its entry may begin later, but not after a batch that can be read.
func (m *model) isListedAs(t modelTransaction, x producers.EndedTransaction) bool {
	isLeftOut := func(b record.Batch) bool {
		return b.ProducerID() == t.producer && b.BaseOffset() >= t.first && b.BaseOffset() < x.FirstOffset &&
			b.LastOffset() >= m.start
	}
	return t.aborted && t.producer == x.ProducerID && t.marker == x.Marker && x.FirstOffset >= t.first &&
		!slices.ContainsFunc(m.batches, isLeftOut)
}

// checkAborted checks that the list of aborted transactions contains those that have records in b, the
// result of a read.
func (d *driver) checkAborted(q readQuery, b []byte, listed []producers.EndedTransaction) error {
	if d.model.producersLost {
		return nil
	}
	all := d.model.transactions()
	for _, x := range listed {
		if !slices.ContainsFunc(all, func(t modelTransaction) bool { return d.model.isListedAs(t, x) }) {
			return fmt.Errorf("read %+v: %+v was not aborted", q, x)
		}
	}
	for b, err := range record.Batches(b) {
		if err != nil {
			break // the last one is incomplete
		}
		for _, t := range all {
			isIn := t.producer == b.ProducerID() && b.IsTransactional() && t.first <= b.BaseOffset() &&
				b.BaseOffset() < t.marker
			if isIn && t.aborted &&
				!slices.ContainsFunc(listed, func(x producers.EndedTransaction) bool { return x.Marker == t.marker }) {
				return fmt.Errorf("read %+v: batch %d was aborted at %d, which is not listed in %+v",
					q, b.BaseOffset(), t.marker, listed)
			}
		}
	}
	return nil
}
