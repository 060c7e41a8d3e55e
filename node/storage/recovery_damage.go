package storage

import (
	"odradek/node/mutant"
	"odradek/node/record"
	"odradek/node/storage/segment"
)

// readBatches reads the intact batches of a segment from a position on. Damage between them is
// marked if that is allowed; otherwise reading ends there. It returns the position where it ended.
func (r *recovery) readBatches(s *segment.Segment, at, size int64) (position int64, err error) {
	var wrongEpochs map[int64]bool
	if r.canMarkDamage() {
		if wrongEpochs, err = r.findWrongEpochs(s, at, size); err != nil {
			return at, err
		}
	}
	for {
		position, err = s.EachBatch(r.t, at, size, func(b record.Batch, at int64) (bool, error) {
			if wrongEpochs[at] && r.canMarkDamage() {
				return false, nil
			}
			return r.acceptBatch(s, b, at)
		})
		if err != nil || position == size {
			return position, err
		}
		next, err := r.skipDamage(s, position, size)
		if err != nil || next == position {
			return position, err
		}
		at = next
	}
}

// skipDamage marks the damage at a position, up to the next intact batch or the next segment, and
// returns the position after it. It returns the position itself if the log has to end there: past
// the offset that is known to have been synced, damage is a torn write.
func (r *recovery) skipDamage(s *segment.Segment, at, size int64) (int64, error) {
	l := r.l
	if !r.canMarkDamage() {
		return at, nil
	}
	limit := l.end + size - at // a record takes at least one byte, so offsets are below
	if s.Sealed {
		if limit = r.nextSegmentBase(s); limit <= l.end {
			return at, nil // the next segment continues at the damage
		}
	}
	next, base, found, err := s.FindIntactBatch(r.t, at, size, l.end, limit)
	switch {
	case err != nil:
		return at, err
	case !found && !s.Sealed:
		return at, nil
	case !found:
		next, base = size, limit
	}
	r.markDamaged(s, segment.Damage{Range: record.Range{From: l.end, To: base}, Position: at, EndPosition: next, MissingFromState: true})
	return next, nil
}

// canMarkDamage reports whether damage at the current end may be marked: another replica may
// repair it, and records at or after it were synced.
func (r *recovery) canMarkDamage() bool {
	l := r.l
	// B12 (NATS 7549): all records after a flipped bit are dropped.
	return l.opts.Repairable && l.end < max(l.points.Saved.Offset, l.highWatermark, l.opts.Expected.End, l.opts.syncedBelow) && !mutant.On("B12")
}

// markDamaged marks a range past the recovery point, and continues the log after it.
func (r *recovery) markDamaged(s *segment.Segment, d segment.Damage) {
	if !r.l.StateIncomplete() {
		r.l.segments.StateCompleteBelow = d.From
	}
	r.l.segments.AddDamage(s, d)
	s.ContinueAfter(d)
	r.l.end = d.To
	r.report.Damaged = append(r.report.Damaged, d.Range)
	r.changed = true
}

// markMissing marks the records that are missing between a segment and the base of the next one.
// It reports false if that is not allowed.
func (r *recovery) markMissing(s *segment.Segment, base int64) bool {
	if base < r.l.end || !r.canMarkDamage() {
		return false
	}
	r.markDamaged(s, segment.Damage{Range: record.Range{From: r.l.end, To: base}, Position: s.Size, EndPosition: s.Size, MissingFromState: true})
	return true
}

// nextSegmentBase returns the base offset of the segment after s, or the end of s if it is the
// last one.
func (r *recovery) nextSegmentBase(s *segment.Segment) int64 {
	for x := range r.l.segments.All() {
		if x.Base > s.Base {
			return x.Base
		}
	}
	return s.End
}
