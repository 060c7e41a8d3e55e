package storage

import (
	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/segment"
)

// scrubCursor is the position up to which the scrubber has read the log.
//
//	first segment ... | position: intact so far ... | Durable
//	                    offset
type scrubCursor struct {
	segment          *segment.Segment // nil: the next call begins a new round
	position, offset int64
	generation       int
	replacements     int
}

// Scrub reads durable records again, from where the last call stopped, about maxBytes at a time.
// It marks damaged records: batches with a wrong CRC, offset or leader epoch, and missing ones.
// ended reports that the end of the log was reached; the next call begins a new round. An error is
// one of the disk and says nothing about the records.
func (l *Log) Scrub(t *env.Task, maxBytes int64) (read int64, found []record.Range, ended bool, err error) {
	for read < maxBytes && len(found) == 0 {
		if !l.nextScrubSegment() {
			return read, nil, true, nil
		}
		c := l.scrub
		at := c.position
		found, err = l.scrubBatches(t, &l.scrub, maxBytes-read)
		if at == 0 && err == nil {
			err = l.checkName(t, c)
		}
		if err != nil {
			l.scrub = scrubCursor{}
			return read, found, true, err
		}
		read += max(l.scrub.position-at, 0)
	}
	return read, found, false, nil
}

// nextScrubSegment moves the cursor to the next segment if needed. It reports false at the end of
// the log.
func (l *Log) nextScrubSegment() bool {
	c := &l.scrub
	s := c.segment
	switch {
	case l.status.StopErr != nil || l.status.Closed:
		return false
	case s == nil || l.scrubOutdated(c):
		return l.startScrubSegment(c.offset)
	case c.offset >= min(s.End, l.durable):
		return l.startScrubSegment(c.offset)
	}
	return true
}

// startScrubSegment moves the cursor to the segment that contains an offset. Records before the
// start of the log are read too, because lookups walk over them. It returns false if the log has no
// durable records from the offset on.
func (l *Log) startScrubSegment(offset int64) bool {
	l.scrub = scrubCursor{}
	if offset >= l.durable || l.segments.Len() == 0 {
		return false
	}
	s := l.segments.At(max(offset, l.segments.First().Base))
	l.scrub = scrubCursor{segment: s, offset: s.Base, generation: l.status.Generation, replacements: s.Replacements}
	return true
}

// scrubBatches reads on in the cursor's segment, and marks the first damage that it finds.
func (l *Log) scrubBatches(t *env.Task, cursor *scrubCursor, maxBytes int64) ([]record.Range, error) {
	c := *cursor
	s, first, limit, limitReached := c.segment, c.position, min(c.segment.End, l.durable), false
	at, err := s.EachBatch(t, first, s.Size, func(b record.Batch, at int64) (bool, error) {
		c.offset = s.AfterDamage(c.offset)
		if limitReached = at-first >= maxBytes || c.offset >= limit; limitReached || !l.isIntact(b, c.offset) {
			return false, nil
		}
		c.offset = b.NextOffset()
		return true, nil
	})
	if l.scrubOutdated(&c) { // its file may have been deleted
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	c.position, c.offset = at, s.AfterDamage(c.offset)
	*cursor = c
	if limitReached || c.offset >= limit {
		return nil, nil
	}
	return l.markCorrupt(t, cursor, limit)
}

// scrubOutdated reports whether the cursor's segment was truncated, repaired or deleted since it
// was read.
func (l *Log) scrubOutdated(c *scrubCursor) bool {
	return c.segment.Removed || l.status.Closed || c.generation != l.status.Generation || c.replacements != c.segment.Replacements
}

// isIntact reports whether a batch is the one that was written at an offset. No CRC covers the
// leader epoch, so it is compared with the epoch cache.
func (l *Log) isIntact(b record.Batch, offset int64) bool {
	if record.Check(b) != nil || b.BaseOffset() != offset {
		return false
	}
	epoch := b.PartitionLeaderEpoch()
	return epoch < 0 || offset < l.segments.Start || epoch == l.epochs.EpochAt(offset) || l.StateIncomplete()
}

// markCorrupt marks the records from the cursor to the next intact batch as damaged, and moves the
// cursor behind them. It searches up to the offset limit. Without a batch after it the end of the
// damage may be unknown; then nothing is marked.
func (l *Log) markCorrupt(t *env.Task, cursor *scrubCursor, limit int64) ([]record.Range, error) {
	c := *cursor
	s := c.segment
	next, base, found, err := s.FindIntactBatch(t, c.position, s.Size, c.offset, limit)
	if err != nil || l.scrubOutdated(&c) {
		return nil, err
	}
	if p := l.segments.RecentAt(s, c.offset); p != nil {
		next, base, found = p.Position+p.Size, p.Last+1, true
	}
	cursor.position, cursor.offset = s.Size, limit
	switch {
	case !found && ((!s.Sealed && l.status.Recovered) || s.End > limit): // during the recovery nothing is being appended
		return nil, nil // the end of the damage is unknown until a batch follows it
	case !found:
		next, base = s.Size, limit
	}
	l.segments.AddDamage(s, segment.Damage{Range: record.Range{From: c.offset, To: base}, Position: c.position, EndPosition: next})
	cursor.position, cursor.offset = next, base
	generation := l.status.Generation
	return []record.Range{{From: c.offset, To: base}}, l.handleTaskError(t, generation, l.segments.SaveDamage(t))
}

// ScrubAt checks the batch at an offset at once, after a reader found it unusable, and marks it if
// it is damaged.
func (l *Log) ScrubAt(t *env.Task, offset int64) (found []record.Range, err error) {
	if offset < l.segments.Start || offset >= l.durable || l.status.StopErr != nil {
		return nil, nil
	}
	s := l.segments.At(offset)
	at, err := s.PositionOf(t, offset)
	if err == nil {
		var b record.Batch
		if b, err = s.ReadIntactBatch(t, at, s.Size); b != nil && l.isIntact(b, b.BaseOffset()) && b.BaseOffset() <= offset && b.LastOffset() >= offset {
			return nil, nil
		}
	}
	if err != nil && !segment.IsCorrupt(err) {
		return nil, err
	}
	return l.scrubUpTo(t, s, offset)
}

// scrubUpTo marks the first damage of a segment that is not marked yet, if it begins at or before an offset.
func (l *Log) scrubUpTo(t *env.Task, s *segment.Segment, offset int64) (found []record.Range, err error) {
	c := scrubCursor{segment: s, offset: s.Base, generation: l.status.Generation, replacements: s.Replacements}
	for err == nil && len(found) == 0 && !l.scrubOutdated(&c) && c.offset <= offset && c.offset < min(s.End, l.durable) {
		found, err = l.scrubBatches(t, &c, segment.ScanBytes(t))
	}
	return found, err
}
