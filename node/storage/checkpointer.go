package storage

import (
	"errors"

	"odradek/node/env"
	"odradek/node/storage/checkpoint"
	"odradek/node/storage/diskio"
	"odradek/node/storage/epochs"
	"odradek/node/storage/segment"
)

// checkpointer saves what lets the next start skip the records so far, and owns the recovery point:
//
//	sync the segments -> indexes -> producer snapshot, epochs -> recovery point -> remove what is obsolete -> summaries
type checkpointer struct {
	opts     *Options
	segments *segment.List
	status   *segment.Status
	offsets  *offsets
	jobs     *jobs
	flusher  *flusher
	creator  *creator
	state    *derivedState

	points             *checkpoint.Writer
	checkpointedActive *segment.Segment // the active segment at the last checkpoint
}

// checkReady returns why no checkpoint can begin now, or nil.
func (c *checkpointer) checkReady() error {
	if c.status.StopErr == nil && (c.jobs.isBusy() || c.segments.StateIncomplete()) {
		return ErrBusy
	}
	return c.status.StopErr
}

// run is Log.Checkpoint.
func (c *checkpointer) run(t *env.Task) error {
	if err := c.checkReady(); err != nil || !c.creator.dirExists {
		return err
	}
	c.checkpointedActive = c.segments.Active()
	return c.jobs.runExclusive(t, c.save)
}

// runWhenPossible checkpoints the log as soon as no other job prevents it.
func (c *checkpointer) runWhenPossible(t *env.Task) error {
	for {
		if err := t.Await(func() bool { return c.status.StopErr != nil || !c.jobs.isBusy() }); err != nil {
			return err
		}
		isSaved := c.offsets.end <= c.points.Saved.Offset && !c.isHighWatermarkUnsaved()
		if isSaved || c.status.StopErr != nil || c.segments.StateIncomplete() {
			return c.status.StopErr
		}
		if err := c.run(t); !errors.Is(err, ErrBusy) {
			return err
		}
	}
}

// startAfterRoll starts a checkpoint once the sealed segment is durable.
func (c *checkpointer) startAfterRoll(now env.Time, out *env.Outbox) {
	s := c.segments.Active()
	if c.segments.Len() < 2 || s == c.checkpointedActive || c.offsets.durable < s.Base || c.checkReady() != nil {
		return
	}
	c.checkpointedActive = s
	c.opts.Tasks.Start(now, out, c.run, func(now env.Time, err error, out *env.Outbox) {
		if err == nil { // the log may have rolled meanwhile, and get no further records
			c.startAfterRoll(now, out)
		}
	})
}

// checkpointState is the state of the log at one moment, as a checkpoint saves it.
type checkpointState struct {
	generation int
	end        int64
	position   int64
	producers  []byte
	epochs     []byte
	segments   []segment.Unsaved
}

// captureState copies what a checkpoint saves, because the log continues to change while it is
// written.
func (c *checkpointer) captureState() checkpointState {
	captured := checkpointState{
		generation: c.status.Generation,
		end:        c.offsets.end,
		producers:  c.state.producers.Encode(nil),
		epochs:     c.state.epochs.Encode(),
	}
	if s := c.segments.Active(); s != nil {
		captured.position = s.Size
	}
	captured.segments = c.segments.Unsaved()
	return captured
}

// save saves the segments, then the state derived from them, and then the recovery point, in
// this order.
func (c *checkpointer) save(t *env.Task) error {
	captured := c.captureState()
	for _, p := range captured.segments {
		err := c.saveSegment(t, p)
		if captured.generation != c.status.Generation {
			return ErrBusy // the log was truncated meanwhile
		}
		if err != nil && !p.Segment.Removed { // retention may have deleted it meanwhile
			return err
		}
	}
	// All below captured.end is durable now: no failed write can truncate it any more.
	if err := c.saveState(t, captured); err != nil {
		return err
	}
	if err := c.state.cleaner.Save(t); err != nil {
		return err
	}
	advance := func(p *checkpoint.Point) { p.Offset, p.Position = captured.end, captured.position }
	if err := c.writeRecoveryPoint(t, advance); err != nil {
		return err
	}
	for _, p := range captured.segments {
		p.Segment.TouchIndexes() // its files are complete now: they can be evicted
	}
	if err := c.state.snapshots.RemoveOld(t, c.state.committedEnd()); err != nil {
		return err
	}
	if err := c.state.removeOldSegments(t); err != nil {
		return err
	}
	if !c.opts.Summarize {
		return nil
	}
	return c.segments.SaveSummaries(t, &c.state.epochs)
}

// saveSegment syncs a segment and then writes its indexes.
func (c *checkpointer) saveSegment(t *env.Task, p segment.Unsaved) error {
	s, generation := p.Segment, c.status.Generation
	if err := s.Open(t); err != nil {
		return err
	}
	if err := c.flusher.syncSegment(t, s); err != nil {
		return err
	}
	if generation != c.status.Generation || s.Removed {
		return nil
	}
	s.Synced = max(s.Synced, p.End)
	c.flusher.advance(t.Now(), t.Out())
	if err := p.WriteIndexes(t); err != nil {
		return err
	}
	if err := c.state.saveAborted(t, s); err != nil {
		return err
	}
	if generation == c.status.Generation {
		p.SetSaved()
	}
	return nil
}

// saveState writes the producer snapshot and the leader epochs.
func (c *checkpointer) saveState(t *env.Task, captured checkpointState) error {
	if err := c.state.snapshots.Write(t, captured.end, captured.producers); err != nil {
		return err
	}
	if err := diskio.WriteAndRename(t, c.segments.Path(epochs.File), captured.epochs); err != nil {
		return err
	}
	return diskio.DoInOrder(t, env.Disk{Kind: env.SyncDir, Path: c.opts.Dir})
}
