package storage

import (
	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/record"
)

// ReplaceLost replaces a damaged range, whose records no replica has any more, by empty batches, so
// that followers can copy the records after it. Consumers skip the offsets. A producer whose batch
// was lost gets no duplicate result for it any more. Only the records before the offset end are
// replaced. Errors are those of Repair.
func (l *Log) ReplaceLost(t *env.Task, damaged record.Range, end int64) error {
	lost := record.Range{From: damaged.From, To: end}
	s, d := l.segments.FindDamage(damaged)
	if s == nil {
		return nil
	}
	return l.runRepair(t, s, func(t *env.Task) error {
		if !mutant.On("D10") { // D10: retries of lost batches count as duplicates
			l.producers.Forget(lost)
			if err := l.snapshots.RemoveAfter(t, d.From); err != nil {
				return err
			}
		}
		records, err := l.emptyBatches(lost)
		if err != nil {
			return err
		}
		return l.replaceSegment(t, s, d, records, end)
	})
}

// emptyBatches returns batches without records that cover a range, one for each leader epoch.
func (l *Log) emptyBatches(r record.Range) (records []byte, err error) {
	for from := r.From; from < r.To && err == nil; {
		var b record.Batch
		next := l.epochs.NextStart(from, r.To)
		b, err = record.EmptyBatch(from, next-1, l.epochs.EpochAt(from))
		records, from = append(records, b...), next
	}
	return records, err
}
