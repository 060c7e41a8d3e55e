package quorum

import (
	"errors"
	"fmt"
	"path"

	pb "go.etcd.io/raft/v3/raftpb"

	"odradek/node/env"
	"odradek/node/storage/diskio"
)

// BytesSinceSnapshot returns the size of the batches applied since the last snapshot. The owner
// compares it with metadata.log.max.record.bytes.between.snapshots (20 MiB).
func (q *Quorum) BytesSinceSnapshot() int64 { return q.bytesSinceSnapshot }

// TakeSnapshot writes the state that Owner.Snapshot returns as a checkpoint. Once it is durable,
// the log before it and older checkpoints are deleted. ErrBusy means that another snapshot is
// being written.
func (q *Quorum) TakeSnapshot(now env.Time, out *env.Outbox) error {
	switch {
	case q.failed != nil:
		return q.failed
	case q.snapshotting || q.entries.snapshot == nil:
		return fmt.Errorf("%w: a snapshot is being written", ErrBusy)
	}
	return q.writeSnapshot(now, out)
}

// writeSnapshot starts writing a snapshot, unless nothing was applied since the last one.
func (q *Quorum) writeSnapshot(now env.Time, out *env.Outbox) error {
	e := q.entries.at(q.applied)
	if e == nil || q.snapshotting {
		return nil // nothing was applied since the last snapshot
	}
	c := &checkpoint{offset: q.highWatermark, epoch: e.batch.PartitionLeaderEpoch(), index: q.applied, voters: q.voters}
	c.history, c.batchBytes = q.history.until(c.offset, c.index), out.Knobs.SnapshotBatchBytes
	if err := c.build(e.batch.MaxTimestamp(), q.options.Owner.Snapshot()); err != nil {
		q.bytesSinceSnapshot = 0 // otherwise the owner would build the same snapshot again with each tick
		return err
	}
	q.snapshotting, q.bytesSinceSnapshot = true, 0
	q.startTask(now, out, func(t *env.Task) error { return q.saveSnapshot(t, c) }, func(now env.Time, out *env.Outbox) {
		q.snapshotting = false
		q.processReady(now, out)
	})
	return nil
}

// saveSnapshot makes a snapshot of this voter's state durable and deletes the log before it.
func (q *Quorum) saveSnapshot(t *env.Task, c *checkpoint) error {
	err := diskio.ReplaceFile(t, path.Join(q.options.Dir, c.name()), c.file)
	if errors.Is(err, env.ErrNoSpace) {
		t.Out().Logf(env.Warn, "cannot write a metadata snapshot at offset %d, the log is kept instead: %v", c.offset, err)
		return nil
	}
	if err != nil {
		return err
	}
	if base, _ := q.entries.base(); c.index <= base {
		return nil // a newer one of the leader was installed in the meantime
	}
	q.entries.compact(c)
	err = awaitCallback(t, func(done func(env.Time, error, *env.Outbox)) { q.log.AdvanceStart(t.Now(), c.offset, t.Out(), done) })
	if err != nil {
		return fmt.Errorf("delete the metadata log before offset %d: %w", c.offset, err)
	}
	return q.removeOldCheckpoints(t)
}

// installSnapshot installs a snapshot sent by the leader.
func (q *Quorum) installSnapshot(t *env.Task, s *pb.Snapshot) error {
	c, err := checkpointOf(s)
	if err != nil {
		return err
	}
	return q.installCheckpoint(t, c)
}

// installCheckpoint makes a checkpoint durable and resets the log to its end. If the process ends
// in between, Open completes it.
func (q *Quorum) installCheckpoint(t *env.Task, c *checkpoint) error {
	if err := diskio.ReplaceFile(t, path.Join(q.options.Dir, c.name()), c.file); err != nil {
		return err
	}
	if err := q.resetLog(t, c.offset); err != nil {
		return err
	}
	q.entries.reset(c)
	if err := q.adoptCheckpoint(c); err != nil {
		return err
	}
	return q.removeOldCheckpoints(t)
}

// removeOldCheckpoints deletes all checkpoints except for the latest.
func (q *Quorum) removeOldCheckpoints(t *env.Task) error {
	names, err := listCheckpoints(t, q.options.Dir)
	if err != nil {
		return err
	}
	for _, name := range names[:max(len(names)-1, 0)] {
		if done := t.Do(env.Disk{Kind: env.Remove, Path: path.Join(q.options.Dir, name)}); done.Err != nil {
			return errors.Join(fmt.Errorf("remove %s", name), done.Err)
		}
	}
	return nil
}
