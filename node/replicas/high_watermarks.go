package replicas

import (
	"cmp"
	"slices"
)

const highWatermarksPerRound = 100 // saved in one round, per shard

// highWatermarks saves the high watermarks that have changed, a few in each round. After a restart a leader then knows
// which records are committed without waiting for its followers. A replica may be idle while it waits for its turn.
//
// Invariant: a replica is in the queue if and only if it has jobSaveHighWatermark.
type highWatermarks struct {
	shard  *shard
	active *activeReplicas
	queue  []*Replica // those that have waited longest first
}

// add queues a replica if its high watermark has to be saved.
func (h *highWatermarks) add(r *Replica) {
	if !r.jobs.has(jobSaveHighWatermark) && hasUnsavedHighWatermark(r) {
		r.jobs.add(jobSaveHighWatermark)
		h.queue = append(h.queue, r)
	}
}

func hasUnsavedHighWatermark(r *Replica) bool {
	return r.state == stateOpen && len(r.partition.State().Replicas) > 1 && r.log.HighWatermarkUnsaved()
}

// dropRemoved frees the memory of the replicas that were removed.
func (h *highWatermarks) dropRemoved() {
	h.queue = slices.DeleteFunc(h.queue, func(r *Replica) bool {
		if r.state.isRemoved() {
			r.jobs.remove(jobSaveHighWatermark)
		}
		return r.state.isRemoved()
	})
}

// save runs one round.
func (h *highWatermarks) save() {
	for r := range h.active.openLogs() {
		h.add(r)
	}
	var due []*Replica
	for len(h.queue) > 0 && len(due) < cmp.Or(h.shard.Out.Knobs.SavedHighWatermarks, highWatermarksPerRound) {
		r := h.queue[0]
		h.queue[0] = nil
		h.queue = h.queue[1:]
		r.jobs.remove(jobSaveHighWatermark)
		if hasUnsavedHighWatermark(r) {
			due = append(due, r)
		}
	}
	for _, r := range due {
		// LogFailed handles errors. If the value is not saved, a later round tries again.
		h.shard.Start(r.log.SaveHighWatermark, func(error) { h.add(r) })
	}
}
