package segment

import (
	"fmt"
	"slices"

	"odradek/node/env"
	"odradek/node/record"
)

// DamagedError is returned for a read in a range of which the log has no intact copy.
type DamagedError struct{ record.Range }

func (e *DamagedError) Error() string {
	return fmt.Sprintf("records %d to %d are damaged", e.From, e.To-1)
}

// Damage is a range of offsets in a segment whose records are damaged or missing. Scans of the segment skip its
// bytes.
//
//	intact | From ... To-1               | intact
//	       | Position ... EndPosition-1  |          equal positions: the bytes are missing
type Damage struct {
	record.Range
	Position, EndPosition int64
	MissingFromState      bool // epochs and producers lack these records
}

// HasDamage reports whether some segment may have damaged ranges, also before Start.
func (l *List) HasDamage() bool { return l.hasDamage }

// DamagedRanges returns the known damaged ranges that end after Start, in ascending order. Reads in them fail with
// a DamagedError; all other records can be read.
func (l *List) DamagedRanges() (all []record.Range) {
	for _, d := range l.allDamage {
		if d.To > l.Start {
			all = append(all, d.Range)
		}
	}
	return all
}

// allDamage iterates over the damaged ranges of all segments, in ascending order.
func (l *List) allDamage(yield func(*Segment, *Damage) bool) {
	if !l.hasDamage {
		return
	}
	for _, s := range l.segments {
		for i := range s.Damaged {
			if !yield(s, &s.Damaged[i]) {
				return
			}
		}
	}
}

// FindDamage returns the segment and details of a damaged range, or nil if it is not damaged any more.
func (l *List) FindDamage(r record.Range) (*Segment, Damage) {
	for s, d := range l.allDamage {
		if d.Range == r {
			return s, *d
		}
	}
	return nil, Damage{}
}

// StateIncomplete reports whether epochs or producers were derived from records of which some are damaged: past the
// recovery point, after a truncation, or in place of a missing file. The log must then not be a leader's, and it is
// not checkpointed until it is repaired.
func (l *List) StateIncomplete() bool {
	for _, d := range l.allDamage {
		if d.MissingFromState && d.To > l.Start {
			return true
		}
	}
	return l.dir.RebuildingState
}

// FlagMissingFromState records that epochs or producers were derived from the records at or after an offset, and so
// lack the damaged ones among them. Without other replicas there will never be a better state.
func (l *List) FlagMissingFromState(from int64) {
	for _, d := range l.allDamage {
		if !l.dir.Repairable || d.To <= max(from, l.Start) {
			continue
		}
		if !l.StateIncomplete() || d.From < l.StateCompleteBelow {
			l.StateCompleteBelow = d.From
		}
		d.MissingFromState = true
	}
}

// ContinueAfter makes the end of a damaged range the end of the segment, so that the next batch can be applied.
func (s *Segment) ContinueAfter(d Damage) {
	s.Size, s.End = d.EndPosition, d.To
	s.bytesSinceEntry = *s.dir.IndexInterval + 1 // an index entry here saves lookups from walking over the damage
}

// IntactLimit returns the offset up to which a read that begins at from may go: limit, or the next
// damaged range. It returns a DamagedError if from lies in a damaged range.
func (l *List) IntactLimit(from, limit int64) (int64, error) {
	for _, d := range l.allDamage {
		switch {
		case d.To <= from || d.From >= limit:
		case d.From <= from:
			return 0, &DamagedError{d.Range}
		default:
			return d.From, nil
		}
	}
	return limit, nil
}

// skipDamage returns the position after the damaged range that contains a position, or the
// position itself.
func (s *Segment) skipDamage(at int64) int64 {
	for _, d := range s.Damaged {
		if at >= d.Position && at < d.EndPosition {
			at = d.EndPosition
		}
	}
	return at
}

// AfterDamage returns the offset after the damaged range that contains an offset, or the offset
// itself.
func (s *Segment) AfterDamage(offset int64) int64 {
	for _, d := range s.Damaged {
		if d.From <= offset && offset < d.To {
			offset = d.To
		}
	}
	return offset
}

// AddDamage adds a damaged range to a segment, and merges it with those that overlap.
func (l *List) AddDamage(s *Segment, d Damage) {
	l.hasDamage = true
	s.Damaged = slices.DeleteFunc(s.Damaged, func(x Damage) bool {
		overlaps := x.From < d.To && d.From < x.To
		if overlaps {
			d.From, d.To = min(d.From, x.From), max(d.To, x.To)
			d.Position, d.EndPosition = min(d.Position, x.Position), max(d.EndPosition, x.EndPosition)
			d.MissingFromState = d.MissingFromState || x.MissingFromState
		}
		return overlaps
	})
	s.Damaged = append(s.Damaged, d)
	slices.SortFunc(s.Damaged, func(a, b Damage) int { return int(a.From - b.From) })
}

// SplitDamage divides a damaged range at an offset within it, and saves the result. The first part keeps all bytes.
func (l *List) SplitDamage(t *env.Task, s *Segment, d Damage, at int64) error {
	first, second := d, d
	first.To, second.From, second.Position = at, at, d.EndPosition
	s.removeDamage(d.Range, 0)
	l.AddDamage(s, first)
	l.AddDamage(s, second)
	err := l.SaveDamage(t)
	if err != nil { // after a repair of one part, the file would have wrong positions
		l.AddDamage(s, d)
	}
	return err
}

// DamageBetween returns a DamagedError if a damaged range overlaps [from, to), or nil.
func (s *Segment) DamageBetween(from, to int64) *DamagedError {
	for _, d := range s.Damaged {
		if d.From < to && from < d.To {
			return &DamagedError{d.Range}
		}
	}
	return nil
}
