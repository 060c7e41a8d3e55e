package compact

import (
	"cmp"
	"fmt"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/diskio"
	"odradek/node/storage/segment"
)

// cleaning is one run of a Cleaner.
type cleaning struct {
	Cleaner
	opts       Options
	t          *env.Task
	generation int   // of the log when the cleaning began
	start      int64 // of the log when its segments were selected
	selector   selector
	stats      Stats
}

// run carries out the steps of the cleaning.
func (c *cleaning) run() error {
	segments, err := c.selectSegments()
	if err != nil || len(segments) == 0 {
		return err
	}
	began := c.t.Now().Mono
	known := &c.selector.producers
	*known = newProducerInfo(c.Transactions)
	known.current, known.committed, err = c.Log.Producers(c.t)
	if err != nil {
		return err
	}
	if err := c.indexKeys(segments); err != nil {
		return err
	}
	if err := c.verifyRest(); err != nil {
		return err
	}
	c.stats.IndexTime = c.t.Now().Mono - began
	end := c.selector.dirty.To
	for _, group := range groupSegments(segments, end, *c.SegmentBytes) {
		if err := c.cleanGroup(group); err != nil {
			return err
		}
	}
	c.stats.Time = c.t.Now().Mono - began
	return c.exclusively(func(t *env.Task) error {
		c.State.FirstDirty, c.State.Horizon = end, c.selector.horizon
		return c.State.Save(t)
	})
}

// selectSegments returns the segments to compact, or none if that is not due, and sets up the selector.
// They are below the recovery point, and below the last stable offset that a restart would find.
func (c *cleaning) selectSegments() ([]*segment.Segment, error) {
	policy := c.State.policy
	if s := c.Segments.Active(); c.opts.MayRoll && s != nil && s.Size > 0 {
		if first := s.FirstTimestamp(); first >= 0 && first < c.t.Now().Earliest()-policy.MaxCompactionLagMs {
			c.Log.Roll(c.t.Out())
		}
	}
	if err := c.loadTimestamps(c.t); err != nil {
		return nil, err
	}
	now := c.t.Now().Earliest()
	backlog, segments := c.cleanable(now)
	if !backlog.hasWork(now, policy, c.opts.Owner.MayPurge()) {
		return nil, nil
	}
	c.start = c.Segments.Start
	dirty := record.Range{From: max(c.State.FirstDirty, c.start), To: segments[len(segments)-1].End}
	c.selector = selector{
		dirty:     dirty,
		policy:    policy,
		began:     now,
		clock:     c.t.Now,
		mayPurge:  c.opts.Owner.MayPurge,
		filter:    record.Filter{Compressor: c.opts.Compressor, Levels: c.opts.Levels},
		maxHashed: cmp.Or(c.t.Out().Knobs.CleanerHashedKeys, maxHashedRecords),
		horizon:   Never,
	}
	return segments, c.exclusively(func(t *env.Task) error { return c.Log.Checkpoint(t, dirty.To) })
}

// indexKeys passes the dirty batches to the selector, until its map is full.
func (c *cleaning) indexKeys(segments []*segment.Segment) error {
	dirty := &c.selector.dirty
	offsets := newOffsetMap(dirty.To-dirty.From, c.opts.MapBytes, c.opts.LoadFactor, env.NewUUID(c.Rand))
	offsets.pageBits = cmp.Or(c.t.Out().Knobs.CleanerPageBits, usualPageBits)
	for offsets.addPage() {
		if err := c.t.Yield(); err != nil {
			return err
		}
	}
	c.selector.offsets = offsets
	index := func(b record.Batch) (more bool, err error) {
		c.stats.IndexedBytes += int64(len(b))
		return c.selector.index(b)
	}
	for _, s := range segments {
		if s.End <= dirty.From || s.Base >= dirty.To {
			continue
		}
		if err := c.readBatches(s, dirty.From, index); err != nil {
			return err
		}
	}
	c.stats.BufferUtilization = float64(offsets.keys) / float64(offsets.maxKeys)
	return nil
}

// verifyRest reads on to the markers of the transactions that are open at the end of the indexed records.
func (c *cleaning) verifyRest() error {
	p := &c.selector.producers
	for _, s := range c.Segments.Snapshot() {
		if s.End <= c.selector.dirty.To || len(p.unverified) == 0 {
			continue
		}
		err := c.readBatches(s, c.selector.dirty.To, func(b record.Batch) (more bool, err error) {
			if _, isOpen := p.unverified[b.ProducerID()]; isOpen {
				err = p.verify(b)
			}
			return len(p.unverified) > 0, err
		})
		if err != nil {
			return err
		}
	}
	if len(p.unverified) > 0 {
		return fmt.Errorf("a transaction that begins before offset %d has no marker", c.selector.dirty.To)
	}
	return nil
}

// cleanGroup replaces a group of segments by one with the batches that stay.
func (c *cleaning) cleanGroup(group []*segment.Segment) error {
	s := c.Segments.NewSegment(group[0].Base, c.t.Out().NewFile())
	w := &segmentWriter{t: c.t, segment: s, bufferBytes: c.opts.BufferBytes, pause: c.pause}
	c.selector.producers.beginGroup()
	err := c.copyGroup(group, w)
	c.stats.WrittenBytes += s.Size
	c.stats.WrittenRecords += w.records
	isSame := !w.changed && len(group) == 1 && s.Size == group[0].Size
	if err == nil && !isSame {
		err = c.prepareSwap(group, w)
	}
	if err != nil || isSame {
		w.discard()
		return err
	}
	return c.swap(group, s)
}

// copyGroup writes what stays of a group.
func (c *cleaning) copyGroup(group []*segment.Segment, w *segmentWriter) error {
	if err := w.create(); err != nil {
		return err
	}
	copyBatch := func(b record.Batch) (more bool, err error) {
		w.skipTo(b)
		kept, err := c.selector.clean(b)
		if err != nil {
			return false, err
		}
		c.stats.ReadRecords += int64(b.Count())
		return true, w.add(b, kept)
	}
	for _, s := range group {
		c.stats.ReadBytes += s.Size
		if err := c.readBatches(s, c.start, copyBatch); err != nil {
			return err
		}
	}
	w.closeGap()
	return w.flush()
}

// readBatches calls visit for the batches of a segment from the one that contains an offset on, until
// it returns false. It verifies that they are intact and that none is missing: a new checksum or a gap
// would hide the damage for good.
func (c *cleaning) readBatches(s *segment.Segment, from int64, visit func(record.Batch) (bool, error)) error {
	next, more := max(from, s.Base), true
	first, err := s.PositionOf(c.t, next)
	if err == nil {
		_, err = s.EachCovering(c.t, first, next, func(b record.Batch, at int64) (_ bool, err error) {
			if at == first && s.Base <= b.BaseOffset() && b.BaseOffset() < next && next < b.NextOffset() {
				next = b.BaseOffset()
			}
			isIntact := c.Log.IsIntact(b, next) && b.NextOffset() <= s.End
			if !isIntact {
				return false, nil
			}
			next = b.NextOffset()
			more, err = visit(b)
			return more, cmp.Or(err, c.pause(len(b)))
		})
	}
	if segment.IsCorrupt(err) || (err == nil && more && next != s.End) {
		return &UncleanableError{max(next, from)}
	}
	return err
}

// isInterrupted reports whether the cleaning has to end.
func (c *cleaning) isInterrupted() bool {
	status := c.Segments.Status()
	hasChanged := status.StopErr != nil || status.Truncations > 0 || status.Generation != c.generation
	isDamaged := status.RebuildingState || len(c.Segments.DamagedRanges()) > 0 ||
		c.Transactions.HasUncertain(c.Segments.Start)
	return hasChanged || isDamaged || !c.State.policy.Compact || c.opts.Owner.IsCancelled()
}

// await returns when a condition holds, or with diskio.ErrBusy when the cleaning has to end.
func (c *cleaning) await(condition func() bool) error {
	err := c.t.Await(func() bool { return c.isInterrupted() || condition() })
	if err == nil && c.isInterrupted() {
		return diskio.ErrBusy
	}
	return err
}

// pause counts bytes that were read or written. It waits as long as the rate limit requires.
func (c *cleaning) pause(bytes int) error {
	if c.opts.Owner.Throttle(bytes) || c.isInterrupted() {
		return c.await(func() bool { return !c.opts.Owner.Throttle(0) })
	}
	return nil
}

// exclusively runs a job as soon as no checkpoint is running.
func (c *cleaning) exclusively(job func(*env.Task) error) error {
	err := c.await(func() bool {
		isBusy, _ := c.Log.Jobs()
		return !isBusy
	})
	if err != nil {
		return err
	}
	return c.Log.RunExclusive(c.t, job)
}
