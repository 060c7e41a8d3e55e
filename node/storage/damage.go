package storage

import (
	"fmt"
	"slices"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/diskio"
)

// DamagedError is returned for a read in a range of which the log has no intact copy.
type DamagedError struct{ record.Range }

func (e *DamagedError) Error() string {
	return fmt.Sprintf("records %d to %d are damaged", e.From, e.To-1)
}

// damagedRange is a range of offsets in a segment whose records are damaged or missing. Scans of
// the segment skip its bytes.
//
//	intact | From ... To-1               | intact
//	       | position ... endPosition-1  |          equal positions: the bytes are missing
type damagedRange struct {
	record.Range
	position, endPosition int64
	missingFromState      bool // epochs and producers lack these records
}

// DamagedRanges returns the known damaged ranges that end after the log's start, in ascending
// order. Reads in them fail with a DamagedError; all other records can be read.
func (l *Log) DamagedRanges() (all []record.Range) {
	if !l.hasDamage {
		return nil
	}
	for _, s := range l.segments {
		for _, d := range s.damaged {
			if d.To > l.start {
				all = append(all, d.Range)
			}
		}
	}
	return all
}

// StateIncomplete reports whether epochs or producers were derived from records of which some are
// damaged: past the recovery point, after a truncation, or in place of a missing file. The log must
// then not be a leader's, and it is not checkpointed until it is repaired.
func (l *Log) StateIncomplete() bool {
	return l.rebuildingState || l.hasDamage && slices.ContainsFunc(l.segments, func(s *segment) bool {
		return slices.ContainsFunc(s.damaged, func(d damagedRange) bool { return d.missingFromState && d.To > l.start })
	})
}

// markMissingFromState notes that epochs or producers were derived from the records at or after an offset, and
// so lack the damaged ones among them. Without other replicas there will never be a better state.
func (l *Log) markMissingFromState(from int64) {
	if !l.opts.Repairable {
		return
	}
	for _, s := range l.segments {
		for i, d := range s.damaged {
			if d.To <= max(from, l.start) {
				continue
			}
			if !l.StateIncomplete() || d.From < l.stateCompleteBelow {
				l.stateCompleteBelow = d.From
			}
			s.damaged[i].missingFromState = true
		}
	}
}

// intactLimit returns the offset up to which a read that begins at from may go: limit, or the next
// damaged range. It returns a DamagedError if from lies in a damaged range.
func (l *Log) intactLimit(from, limit int64) (int64, error) {
	if !l.hasDamage {
		return limit, nil
	}
	for _, s := range l.segments {
		for _, d := range s.damaged {
			switch {
			case d.To <= from || d.From >= limit:
			case d.From <= from:
				return 0, &DamagedError{d.Range}
			default:
				return d.From, nil
			}
		}
	}
	return limit, nil
}

// skipDamage returns the position after the damaged range that contains a position, or the
// position itself.
func (s *segment) skipDamage(at int64) int64 {
	for _, d := range s.damaged {
		if at >= d.position && at < d.endPosition {
			at = d.endPosition
		}
	}
	return at
}

// afterDamage returns the offset after the damaged range that contains an offset, or the offset
// itself.
func (s *segment) afterDamage(offset int64) int64 {
	for _, d := range s.damaged {
		if d.From <= offset && offset < d.To {
			offset = d.To
		}
	}
	return offset
}

// markDamaged adds a damaged range to a segment, and merges it with those that overlap.
func (l *Log) markDamaged(s *segment, d damagedRange) {
	l.hasDamage = true
	s.damaged = slices.DeleteFunc(s.damaged, func(x damagedRange) bool {
		overlaps := x.From < d.To && d.From < x.To
		if overlaps {
			d.From, d.To, d.position, d.endPosition = min(d.From, x.From), max(d.To, x.To), min(d.position, x.position), max(d.endPosition, x.endPosition)
			d.missingFromState = d.missingFromState || x.missingFromState
		}
		return overlaps
	})
	s.damaged = append(s.damaged, d)
	slices.SortFunc(s.damaged, func(a, b damagedRange) int { return int(a.From - b.From) })
}

// truncateDamage removes damaged ranges past the end of a truncated segment.
func (s *segment) truncateDamage() {
	s.damaged = slices.DeleteFunc(s.damaged, func(d damagedRange) bool { return d.From >= s.end })
	for i := range s.damaged {
		d := &s.damaged[i]
		d.To, d.endPosition = min(d.To, s.end), min(d.endPosition, s.size)
	}
}

// damageBetween returns a DamagedError if a damaged range overlaps [from, to), or nil.
func (s *segment) damageBetween(from, to int64) *DamagedError {
	for _, d := range s.damaged {
		if d.From < to && from < d.To {
			return &DamagedError{d.Range}
		}
	}
	return nil
}

// saveDamage writes damaged-ranges, for the next start: recovery does not read records below the
// recovery point. If the disk is full the scrubber has to find the damage again.
func (l *Log) saveDamage(t *env.Task) error {
	if l.damageWritten = false; l.writingDamage || l.stopErr != nil { // the running call writes it again
		return nil
	}
	l.writingDamage = true
	l.writers++
	defer func() {
		l.writingDamage = false
		l.writers--
	}()
	for !l.damageWritten {
		l.damageWritten = true
		if err := l.writeDamage(t); err != nil {
			return err
		}
	}
	return nil
}

// writeDamage writes the damaged ranges to their file, or removes the file if there are none.
func (l *Log) writeDamage(t *env.Task) error {
	text := l.encodeDamage()
	if len(text) > 0 {
		return diskio.ReplaceFile(t, l.path(damageFile), text)
	}
	if done := t.Do(env.Disk{Kind: env.Remove, Path: l.path(damageFile)}); done.Err != nil {
		return fmt.Errorf("remove %s: %w", damageFile, done.Err)
	}
	return nil
}
