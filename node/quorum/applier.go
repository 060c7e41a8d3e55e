package quorum

import (
	"fmt"
	"slices"

	"odradek/node/env"
)

// applier tracks how much of the log the owner has, and writes snapshots of the owner's state.
type applier struct {
	owner Owner
	log   *metadataLog
	tasks *taskRunner

	index              uint64  // of the last entry that was passed to the owner
	highWatermark      int64   // offset after that entry
	voters             []Voter // as of that entry
	bytesSinceSnapshot int64   // size of the batches applied since the last snapshot
	snapshotting       bool    // a snapshot is being written
}

// resetToCheckpoint sets the applied position to the end of the checkpoint.
func (a *applier) resetToCheckpoint() {
	a.index, _ = a.log.entries.base()
	a.highWatermark, a.bytesSinceSnapshot = a.log.entries.startOffset(), 0
	if c := a.log.entries.snapshot; c != nil {
		a.voters = c.voters
	}
}

// loadSnapshot passes the checkpoint to the owner. The first one (0-0) has no state.
func (a *applier) loadSnapshot(now env.Time, out *env.Outbox) {
	if c := a.log.entries.snapshot; c != nil && c.offset > 0 {
		a.owner.LoadSnapshot(now, c.offset, c.epoch, c.records(), out)
	}
}

// advance moves the applied position past a committed entry. It returns the records that the caller
// must pass to Owner.Committed, unless the entry has a control batch.
func (a *applier) advance(e *entry) (records [][]byte, err error) {
	if err := a.log.history.add(e.batch, e.raft.GetIndex()); err != nil {
		return nil, err
	}
	a.index, a.highWatermark = e.raft.GetIndex(), e.batch.NextOffset()
	a.bytesSinceSnapshot += int64(len(e.batch))
	if e.voters != nil {
		a.voters = e.voters
	}
	if e.batch.IsControl() {
		return nil, nil
	}
	return recordValues(e.batch)
}

// reportControl tells the owner of an applied entry, if it has a control batch.
func (a *applier) reportControl(now env.Time, e *entry, out *env.Outbox) {
	if e.batch.IsControl() && a.tasks.failed == nil {
		a.owner.CommittedControl(now, e.batch.LastOffset(), e.batch.PartitionLeaderEpoch(), out)
	}
}

// coversVoters reports whether a snapshot contains all current voters.
func (a *applier) coversVoters(c *checkpoint) bool {
	return !slices.ContainsFunc(a.voters, func(v Voter) bool { return !containsVoter(c.voters, v) })
}

// takeSnapshot is writeSnapshot with the errors of Quorum.TakeSnapshot.
func (a *applier) takeSnapshot(now env.Time, out *env.Outbox, done func(env.Time, *env.Outbox)) error {
	switch {
	case a.tasks.failed != nil:
		return a.tasks.failed
	case a.snapshotting || a.log.entries.snapshot == nil:
		return fmt.Errorf("%w: a snapshot is being written", ErrBusy)
	}
	return a.writeSnapshot(now, out, done)
}

// writeSnapshot starts writing a snapshot, and calls done at its end. It does nothing if one is being
// written, or if nothing was applied since the last one.
func (a *applier) writeSnapshot(now env.Time, out *env.Outbox, done func(env.Time, *env.Outbox)) error {
	e := a.log.entries.at(a.index)
	if e == nil || a.snapshotting {
		return nil
	}
	c := &checkpoint{
		offset: a.highWatermark, epoch: e.batch.PartitionLeaderEpoch(), index: a.index, voters: a.voters,
		history: a.log.history.until(a.highWatermark, a.index), batchBytes: out.Knobs.SnapshotBatchBytes,
	}
	err := c.build(e.batch.MaxTimestamp(), a.owner.Snapshot())
	a.bytesSinceSnapshot = 0 // after an error, too: the owner would build the same snapshot again with each tick
	if err != nil {
		return err
	}
	a.snapshotting = true
	save := func(t *env.Task) error { return a.log.saveSnapshot(t, c) }
	a.tasks.start(now, out, save, func(now env.Time, out *env.Outbox) {
		a.snapshotting = false
		done(now, out)
	})
	return nil
}
