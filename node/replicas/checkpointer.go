package replicas

import (
	"cmp"
	"errors"

	"odradek/node/env"
	"odradek/node/storage"
)

// Bounds of the bytes past the recovery points, per shard: a restart has to read them again. A
// checkpoint of a log takes about six syncs. So if many logs are written to, each may have
// unsavedPerLog: opening a log takes longer than reading so much.
const (
	minUnsavedLimit = 64 << 20
	maxUnsavedLimit = 1 << 30
	unsavedPerLog   = 1 << 20
)

// Bounds of the segments past the recovery points. A log writes a checkpoint after each roll, but it can create
// segments faster than it saves them, and a restart needs more than a millisecond for each. The active logs of a shard
// share maxUnsavedSegments, and each may have at least unsavedSegmentsPerLog.
const (
	maxUnsavedSegments    = 256
	unsavedSegmentsPerLog = 4
)

// checkpointer bounds what a restart has to read again, by checkpoints of one log at a time. It also says when a log
// has so many new segments that its next records have to wait.
//
// Invariant: unsaved is the sum of Replica.unsaved.
type checkpointer struct {
	shard     *shard
	replicas  *replicaTable
	active    *activeReplicas
	unsaved   int64 // bytes past the recovery points of all logs, as last counted
	isRunning bool  // a checkpoint is being written
}

// limit returns how many bytes may be past the recovery points before logs are checkpointed.
func (c *checkpointer) limit() int64 {
	limit := max(minUnsavedLimit, int64(len(c.active.list))*unsavedPerLog)
	return min(limit, cmp.Or(c.shard.Out.Knobs.UnsavedBytes, maxUnsavedLimit))
}

// isBehind reports whether a log has too many segments past its recovery point. Producers and the fetcher then call
// catchUp before they append more.
func (c *checkpointer) isBehind(r *Replica) bool {
	if r.state != stateOpen || r.log.StateIncomplete() {
		return false
	}
	total := cmp.Or(c.shard.Out.Knobs.UnsavedSegments, maxUnsavedSegments)
	share := total / max(len(c.active.list), 1)
	return r.log.SegmentsToRecover() > max(share, min(total, unsavedSegmentsPerLog))
}

// catchUp waits for a checkpoint of a log that isBehind. Its only error is env.ErrCancelled: the log reports a failure
// of its disk itself, and a checkpoint that finds no space must not keep records waiting.
func (c *checkpointer) catchUp(t *env.Task, r *Replica) error {
	if !c.isBehind(r) {
		return nil
	}
	if err := r.log.AwaitCheckpoint(t); errors.Is(err, env.ErrCancelled) {
		return err
	}
	return nil
}

// count updates the number of bytes past the recovery point, for a replica and in total.
func (c *checkpointer) count(r *Replica) {
	now := int64(0)
	if r.state == stateOpen {
		now = r.log.BytesToRecover()
	}
	c.unsaved += now - r.unsaved
	r.unsaved = now
}

// mostUnsaved returns the replica with the most bytes past its recovery point, or nil if there is
// none that a checkpoint can save.
func (c *checkpointer) mostUnsaved() (most *Replica) {
	for r := range c.replicas.openLogs() {
		c.count(r)
		if r.unsaved > 0 && (most == nil || r.unsaved > most.unsaved) && !r.log.StateIncomplete() {
			most = r
		}
	}
	return most
}

// run writes checkpoints of the logs with the most bytes past their recovery points, until the limit holds again.
func (c *checkpointer) run() {
	for r := range c.active.openLogs() {
		c.count(r)
	}
	if c.unsaved <= c.limit() || c.isRunning || c.shard.stopping {
		return
	}
	most := c.mostUnsaved()
	if most == nil {
		return
	}
	c.isRunning = true
	c.shard.Start(most.log.Checkpoint, func(err error) { // after an error the next round repeats it
		c.isRunning = false
		switch {
		case err == nil:
			c.run()
		case !errors.Is(err, storage.ErrBusy):
			c.shard.Out.Logf(env.Warn, "%s: the checkpoint failed: %v. It is repeated", most.Path(), err)
		}
	})
}
