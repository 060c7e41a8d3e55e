package storage

import (
	"errors"
	"fmt"

	"odradek/node/record"
	"odradek/node/storage/segment"
)

// ErrRepairMismatch is returned if the records for a repair are not those that the damaged range
// has lost.
var ErrRepairMismatch = errors.New("records from the other replica do not fit the damaged range")

// ErrCompacted is the reason why ranges of compacted logs are not mixed: one replica may have a record
// whose tombstone or marker the other one has removed.
var ErrCompacted = errors.New("compacted records can only be copied with the whole log")

// verifyRepair checks that records from another replica fit a damaged range, and returns the offset
// after them.
func (r *Repairer) verifyRepair(s *segment.Segment, d segment.Damage, records []byte) (end int64, err error) {
	if d.From < r.state.cleaner.Compacted {
		return 0, fmt.Errorf("%w: %w", ErrRepairMismatch, ErrCompacted)
	}
	next, last, hasEmpty := d.From, r.state.epochs.EpochAt(d.From-1), false
	for b, err := range record.Batches(records) {
		if err == nil {
			err = record.Check(b)
		}
		if err == nil {
			err = r.verifyRepairBatch(d, b, next, last)
		}
		if err != nil {
			return 0, fmt.Errorf("%w: at offset %d: %w", ErrRepairMismatch, next, err)
		}
		next, last = b.NextOffset(), max(last, b.PartitionLeaderEpoch())
		hasEmpty = hasEmpty || b.IsSparse()
	}
	_, damaged := r.segments.IntactLimit(d.To, d.To+1)
	switch {
	case next == d.From:
		return 0, fmt.Errorf("%w: they end at offset %d", ErrRepairMismatch, next)
	case next < d.To:
	case d.To < r.offsets.end && damaged == nil && last > r.state.epochs.EpochAt(d.To):
		return 0, fmt.Errorf("%w: they end in leader epoch %d", ErrRepairMismatch, last)
	case hasEmpty: // the other replica has lost the records too, see ReplaceLost
	case d.EndPosition != s.Size && d.Position != d.EndPosition && d.EndPosition-d.Position != int64(len(records)):
		return 0, fmt.Errorf("%w: they have %d bytes instead of %d",
			ErrRepairMismatch, len(records), d.EndPosition-d.Position)
	}
	if !segment.FitsInt32(d.To-s.Base, d.Position+int64(len(records))) {
		return 0, fmt.Errorf("%w: the segment would grow too large", ErrRepairMismatch)
	}
	return next, nil
}

// verifyRepairBatch checks that a batch continues at offset next, ends within the damaged range,
// and has a possible leader epoch; last is the epoch before it.
func (r *Repairer) verifyRepairBatch(d segment.Damage, b record.Batch, next int64, last int32) error {
	if r.state.cleaner.HasRewritten(b) {
		return ErrCompacted
	}
	epoch := b.PartitionLeaderEpoch()
	epochKnown := d.MissingFromState || next < r.segments.Start || epoch == r.state.epochs.EpochAt(next)
	if b.BaseOffset() != next || b.NextOffset() > d.To || (epoch >= 0 && (epoch < last || !epochKnown)) {
		return fmt.Errorf("%w: offsets %d to %d in epoch %d",
			segment.ErrBatchOffsets, b.BaseOffset(), b.LastOffset(), epoch)
	}
	return nil
}
