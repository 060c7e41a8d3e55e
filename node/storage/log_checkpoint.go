package storage

import (
	"fmt"
	"math"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/storage/checkpoint"
	"odradek/node/storage/diskio"
	"odradek/node/storage/epochs"
	"odradek/node/storage/segment"
)

// Checkpoint syncs all records appended so far, writes indexes, epochs and the producer snapshot,
// and then advances the recovery point. A full disk is returned as env.ErrNoSpace, ErrBusy means
// that it has to be tried later, and any other disk error stops the log.
func (l *Log) Checkpoint(t *env.Task) error {
	switch {
	case l.status.StopErr != nil:
		return l.status.StopErr
	case l.isBusy() || l.StateIncomplete():
		return ErrBusy
	case !l.dirExists:
		return nil
	}
	l.checkpointedActive = l.segments.Active()
	return l.runExclusive(t, l.checkpoint)
}

// runExclusive runs a job that must not run together with a checkpoint or a job of its kind.
func (l *Log) runExclusive(t *env.Task, job func(*env.Task) error) error {
	l.status.Exclusive = true
	l.status.Writers++
	generation := l.status.Generation
	err := l.handleTaskError(t, generation, job(t))
	l.status.Exclusive = false
	l.status.Writers--
	return err
}

// isBusy reports whether a checkpoint has to wait for another job, a truncation or the creation of
// a segment.
func (l *Log) isBusy() bool {
	return l.status.Exclusive || l.status.Truncations > 0 || l.segments.IsCreating()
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
func (l *Log) captureState() checkpointState {
	c := checkpointState{generation: l.status.Generation, end: l.end, producers: l.producers.Encode(nil), epochs: l.epochs.Encode()}
	if s := l.segments.Active(); s != nil {
		c.position = s.Size
	}
	c.segments = l.segments.Unsaved()
	return c
}

// checkpoint saves the segments, then the state derived from them, and then the recovery point, in
// this order.
func (l *Log) checkpoint(t *env.Task) error {
	c := l.captureState()
	for _, p := range c.segments {
		err := l.saveSegment(t, p)
		if c.generation != l.status.Generation {
			return ErrBusy // the log was truncated meanwhile
		}
		if err != nil && !p.Segment.Removed { // retention may have deleted it meanwhile
			return err
		}
	}
	// All below c.end is durable now: no failed write can truncate it any more.
	if err := l.saveState(t, c); err != nil {
		return err
	}
	if err := l.cleaner.Save(t); err != nil {
		return err
	}
	if err := l.writeRecoveryPoint(t, func(p *checkpoint.Point) { p.Offset, p.Position = c.end, c.position }); err != nil {
		return err
	}
	for _, p := range c.segments {
		p.Segment.TouchIndexes() // its files are complete now: they can be evicted
	}
	if err := l.snapshots.RemoveOld(t); err != nil {
		return err
	}
	return l.removeOldSegments(t)
}

// saveSegment syncs a segment and then writes its indexes.
func (l *Log) saveSegment(t *env.Task, p segment.Unsaved) error {
	s, generation := p.Segment, l.status.Generation
	if err := s.Open(t); err != nil {
		return err
	}
	if err := l.syncSegment(t, s); err != nil && !mutant.On("I4") { // I4: a failed sync counts as a sync
		return err
	}
	if generation != l.status.Generation || s.Removed {
		return nil
	}
	s.Synced = max(s.Synced, p.End)
	l.advance(t.Now(), t.Out())
	if err := p.WriteIndexes(t); err != nil {
		return err
	}
	if err := l.saveAborted(t, s); err != nil {
		return err
	}
	if generation == l.status.Generation {
		p.SetSaved()
	}
	return nil
}

// saveState writes the producer snapshot and the leader epochs.
func (l *Log) saveState(t *env.Task, c checkpointState) error {
	if err := l.snapshots.Write(t, c.end, c.producers); err != nil {
		return err
	}
	if err := diskio.WriteAndRename(t, l.segments.Path(epochs.File), c.epochs, env.Sync); err != nil {
		return err
	}
	if done := t.Do(env.Disk{Kind: env.SyncDir, Path: l.opts.Dir}); done.Err != nil {
		return fmt.Errorf("sync %s: %w", l.opts.Dir, done.Err)
	}
	return nil
}

// checkpointAfterRoll starts a checkpoint once the sealed segment is durable.
func (l *Log) checkpointAfterRoll(now env.Time, out *env.Outbox) {
	s := l.segments.Active()
	if s == nil || s == l.checkpointedActive || l.segments.Len() < 2 || l.durable < s.Base || l.isBusy() || l.StateIncomplete() || l.status.StopErr != nil {
		return
	}
	l.checkpointedActive = s
	l.opts.Tasks.Start(now, out, l.Checkpoint, nil)
}

// writeRecoveryPoint durably writes a changed recovery point. Several writes may be in flight:
// each slot contains the changes of those before it.
func (l *Log) writeRecoveryPoint(t *env.Task, change func(*checkpoint.Point)) error {
	change(&l.points.Next)
	l.points.Next.HighWatermark = min(l.highWatermark, l.synced) // a follower may have synced less than the high watermark
	l.points.Next.LastStable = l.LastStable(l.points.Next.HighWatermark)
	l.points.Next.Aborted = l.transactions.AbortedChecksum(l.points.Next.Start, l.points.Next.Offset)
	if l.transactions.HasUncertain(l.segments.Start) {
		l.points.Next.Aborted = math.MaxUint32 // no files have this checksum
	}
	l.points.Next.NextEpoch = l.epochs.EpochAt(l.points.Next.Offset-1) + 1
	return l.points.Write(t)
}
