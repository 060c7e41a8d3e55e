package storage

import (
	"errors"
	"fmt"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/record"
	"odradek/node/storage/segment"
)

// ErrRepairMismatch is returned if the records for a repair are not those that the damaged range
// has lost.
var ErrRepairMismatch = errors.New("records from the other replica do not fit the damaged range")

// Repair replaces a damaged range by records from another replica. They must be whole batches that
// fill the range, or its beginning if the other replica has no more. Then the rest remains damaged.
// Checksums, offsets and leader epochs are verified. The segment gets a new file:
//
//	old file: intact | damaged | intact
//	           copied  replaced  copied   -> .mend.tmp, synced -> renamed -> directory synced
//
// After a crash either the old or the new file is found. Fetch responses that are being sent still
// read the old one. ErrBusy and env.ErrNoSpace mean that the repair can be tried again,
// ErrRepairMismatch that the records are wrong; any other disk error stops the log. If the range
// is no longer damaged, nothing happens.
func (l *Log) Repair(t *env.Task, damaged record.Range, records []byte) error {
	s, d := l.segments.FindDamage(damaged)
	if s == nil {
		return nil
	}
	end, err := l.verifyRepair(s, d, records)
	if err != nil {
		return err
	}
	return l.runRepair(t, s, func(t *env.Task) error { return l.replaceSegment(t, s, d, records, end) })
}

// runRepair runs a job that replaces the file of a sealed and durable segment.
func (l *Log) runRepair(t *env.Task, s *segment.Segment, job func(*env.Task) error) error {
	if s == l.segments.Active() && l.CheckAppendable() == nil {
		l.roll(t.Out())
	}
	switch {
	case l.status.StopErr != nil:
		return l.status.StopErr
	case l.isBusy() || !s.Sealed:
		return ErrBusy
	case l.durable < s.End:
		l.emitSyncs(t.Out())
		return ErrBusy
	}
	s.Replacing = true
	err := l.runExclusive(t, job)
	s.Replacing = false
	if err != nil {
		return err
	}
	return l.handleTaskError(t, l.status.Generation, l.removeOldSegments(t)) // segments whose deletion waited for the repair
}

// verifyRepair checks that records from another replica fit a damaged range, and returns the offset
// after them.
func (l *Log) verifyRepair(s *segment.Segment, d segment.Damage, records []byte) (end int64, err error) {
	if d.From < l.Compacted() && !mutant.On("C12") { // C12: a repair brings back records that compaction has removed
		return 0, fmt.Errorf("%w: %w", ErrRepairMismatch, errCompacted)
	}
	next, last, hasEmpty := d.From, l.epochs.EpochAt(d.From-1), false
	for b, err := range record.Batches(records) {
		if err == nil {
			err = record.Check(b)
		}
		if err == nil {
			err = l.verifyRepairBatch(d, b, next, last)
		}
		if err != nil {
			return 0, fmt.Errorf("%w: at offset %d: %w", ErrRepairMismatch, next, err)
		}
		next, last = b.NextOffset(), max(last, b.PartitionLeaderEpoch())
		hasEmpty = hasEmpty || b.IsSparse()
	}
	_, damaged := l.segments.IntactLimit(d.To, d.To+1)
	switch {
	case next == d.From:
		return 0, fmt.Errorf("%w: they end at offset %d", ErrRepairMismatch, next)
	case next < d.To:
	case d.To < l.end && damaged == nil && last > l.epochs.EpochAt(d.To):
		return 0, fmt.Errorf("%w: they end in leader epoch %d", ErrRepairMismatch, last)
	case hasEmpty: // the other replica has lost the records too, see ReplaceLost
	case d.EndPosition != s.Size && d.Position != d.EndPosition && d.EndPosition-d.Position != int64(len(records)):
		return 0, fmt.Errorf("%w: they have %d bytes instead of %d", ErrRepairMismatch, len(records), d.EndPosition-d.Position)
	}
	if !segment.FitsInt32(d.To-s.Base, d.Position+int64(len(records))) {
		return 0, fmt.Errorf("%w: the segment would grow too large", ErrRepairMismatch)
	}
	return next, nil
}

// errCompacted is the reason why ranges of compacted logs are not mixed: one replica may have a record
// whose tombstone or marker the other one has removed.
var errCompacted = errors.New("compacted records can only be copied with the whole log")

// verifyRepairBatch checks that a batch continues at offset next, ends within the damaged range,
// and has a possible leader epoch; last is the epoch before it.
func (l *Log) verifyRepairBatch(d segment.Damage, b record.Batch, next int64, last int32) error {
	if l.cleaner.HasRewritten(b) && !mutant.On("C12") {
		return errCompacted
	}
	epoch := b.PartitionLeaderEpoch()
	epochKnown := d.MissingFromState || next < l.segments.Start || epoch == l.epochs.EpochAt(next)
	if b.BaseOffset() != next || b.NextOffset() > d.To || epoch >= 0 && (epoch < last || !epochKnown) {
		return fmt.Errorf("%w: offsets %d to %d in epoch %d", segment.ErrBatchOffsets, b.BaseOffset(), b.LastOffset(), epoch)
	}
	return nil
}
