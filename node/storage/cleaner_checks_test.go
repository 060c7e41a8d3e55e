package storage_test

import (
	"errors"
	"slices"

	"odradek/internal/wholebatch"
	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/producers"
)

// check compares the log with the original. No cleaning may be running.
func (m *cleanerModel) check() {
	all, checker := m.fetchAll(m.original.End()), m.original.NewCopy(m.log.Start())
	for _, f := range all {
		for _, b := range f.batches {
			m.must(checker.Check(b))
		}
	}
	for _, offset := range checker.Purged {
		if age := m.now.Wall - m.committedAt[offset]; age < m.config.DeleteRetentionMs || m.log.PurgeID(offset) == 0 {
			m.t.Fatalf("offset %d was removed after %d ms; its purge id is %d", offset, age, m.log.PurgeID(offset))
		}
	}
	m.checkReadCommitted(m.fetchAll(m.log.LastStable(m.original.End())))
	m.checkProducers()
	m.checkTimes(m.records(all))
}

// records returns the fetched records from the start of the log on.
func (m *cleanerModel) records(all []fetched) (records []record.Record) {
	for _, f := range all {
		for _, b := range f.batches {
			for r := range wholebatch.Records(b, sharedCompressor, 0) {
				records = append(records, r)
			}
		}
	}
	return slices.DeleteFunc(records, func(r record.Record) bool { return r.Offset < m.log.Start() })
}

// checkReadCommitted checks that a consumer skips exactly the aborted records.
func (m *cleanerModel) checkReadCommitted(all []fetched) {
	for _, f := range all {
		skips := map[int64]bool{}
		for _, b := range f.batches {
			for ; len(f.aborted) > 0 && f.aborted[0].FirstOffset <= b.LastOffset(); f.aborted = f.aborted[1:] {
				skips[f.aborted[0].ProducerID] = true
			}
			if kind, _, isMarker := record.ReadMarkerBatch(b); isMarker && kind == record.Abort {
				delete(skips, b.ProducerID())
			}
			r := m.original.Records[b.BaseOffset()]
			if b.Count() > 0 && !b.IsControl() && r.IsVisible == skips[b.ProducerID()] {
				m.t.Fatalf("read_committed is wrong about %+v", r)
			}
		}
	}
}

// checkProducers checks that the producers can go on where they are.
func (m *cleanerModel) checkProducers() {
	got, want := m.log.Producers().Describe(), m.producerStates(m.log.End())
	got = slices.DeleteFunc(got, func(a producers.Status) bool { // the epoch of a truncated marker may stay
		return a.LastSequence < 0 && !slices.ContainsFunc(want, func(b producers.Status) bool { return a.ID == b.ID })
	})
	same := func(a, b producers.Status) bool {
		return a.ID == b.ID && a.Epoch == b.Epoch && a.LastSequence == b.LastSequence && a.OpenFrom == b.OpenFrom
	}
	if m.log.Start() == 0 && !slices.EqualFunc(got, want, same) {
		m.t.Fatalf("the producers are %+v, want %+v", got, want)
	}
}

// lookUpTimes returns the first offset at or after a time, and the largest timestamp; -1 if there is none.
func (m *cleanerModel) lookUpTimes(at int64) (offset, largest int64) {
	m.must(m.run(func(t *env.Task) error {
		var first, second error
		offset, _, _, _, first = m.log.Reader().OffsetForTime(t, at, m.original.End())
		_, largest, _, _, second = m.log.Reader().MaxTimestamp(t, m.original.End())
		return errors.Join(first, second)
	}, nil))
	return offset, largest
}

func (m *cleanerModel) checkTimes(records []record.Record) {
	at, wantOffset, wantLargest := m.now.Wall-m.rng.Int64N(3000), int64(-1), int64(-1)
	for _, r := range slices.Backward(records) {
		wantLargest = max(wantLargest, r.Timestamp)
		if r.Timestamp >= at {
			wantOffset = r.Offset
		}
	}
	if offset, largest := m.lookUpTimes(at); offset != wantOffset || largest != wantLargest {
		m.t.Fatalf("time %d is at offset %d, want %d; the largest is %d, want %d",
			at, offset, wantOffset, largest, wantLargest)
	}
}

// checkNothingIsLeft checks that the closed, stable segments have each key once, nothing that is aborted,
// and no tombstone without a delete horizon.
func (m *cleanerModel) checkNothingIsLeft() {
	segments, keys := m.fetchAll(m.log.LastStable(m.original.End())), map[string]bool{}
	for _, f := range segments[:max(len(segments)-1, 0)] {
		for _, b := range f.batches {
			for _, r := range m.records([]fetched{{batches: []record.Batch{b}}}) {
				if b.IsControl() {
					continue
				}
				if keys[string(r.Key)] || m.original.Records[r.Offset].IsAborted ||
					(r.Value == nil && !b.HasDeleteHorizon()) {
					m.t.Fatalf("%+v was not cleaned", m.original.Records[r.Offset])
				}
				keys[string(r.Key)] = true
			}
		}
	}
}
