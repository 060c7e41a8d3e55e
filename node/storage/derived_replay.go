package storage

import (
	"errors"
	"fmt"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/producers"
	"odradek/node/storage/segment"
)

// producersAt derives the producer state at an offset, from the latest intact snapshot below it
// and the batches after that. from is the offset of the snapshot.
func (d *derivedState) producersAt(t *env.Task, end int64) (p *producers.State, from int64, err error) {
	p, from, err = d.snapshots.Latest(t, end, func() int64 { return d.cleaner.Purged })
	if err != nil {
		return nil, 0, err
	}
	return p, from, d.replayProducers(t, p, from, end)
}

// replayProducers applies the intact batches of a range of offsets, including those below the log's
// start. It skips damaged ranges, and records those that it finds: the caller has to account for them.
func (d *derivedState) replayProducers(t *env.Task, p *producers.State, from, end int64) error {
	for _, s := range d.segments.Snapshot() {
		err := d.replaySegment(t, s, p, record.Range{From: max(from, s.Base), To: min(end, s.End)})
		isTolerated := s.Removed || (segment.IsCorrupt(err) && !d.opts.Repairable)
		if err != nil && !isTolerated {
			return err
		}
	}
	return nil
}

// replaySegment is replayProducers for offsets of one segment. It returns a segment.CorruptError for damage
// whose end is unknown.
func (d *derivedState) replaySegment(t *env.Task, s *segment.Segment, p *producers.State, offsets record.Range) error {
	for offsets.From < offsets.To {
		next, err := d.replayIntact(t, s, p, offsets)
		if next >= offsets.To || (err != nil && !segment.IsCorrupt(err)) {
			return err
		}
		found, err := d.scrubber.scrubUpTo(t, s, next)
		if err != nil && !errors.Is(err, env.ErrNoSpace) {
			return err
		}
		if len(found) == 0 && s.AfterDamage(next) == next {
			return s.CorruptAt(s.Size, fmt.Errorf("%w: none is intact at offset %d", segment.ErrBatchOffsets, next))
		}
		offsets.From = next
	}
	return nil
}

// replayIntact applies batches up to the first damage that is not recorded, and returns the offset
// after them. It verifies checksums: one flipped bit would turn an abort into a commit.
func (d *derivedState) replayIntact(
	t *env.Task, s *segment.Segment, p *producers.State, offsets record.Range,
) (next int64, err error) {
	next = s.AfterDamage(offsets.From)
	at, err := s.PositionOf(t, next)
	if err != nil || next >= offsets.To {
		return next, err
	}
	_, err = s.EachCovering(t, at, next, func(b record.Batch, position int64) (bool, error) {
		isAroundFirst := position == at && b.BaseOffset() < next && next <= b.LastOffset()
		if record.Check(b) != nil || (b.BaseOffset() != next && !isAroundFirst) {
			return false, nil
		}
		if !isAroundFirst && b.LastOffset() < offsets.To {
			p.Update(b)
		}
		next = s.AfterDamage(b.NextOffset())
		return next < offsets.To, nil
	})
	return next, err
}
