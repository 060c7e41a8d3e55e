package storage

import (
	"errors"
	"fmt"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/epochs"
	"odradek/node/storage/segment"
)

// Scrubber reads the durable records of a log again, to find damage before a consumer does. It adds the damaged
// ranges to the segments.
type Scrubber struct {
	segments  *segment.List
	status    *segment.Status
	offsets   *offsets
	jobs      *jobs
	epochs    *epochs.Cache
	writeBack func(*env.Task, *segment.Segment) error // restores a file that was deleted while it was open

	cursor scrubCursor
}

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
// It finds batches with a wrong CRC, offset or leader epoch, and missing ones.
// ended reports that the end of the log was reached; the next call begins a new round. An error is
// one of the disk and says nothing about the records.
func (sc *Scrubber) Scrub(t *env.Task, maxBytes int64) (read int64, found []record.Range, ended bool, err error) {
	for read < maxBytes && len(found) == 0 {
		if !sc.nextSegment() {
			return read, nil, true, nil
		}
		c := sc.cursor
		at := c.position
		found, err = sc.scrubBatches(t, &sc.cursor, maxBytes-read)
		if at == 0 && err == nil {
			err = sc.checkName(t, c)
		}
		if err != nil {
			sc.cursor = scrubCursor{}
			return read, found, true, err
		}
		read += max(sc.cursor.position-at, 0)
	}
	return read, found, false, nil
}

// nextSegment moves the cursor to the next segment if needed. It reports false at the end of
// the log.
func (sc *Scrubber) nextSegment() bool {
	c := &sc.cursor
	s := c.segment
	switch {
	case sc.status.StopErr != nil || sc.status.Closed:
		return false
	case s == nil || sc.isOutdated(c) || c.offset >= min(s.End, sc.offsets.durable):
		return sc.startSegment(c.offset)
	}
	return true
}

// startSegment moves the cursor to the segment that contains an offset. Records before the
// start of the log are read too, because lookups walk over them. It returns false if the log has no
// durable records from the offset on.
func (sc *Scrubber) startSegment(offset int64) bool {
	sc.cursor = scrubCursor{}
	if offset >= sc.offsets.durable || sc.segments.Len() == 0 {
		return false
	}
	s := sc.segments.At(max(offset, sc.segments.First().Base))
	sc.cursor = scrubCursor{segment: s, offset: s.Base, generation: sc.status.Generation, replacements: s.Replacements}
	return true
}

// scrubBatches reads on in the cursor's segment, and records the first damage that it finds.
func (sc *Scrubber) scrubBatches(t *env.Task, cursor *scrubCursor, maxBytes int64) ([]record.Range, error) {
	c := *cursor
	s, first, limit, limitReached := c.segment, c.position, min(c.segment.End, sc.offsets.durable), false
	at, err := s.EachCovering(t, first, c.offset, func(b record.Batch, at int64) (bool, error) {
		c.offset = s.AfterDamage(c.offset)
		limitReached = at-first >= maxBytes || c.offset >= limit
		if limitReached || !sc.isIntact(b, c.offset) {
			return false, nil
		}
		c.offset = b.NextOffset()
		return true, nil
	})
	if sc.isOutdated(&c) { // its file may have been deleted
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
	return sc.recordDamage(t, cursor, limit)
}

// isOutdated reports whether the cursor's segment was truncated, repaired or deleted since it
// was read.
func (sc *Scrubber) isOutdated(c *scrubCursor) bool {
	return c.segment.Removed || sc.status.Closed || c.generation != sc.status.Generation ||
		c.replacements != c.segment.Replacements
}

// isIntact reports whether a batch is the one that was written at an offset. No CRC covers the
// leader epoch, so it is compared with the epoch cache.
func (sc *Scrubber) isIntact(b record.Batch, offset int64) bool {
	if record.Check(b) != nil || b.BaseOffset() != offset {
		return false
	}
	epoch := b.PartitionLeaderEpoch()
	return epoch == epochs.None || offset < sc.segments.Start || epoch == sc.epochs.EpochAt(offset) ||
		sc.segments.StateIncomplete()
}

// recordDamage adds a damaged range from the cursor to the next intact batch, and moves the
// cursor behind them. It searches up to the offset limit. Without a batch after it the end of the
// damage may be unknown; then nothing is recorded.
func (sc *Scrubber) recordDamage(t *env.Task, cursor *scrubCursor, limit int64) ([]record.Range, error) {
	c := *cursor
	s := c.segment
	next, base, found, err := s.FindIntactBatch(t, c.position, s.Size, c.offset, limit)
	if err != nil || sc.isOutdated(&c) {
		return nil, err
	}
	isRestDamaged := !found && s.End <= limit // as in a file that was cut short
	if p := sc.segments.RecentAt(s, c.offset); p != nil && !isRestDamaged {
		next, base, found = p.Position+p.Size, p.Last+1, true
	}
	cursor.position, cursor.offset = s.Size, limit
	switch {
	case !found && s.End > limit:
		return nil, nil // the end of the damage is unknown until the later batches are durable
	case !found:
		next, base = s.Size, limit
	}
	damaged := record.Range{From: c.offset, To: base}
	sc.segments.AddDamage(s, segment.Damage{Range: damaged, Position: c.position, EndPosition: next})
	cursor.position, cursor.offset = next, base
	generation := sc.status.Generation
	return []record.Range{damaged}, sc.jobs.handleTaskError(t, generation, sc.segments.SaveDamage(t))
}

// ScrubAt checks the batch at an offset at once, after a reader found it unusable, and records it if
// it is damaged.
func (sc *Scrubber) ScrubAt(t *env.Task, offset int64) (found []record.Range, err error) {
	if offset < sc.segments.Start || offset >= sc.offsets.durable || sc.status.StopErr != nil {
		return nil, nil
	}
	s := sc.segments.At(offset)
	at, err := s.PositionOf(t, offset)
	if err == nil {
		var b record.Batch
		b, err = s.ReadIntactBatch(t, at, s.Size)
		if b != nil && sc.isIntact(b, b.BaseOffset()) && b.BaseOffset() <= offset && offset <= b.LastOffset() {
			return nil, nil
		}
	}
	if err != nil && !segment.IsCorrupt(err) {
		return nil, err
	}
	return sc.scrubUpTo(t, s, offset)
}

// LastOffsetIn returns the last durable offset of the segment that has a file open, if the log has that segment.
func (sc *Scrubber) LastOffsetIn(file env.FileID) (offset int64, found bool) {
	for s := range sc.segments.All() {
		if s.File == file {
			return min(s.End, sc.offsets.durable) - 1, true
		}
	}
	return 0, false
}

// scrubUpTo records the first damage of a segment that is not recorded yet, if it begins at or before an offset.
func (sc *Scrubber) scrubUpTo(t *env.Task, s *segment.Segment, offset int64) (found []record.Range, err error) {
	c := scrubCursor{segment: s, offset: s.Base, generation: sc.status.Generation, replacements: s.Replacements}
	for err == nil && len(found) == 0 && !sc.isOutdated(&c) && c.offset <= offset &&
		c.offset < min(s.End, sc.offsets.durable) {
		found, err = sc.scrubBatches(t, &c, segment.ScanBytes(t))
	}
	return found, err
}

// checkName checks that the open file of a segment still has its name. A process can read and write an open file
// that another program has deleted or replaced, but the next process cannot. The file with the name may be:
//
//	missing       the open file may be the last copy: it is written back
//	another one   an old copy was restored: the log fails, and is opened again with these files
func (sc *Scrubber) checkName(t *env.Task, c scrubCursor) error {
	s := c.segment
	isChanging := func() bool {
		return sc.isOutdated(&c) || s.Replacing || sc.status.Truncations > 0 || s.PendingCreates > 0
	}
	if s.File == 0 || isChanging() {
		return nil
	}
	err := s.CompareWithNamedFile(t)
	switch {
	case err == nil || isChanging():
		return nil
	case errors.Is(err, segment.ErrReplaced) || !errors.Is(err, env.ErrNotExist):
		return fmt.Errorf("check segment %d: %w", s.Base, err)
	}
	return sc.writeBack(t, s)
}
