package storage

import (
	"fmt"
	"slices"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/storage/checkpoint"
	"odradek/node/storage/diskio"
	"odradek/node/storage/epochs"
)

// Checkpoint syncs all records appended so far, writes indexes, epochs and the producer snapshot,
// and then advances the recovery point. A full disk is returned as env.ErrNoSpace, ErrBusy means
// that it has to be tried later, and any other disk error stops the log.
func (l *Log) Checkpoint(t *env.Task) error {
	switch {
	case l.stopErr != nil:
		return l.stopErr
	case l.isBusy() || l.StateIncomplete():
		return ErrBusy
	case !l.dirExists:
		return nil
	}
	l.checkpointedActive = l.active()
	return l.runExclusive(t, l.checkpoint)
}

// runExclusive runs a job that must not run together with a checkpoint or a job of its kind.
func (l *Log) runExclusive(t *env.Task, job func(*env.Task) error) error {
	l.exclusive = true
	l.writers++
	generation := l.generation
	err := l.handleTaskError(t, generation, job(t))
	l.exclusive = false
	l.writers--
	return err
}

// isBusy reports whether a checkpoint has to wait for another job, a truncation or the creation of
// a segment.
func (l *Log) isBusy() bool {
	return l.exclusive || l.truncations > 0 || l.isCreatingSegment()
}

// isCreatingSegment reports whether the creation of some segment is not durable yet.
func (l *Log) isCreatingSegment() bool {
	return slices.ContainsFunc(l.segments, func(s *segment) bool { return s.pendingCreates > 0 })
}

// checkpointState is the state of the log at one moment, as a checkpoint saves it.
type checkpointState struct {
	generation int
	end        int64
	position   int64
	producers  []byte
	epochs     []byte
	segments   []segmentState
}

// segmentState is a segment with records past the recovery point, and the index entries that are
// not in its files yet.
type segmentState struct {
	segment                    *segment
	end                        int64
	offsetEntries, timeEntries []byte
}

// captureState copies what a checkpoint saves, because the log continues to change while it is
// written.
func (l *Log) captureState() checkpointState {
	c := checkpointState{generation: l.generation, end: l.end, producers: l.producers.Encode(nil), epochs: l.epochs.Encode()}
	if s := l.active(); s != nil {
		c.position = s.size
	}
	for _, s := range l.segments {
		if s.end > l.recoveryPoint.Offset {
			s.timeIndex.Append(s.maxTimestamp.Timestamp, s.maxTimestamp.Offset)
			c.segments = append(c.segments, segmentState{s, s.end, slices.Clone(s.offsetIndex.Bytes(s.savedOffsetEntries)), slices.Clone(s.timeIndex.Bytes(s.savedTimeEntries))})
		}
	}
	return c
}

// checkpoint saves the segments, then the state derived from them, and then the recovery point, in
// this order.
func (l *Log) checkpoint(t *env.Task) error {
	c := l.captureState()
	for _, p := range c.segments {
		err := l.saveSegment(t, p)
		if c.generation != l.generation {
			return ErrBusy // the log was truncated meanwhile
		}
		if err != nil && !p.segment.removed { // retention may have deleted it meanwhile
			return err
		}
	}
	// All below c.end is durable now: no failed write can truncate it any more.
	if err := l.saveState(t, c); err != nil {
		return err
	}
	if err := l.saveCleanerPoint(t); err != nil {
		return err
	}
	if err := l.writeRecoveryPoint(t, func(p *checkpoint.Point) { p.Offset, p.Position = c.end, c.position }); err != nil {
		return err
	}
	for _, p := range c.segments {
		if !p.segment.removed {
			l.opts.IndexCache.touch(l, p.segment) // its files are complete now: they can be evicted
		}
	}
	if err := l.removeOldSnapshots(t); err != nil {
		return err
	}
	return l.removeOldSegments(t)
}

// saveSegment syncs a segment and then writes its indexes.
func (l *Log) saveSegment(t *env.Task, p segmentState) error {
	s, generation := p.segment, l.generation
	if err := l.openFile(t, s); err != nil {
		return err
	}
	if err := l.syncSegment(t, s); err != nil && !mutant.On("I4") { // I4: a failed sync counts as a sync
		return err
	}
	if generation != l.generation || s.removed {
		return nil
	}
	s.synced = max(s.synced, p.end)
	l.advance(t.Now(), t.Out())
	if err := l.saveIndex(t, fileName(s.base, indexSuffix), p.offsetEntries, int64(s.savedOffsetEntries*offsetEntrySize)); err != nil {
		return err
	}
	if err := l.saveIndex(t, fileName(s.base, timeSuffix), p.timeEntries, int64(s.savedTimeEntries*timeEntrySize)); err != nil {
		return err
	}
	if err := l.saveAborted(t, s); err != nil {
		return err
	}
	if generation == l.generation {
		s.savedOffsetEntries += len(p.offsetEntries) / offsetEntrySize
		s.savedTimeEntries += len(p.timeEntries) / timeEntrySize
	}
	return nil
}

// saveIndex writes index entries from a byte position on, and truncates what follows. A file is
// replaced as a whole or appended to, never rewritten in place: below the recovery point it may be
// the only copy of the index.
func (l *Log) saveIndex(t *env.Task, file string, entries []byte, at int64) error {
	if at == 0 {
		return diskio.WriteAndRename(t, l.path(file), entries, env.Sync)
	}
	id := t.Out().NewFile()
	return diskio.RunFileOps(t, file, id, []env.Disk{
		{Kind: env.Open, File: id, Path: l.path(file), Flags: env.Create},
		{Kind: env.Truncate, File: id, Off: at},
		{Kind: env.Write, File: id, Off: at, Data: entries},
		{Kind: env.Sync, File: id},
	})
}

// saveState writes the producer snapshot and the leader epochs.
func (l *Log) saveState(t *env.Task, c checkpointState) error {
	sync := env.Sync
	if mutant.On("B3") { // KAFKA-9892: closed without a sync
		sync = env.Nop
	}
	if err := diskio.WriteAndRename(t, l.path(fileName(c.end, snapshotSuffix)), c.producers, sync); err != nil {
		return err
	}
	if n := len(l.snapshots); n == 0 || l.snapshots[n-1] != c.end {
		l.snapshots = append(l.snapshots, c.end)
	}
	if err := diskio.WriteAndRename(t, l.path(epochs.File), c.epochs, env.Sync); err != nil {
		return err
	}
	if done := t.Do(env.Disk{Kind: env.SyncDir, Path: l.opts.Dir}); done.Err != nil {
		return fmt.Errorf("sync %s: %w", l.opts.Dir, done.Err)
	}
	return nil
}

// removeOldSnapshots removes all producer snapshots except the latest two.
func (l *Log) removeOldSnapshots(t *env.Task) error {
	for len(l.snapshots) > 2 {
		file := fileName(l.snapshots[0], snapshotSuffix)
		l.snapshots = l.snapshots[1:]
		if done := t.Do(env.Disk{Kind: env.Remove, Path: l.path(file)}); done.Err != nil {
			return fmt.Errorf("remove %s: %w", file, done.Err)
		}
	}
	return nil
}

// checkpointAfterRoll starts a checkpoint once the sealed segment is durable.
func (l *Log) checkpointAfterRoll(now env.Time, out *env.Outbox) {
	s := l.active()
	if s == nil || s == l.checkpointedActive || len(l.segments) < 2 || l.durable < s.base || l.isBusy() || l.StateIncomplete() || l.stopErr != nil {
		return
	}
	l.checkpointedActive = s
	l.opts.Tasks.Start(now, out, l.Checkpoint, nil)
}
