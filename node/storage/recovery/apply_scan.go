package recovery

import (
	"slices"

	"odradek/node/record"
	"odradek/node/storage/checkpoint"
	"odradek/node/storage/segment"
)

// beginScan sets the cursor. If the scan does not begin at the recovery point, that moves to where it does.
// Only scanBelowPoint leaves it, so that the end of the log is compared with it afterwards.
func (a applier) beginScan(from action, f finding) {
	p, first := a.Point, a.Segments.First()
	a.scan = cursor{segment: first}
	switch from {
	case scanFromStart:
		a.Segments.Start = p.Start
		*p = checkpoint.Point{Offset: p.Start, Start: p.Start}
	case scanFromFirst:
		*p = checkpoint.Point{Offset: first.Base, Start: a.Segments.Start}
	case scanFromSegment: // the log starts inside its first batch
		p.Offset = first.Base
	case scanBelowPoint:
		f.segment.Sealed = true // records after the point belong in a segment that begins there
		a.scan.segment, a.End, a.changed = f.segment, f.segment.Base, true
		a.Epochs.TruncateFromEnd(a.End)
		return
	case scanFromNext: // the segment of the point was empty and is missing; it will be created again
		f.segment.Sealed = true
		a.scan.segment = a.Segments.Next(f.segment)
	default:
		a.scan = cursor{segment: f.segment, position: f.position}
	}
	a.End = p.Offset
	a.Epochs.TruncateFromEnd(a.End) // their file may be newer than the recovery point
}

// beginSegment lets the segment of the cursor end where its scan begins. The scan extends it again.
func (a applier) beginSegment() {
	a.scan.isReading, a.scan.fileSize = true, a.scan.segment.Size
	a.rewind(a.scan.position, a.End)
}

// rewind moves the cursor to a position in its segment, where a batch with this offset begins.
func (a applier) rewind(position, offset int64) {
	s := a.scan.segment
	a.scan.position, a.End = position, offset
	s.Size, s.End = position, offset
	s.Damaged = slices.DeleteFunc(s.Damaged, func(d segment.Damage) bool { return d.EndPosition > position })
}

// scanWholeSegment moves the cursor to the beginning of its segment.
func (a applier) scanWholeSegment() error {
	s := a.scan.segment
	a.changed = true
	a.Epochs.TruncateFromEnd(s.Base) // the segment may be an older copy, with other records
	a.rewind(0, s.Base)
	_, err := s.LoadIndexesBelow(a.t, 0, s.Base) // empties them
	return err
}

// rewriteBatch adds a batch to the log, and writes it again in place. After a failed sync the page cache may
// hold data that the disk does not, and a later sync would not write it ("fsyncgate", 2018).
func (a applier) rewriteBatch(f finding) error {
	s, b := f.segment, record.Batch(f.data)
	a.changed = true
	if err := a.writer.write(a.t, s, f.position, b); err != nil {
		return err
	}
	a.Append(s, b)
	a.End = b.NextOffset()
	return nil
}

// skipDamage records a damaged range at the end of the log, and continues the log after it.
func (a applier) skipDamage(s *segment.Segment, d segment.Damage) {
	if !a.Segments.StateIncomplete() {
		a.Segments.StateCompleteBelow = d.From
	}
	d.MissingFromState = true
	a.recordDamage(s, d)
	s.ContinueAfter(d)
	a.End, a.changed = d.To, true
}

// endSegment moves the cursor to the next segment. It syncs the current one if anything was written again.
func (a applier) endSegment() error {
	if err := a.writer.flush(a.t); err != nil {
		return err
	}
	s := a.scan.segment
	a.RecoveredBytes += s.Size - a.scan.position
	limit := a.Point.Offset
	if next := a.Segments.Next(s); next != nil {
		limit = next.Base
	}
	a.End = s.AfterLastHole(s.Size, a.End, limit)
	s.Size, s.End = a.scan.fileSize, a.End
	a.scan = cursor{segment: a.Segments.Next(s), previous: s}
	if !a.changed {
		return nil
	}
	if err := s.Open(a.t); err != nil {
		return err
	}
	return s.Sync(a.t)
}

// trimTail removes the bytes after the last batch of the scanned segment. They were truncated before, but
// that was not durable.
func (a applier) trimTail(f finding) error {
	if err := a.endSegment(); err != nil {
		return err
	}
	return a.trim(f.segment, f.position)
}

// truncateLog ends the scan, and removes the rest of the cursor's segment and all later ones.
func (a applier) truncateLog(f finding) error {
	s := a.scan.segment
	if a.scan.isReading {
		if err := a.endSegment(); err != nil {
			return err
		}
	}
	a.scan = cursor{}
	last := s
	if f.position == 0 && s.Base != a.End {
		last = a.Segments.Before(s.Base)
	}
	size := a.Segments.Size()
	if err := a.removeAfter(last); err != nil {
		return err
	}
	a.TruncatedBytes += size - a.Segments.Size()
	if last != s {
		return nil
	}
	s.Sealed = false
	return a.trim(s, f.position)
}
