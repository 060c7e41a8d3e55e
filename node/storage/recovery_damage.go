package storage

import (
	"odradek/node/mutant"
	"odradek/node/record"
)

// readBatches reads the intact batches of a segment from a position on. Damage between them is
// marked if that is allowed; otherwise reading ends there. It returns the position where it ended.
func (r *recovery) readBatches(s *segment, at, size int64) (position int64, err error) {
	var wrongEpochs map[int64]bool
	if r.canMarkDamage() {
		if wrongEpochs, err = r.findWrongEpochs(s, at, size); err != nil {
			return at, err
		}
	}
	for {
		position, err = r.l.eachBatch(r.t, s, at, size, func(b record.Batch, at int64) (bool, error) {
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
func (r *recovery) skipDamage(s *segment, at, size int64) (int64, error) {
	l := r.l
	if !r.canMarkDamage() {
		return at, nil
	}
	limit := l.end + size - at // a record takes at least one byte, so offsets are below
	if s.sealed {
		if limit = r.nextSegmentBase(s); limit <= l.end {
			return at, nil // the next segment continues at the damage
		}
	}
	next, base, found, err := l.findIntactBatch(r.t, s, at, size, l.end, limit)
	switch {
	case err != nil:
		return at, err
	case !found && !s.sealed:
		return at, nil
	case !found:
		next, base = size, limit
	}
	r.markDamaged(s, damagedRange{record.Range{From: l.end, To: base}, at, next, true})
	return next, nil
}

// canMarkDamage reports whether damage at the current end may be marked: another replica may
// repair it, and records at or after it were synced.
func (r *recovery) canMarkDamage() bool {
	l := r.l
	// B12 (NATS 7549): all records after a flipped bit are dropped.
	return l.opts.Repairable && l.end < max(l.recoveryPoint.Offset, l.highWatermark, l.opts.Expected.End, l.opts.syncedBelow) && !mutant.On("B12")
}

// markDamaged marks a range past the recovery point, and continues the log after it.
func (r *recovery) markDamaged(s *segment, d damagedRange) {
	if !r.l.StateIncomplete() {
		r.l.stateCompleteBelow = d.From
	}
	r.l.markDamaged(s, d)
	s.size, s.end, r.l.end = d.endPosition, d.To, d.To
	s.bytesSinceEntry = r.l.opts.Config.IndexInterval + 1 // an index entry after the damage saves lookups from walking over it
	r.report.Damaged = append(r.report.Damaged, d.Range)
	r.changed = true
}

// markMissing marks the records that are missing between a segment and the base of the next one.
// It reports false if that is not allowed.
func (r *recovery) markMissing(s *segment, base int64) bool {
	if base < r.l.end || !r.canMarkDamage() {
		return false
	}
	r.markDamaged(s, damagedRange{record.Range{From: r.l.end, To: base}, s.size, s.size, true})
	return true
}

// nextSegmentBase returns the base offset of the segment after s, or the end of s if it is the
// last one.
func (r *recovery) nextSegmentBase(s *segment) int64 {
	for _, x := range r.l.segments {
		if x.base > s.base {
			return x.base
		}
	}
	return s.end
}
