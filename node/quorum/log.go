package quorum

import (
	"cmp"
	"errors"
	"fmt"
	"path"

	"odradek/node/env"
	"odradek/node/storage"
	"odradek/node/storage/diskio"
)

// metadataLog is the log of a replica: a checkpoint and the batches after it, on disk and in memory.
// It does not know which of them are committed.
//
// Invariant: outside of its tasks, entries has the batches that segments has after the checkpoint,
// unless mustReappend is set. Then segments lacks the last ones.
type metadataLog struct {
	dir          string
	config       storage.Config
	segments     *storage.Log // nil before open
	entries      entries
	history      *History
	candidate    *checkpoint // see bootstrap_adopted.go; nil: none, or there is a checkpoint
	mustReappend bool        // the disk was full: the end of the log has to be appended again

	tasks     *taskRunner
	onDurable func(env.Time, *env.Outbox) // called when more of the log is durable
}

// LogAdvanced is called by the storage.Log when more of it is durable.
func (l *metadataLog) LogAdvanced(now env.Time, out *env.Outbox) { l.onDurable(now, out) }

// LogFailed is called by the storage.Log when a write has failed. The contents of the disk are then
// unknown, so the replica stops. A full disk is an exception, see reappend.
func (l *metadataLog) LogFailed(now env.Time, err error, out *env.Outbox) {
	switch {
	case l.segments == nil: // open has not returned yet
	case errors.Is(err, env.ErrNoSpace) && l.segments.StopError() == nil:
		l.mustReappend = true
	default:
		l.tasks.fail(now, err, out)
	}
}

// append adds an entry at the end. It becomes durable after the next call of drained.
func (l *metadataLog) append(now env.Time, e *entry, out *env.Outbox) error {
	if err := l.segments.AppendFollower(now, e.batch, out); err != nil {
		return fmt.Errorf("append to the metadata log: %w", err)
	}
	l.entries.list = append(l.entries.list, e)
	return nil
}

// reappend writes the entries again that a full disk did not store. It is called at each tick.
func (l *metadataLog) reappend(now env.Time, out *env.Outbox) {
	if !l.mustReappend || l.tasks.failed != nil || l.segments.CheckAppendable() != nil {
		return
	}
	l.mustReappend = false
	for _, e := range l.entries.list {
		if e.batch.BaseOffset() < l.segments.End() {
			continue
		}
		if err := l.segments.AppendFollower(now, e.batch, out); err != nil {
			l.tasks.fail(now, err, out)
			return
		}
	}
}

// drained syncs what was appended.
func (l *metadataLog) drained(now env.Time, out *env.Outbox) {
	if l.tasks.failed == nil {
		l.segments.Drained(now, out)
	}
}

// close stops the replica, and saves and closes the log. It waits for all tasks, because a replica in another role may
// use the same files next.
func (l *metadataLog) close(t *env.Task) error {
	l.tasks.close()
	closeErr := l.segments.Close(t)
	return cmp.Or(l.tasks.await(t), closeErr)
}

// truncate removes the entry with this index, which begins at the offset to, and all later ones.
func (l *metadataLog) truncate(t *env.Task, index uint64, to int64) error {
	t.Out().Logf(env.Info, "metadata log: truncated from offset %d to %d, where it differs from the leader's log",
		l.segments.End(), to)
	err := awaitCallback(t, func(done func(env.Time, error, *env.Outbox)) {
		l.segments.Truncate(t.Now(), to, t.Out(), done)
	})
	if err != nil {
		return fmt.Errorf("truncate the metadata log to offset %d: %w", to, err)
	}
	l.entries.truncate(index)
	return nil
}

// reset deletes all segments and lets the log start at an offset.
func (l *metadataLog) reset(t *env.Task, at int64) error {
	err := awaitCallback(t, func(done func(env.Time, error, *env.Outbox)) {
		l.segments.TruncateFully(t.Now(), at, t.Out(), done)
	})
	if err != nil {
		return fmt.Errorf("reset the metadata log to offset %d: %w", at, err)
	}
	return nil
}

// saveSnapshot makes a snapshot of this node's state durable and deletes the log before it.
func (l *metadataLog) saveSnapshot(t *env.Task, c *checkpoint) error {
	err := c.write(t, l.dir)
	if errors.Is(err, env.ErrNoSpace) {
		t.Out().Logf(env.Warn, "cannot write a metadata snapshot at offset %d, the log is kept instead: %v",
			c.offset, err)
		return nil
	}
	if err != nil {
		return err
	}
	if base, _ := l.entries.base(); c.index <= base {
		return nil // a newer one of the leader was installed in the meantime
	}
	l.entries.compact(c)
	err = awaitCallback(t, func(done func(env.Time, error, *env.Outbox)) {
		l.segments.Retention().AdvanceStart(t.Now(), c.offset, t.Out(), done)
	})
	if err != nil {
		return fmt.Errorf("delete the metadata log before offset %d: %w", c.offset, err)
	}
	return l.removeOldCheckpoints(t)
}

// installCheckpoint makes a checkpoint durable and resets the log to its end. If the process ends
// in between, Open completes it.
func (l *metadataLog) installCheckpoint(t *env.Task, c *checkpoint) error {
	if err := c.write(t, l.dir); err != nil {
		return err
	}
	if err := l.reset(t, c.offset); err != nil {
		return err
	}
	l.entries.reset(c)
	l.candidate = nil
	if err := l.history.merge(&c.history); err != nil {
		return err
	}
	return l.removeOldCheckpoints(t)
}

// removeOldCheckpoints deletes all checkpoints except for the latest, and a candidate.
func (l *metadataLog) removeOldCheckpoints(t *env.Task) error {
	files, err := diskio.List(t, l.dir)
	if err != nil {
		return err
	}
	names := checkpointsIn(files)
	names = names[:max(len(names)-1, 0)]
	for _, f := range files {
		if path.Ext(f.Name) == candidateSuffix {
			names = append(names, f.Name)
		}
	}
	for _, name := range names {
		if done := t.Do(env.Disk{Kind: env.Remove, Path: path.Join(l.dir, name)}); done.Err != nil {
			return errors.Join(fmt.Errorf("remove %s", name), done.Err)
		}
	}
	return nil
}

// awaitCallback lets a task wait until a function has called done.
func awaitCallback(t *env.Task, begin func(done func(env.Time, error, *env.Outbox))) (err error) {
	ended := false
	begin(func(_ env.Time, e error, _ *env.Outbox) { ended, err = true, e })
	if err := t.Await(func() bool { return ended }); err != nil {
		return err
	}
	return err
}
