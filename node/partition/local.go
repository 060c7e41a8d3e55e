package partition

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/storage"
	"odradek/node/storage/loss"
)

// localReplica is what Leader and Follower both work on: the metadata, the log, and its high watermark.
//
// Invariant: log.Start() <= highWatermark <= log.AckLimit(), except while the log is being truncated.
type localReplica struct {
	nodeID        int32 // of this broker
	owner         Owner
	observer      Observer
	state         State
	log           *storage.Log
	highWatermark int64
	failure       error      // why the log has stopped, or the replica was closed; nil: neither
	loss          loss.State // while it is pending the replica may neither lead nor follow
	truncating    bool       // the log is being truncated; that may outlast the leader epoch
	needsRestore  bool       // see Partition.NeedsRestore
	needsNewEpoch bool       // see Partition.EndLeaderEpoch
	fetchedEpoch  int32      // last leader epoch in which this process may have fetched; -1: none
}

// setHighWatermark sets the high watermark of the replica and of its log.
func (r *localReplica) setHighWatermark(offset int64) {
	r.observer.SetsHighWatermark(offset)
	r.highWatermark = offset
	r.log.SetHighWatermark(offset)
}

// lastStable implements Partition.LastStable.
func (r *localReplica) lastStable() int64 {
	return r.log.LastStable(r.highWatermark)
}

// leads implements Partition.Leads.
func (r *localReplica) leads() bool {
	isComplete := !r.needsRestore && (r.log == nil || !r.log.StateIncomplete())
	return r.state.Leader == r.nodeID && !r.loss.IsPending() && !r.needsNewEpoch && isComplete
}

// follows implements Partition.Follows.
func (r *localReplica) follows() bool {
	return r.state.Leader >= 0 && r.state.Leader != r.nodeID && slices.Contains(r.state.Replicas, r.nodeID) &&
		!r.loss.IsPending() && r.failure == nil && r.log != nil && !r.truncating
}

// checkEpoch implements Partition.CheckEpoch.
func (r *localReplica) checkEpoch(epoch int32) error {
	switch {
	case epoch == -1 || epoch == r.state.LeaderEpoch:
		return nil
	case epoch < r.state.LeaderEpoch:
		return kerr.FencedLeaderEpoch
	}
	return kerr.UnknownLeaderEpoch
}

// mayBeJoining reports whether the controller may still add the replica to the ISR because of an earlier fetch. A new
// leader epoch makes all such requests invalid, and a registration those about earlier processes.
func (r *localReplica) mayBeJoining() bool {
	return r.state.AwaitsRegistration || r.fetchedEpoch >= r.state.LeaderEpoch
}

// releaseLoss lets a replica that lost records follow, once it is in neither ISR nor ELR and cannot get there by a
// fetch from before the loss. The report of the loss brings that about: it always begins a new leader epoch.
func (r *localReplica) releaseLoss() {
	s := &r.state
	if r.loss.IsPending() && s.Leader != r.nodeID && !s.IsElectable(r.nodeID) && !r.mayBeJoining() {
		r.observer.ReleasesLoss()
		r.loss.Release()
	}
}
