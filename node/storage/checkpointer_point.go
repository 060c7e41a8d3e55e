package storage

import (
	"odradek/node/env"
	"odradek/node/storage/checkpoint"
	"odradek/node/storage/segment"
)

// writeRecoveryPoint durably writes a changed recovery point. Several writes may be in flight:
// each slot contains the changes of those before it.
func (c *checkpointer) writeRecoveryPoint(t *env.Task, change func(*checkpoint.Point)) error {
	c.opts.noteChange()
	p := &c.points.Next
	change(p)
	// A follower may have synced less than the high watermark.
	p.HighWatermark = min(c.offsets.highWatermark, c.offsets.synced)
	p.LastStable = c.state.lastStable(p.HighWatermark)
	p.Aborted = c.state.transactions.AbortedChecksum(p.Start, p.Offset)
	if c.state.transactions.HasUncertain(c.segments.Start) {
		p.Aborted = checkpoint.UnknownAborted
	}
	p.NextEpoch = c.state.epochs.EpochAt(p.Offset-1) + 1
	return c.points.Write(t)
}

// setRecoveryPoint writes a recovery point that may be lower than the current one. Nothing else
// may write one meanwhile.
func (c *checkpointer) setRecoveryPoint(t *env.Task, p checkpoint.Point) error {
	before := c.points.Next
	if err := c.writeRecoveryPoint(t, func(next *checkpoint.Point) { *next = p }); err != nil {
		c.points.Next = before
		return err
	}
	c.points.Saved = c.points.Next
	return nil
}

// lowerRecoveryPoint lowers the recovery point and the saved high watermark before the files are
// truncated. It also considers the next point, which a failed write may have left on disk.
func (c *checkpointer) lowerRecoveryPoint(t *env.Task, s *segment.Segment, end int64) error {
	c.offsets.highWatermark = min(c.offsets.highWatermark, end)
	switch {
	case max(c.points.Saved.Offset, c.points.Next.Offset) > end:
		if err := c.state.saveProducersAt(t, end); err != nil {
			return err
		}
		return c.setRecoveryPoint(t, c.recoveryPointAt(s, end))
	case max(c.points.Saved.HighWatermark, c.points.Next.HighWatermark) > end:
		return c.setRecoveryPoint(t, c.points.Next)
	}
	return nil
}

// recoveryPointAt returns the highest safe recovery point at or below an offset: the end or the
// base of its segment, because the index files are complete only there.
func (c *checkpointer) recoveryPointAt(s *segment.Segment, offset int64) checkpoint.Point {
	if offset == s.End {
		return checkpoint.Point{Offset: offset, Start: c.segments.Start, Position: s.Size}
	}
	return checkpoint.Point{Offset: s.Base, Start: c.segments.Start}
}

// isHighWatermarkUnsaved is Log.HighWatermarkUnsaved.
func (c *checkpointer) isHighWatermarkUnsaved() bool {
	return c.creator.dirExists && min(c.offsets.highWatermark, c.offsets.durable) > c.points.Saved.HighWatermark
}

// saveHighWatermark is Log.SaveHighWatermark.
func (c *checkpointer) saveHighWatermark(t *env.Task) error {
	if err := c.checkReady(); err != nil || !c.isHighWatermarkUnsaved() {
		return err
	}
	return c.jobs.runExclusive(t, c.writeHighWatermark)
}

// writeHighWatermark syncs the committed records, and writes a recovery point with the high watermark.
func (c *checkpointer) writeHighWatermark(t *env.Task) error {
	if err := c.flusher.syncUpTo(t, c.offsets.highWatermark); err != nil {
		return err
	}
	return c.writeRecoveryPoint(t, func(*checkpoint.Point) {})
}
