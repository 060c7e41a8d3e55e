package invariant

import (
	"fmt"
	"maps"
	"slices"

	"odradek/node/replicas"
	"odradek/sim/exemption"
	"odradek/sim/world"
)

// replicaShard is a machine that has replicas.
type replicaShard interface {
	Inspect(*replicas.State, func())
	InspectChanged(*replicas.State, func()) bool
}

// replicaView is the part of a replica's state that is checked.
type replicaView struct {
	partitionKey
	name                                                       string // of the topic
	loaded, isLeader, truncating, closed, proposing, expanding bool
	isIncomplete                                               bool
	replayedEpoch, partitionEpoch, leaderEpoch                 int32
	highWatermark, lastStable, start, end                      int64
	synced                                                     int64 // see storage.Log.Synced
	aborted                                                    int   // transactions
	cutsBelowWatermark                                         int
}

// viewOf returns the checked part of a replica's state.
func viewOf(r *replicas.State) replicaView {
	v := replicaView{
		partitionKey: partitionKey{r.Topic, r.Index}, name: r.TopicName, loaded: r.Loaded, isLeader: r.Leads,
		truncating: r.Truncating, closed: r.LogClosed,
		proposing: r.Proposing, expanding: r.Proposing && r.Joining >= 0,
		replayedEpoch: r.ReplayedEpoch, partitionEpoch: r.State.PartitionEpoch, leaderEpoch: r.State.LeaderEpoch,
		isIncomplete:  r.IsIncomplete,
		highWatermark: r.HighWatermark, lastStable: r.LastStable, start: r.Start, end: r.End,
		cutsBelowWatermark: r.CommittedTruncations,
	}
	if r.Log != nil {
		v.synced = r.Log.Synced()
	}
	if r.Log != nil && !r.Truncating { // a truncation derives them again, and they are checked after it
		v.aborted = r.Log.Reader().AbortedCount()
	}
	return v
}

// shardView holds the last known state of a shard's replicas.
type shardView struct {
	checker *Checker
	node    *world.Node
	process *processView
	shard   replicaShard
	steps   uint64
	views   map[partitionKey]*seenReplica
	err     error
	buffer  replicas.State
	check   func() // the method checkBuffer, stored to avoid an allocation per step

	coordinators []*coordinatorSteps // that have not ended
}

// seenReplica is the state of a replica after a step of its shard.
type seenReplica struct {
	replicaView
	step uint64
}

// shardView returns the last known state of a shard.
func (x *Checker) shardView(n *world.Node, m replicaShard) *shardView {
	s := x.processView(n)
	for _, l := range s.shards {
		if l.shard == m {
			return l
		}
	}
	l := &shardView{checker: x, node: n, process: s, shard: m, views: map[partitionKey]*seenReplica{}}
	l.check = l.checkBuffer
	x.observeReplication(n, m)
	l.observeCoordinators()
	s.shards = append(s.shards, l)
	return l
}

// fullInspectionInterval is the number of steps after which all replicas of a shard are inspected, in case the node
// has failed to report a change.
const fullInspectionInterval = 256

// checkReplicas checks the replicas that have changed in the last step of the shard.
func (l *shardView) checkReplicas() error {
	l.steps++
	isComplete := l.shard.InspectChanged(&l.buffer, l.check)
	if isComplete && l.checker.VerifiesChanges {
		l.shard.Inspect(&l.buffer, l.checkUnchanged)
	}
	if !isComplete || l.steps%fullInspectionInterval == 0 {
		l.shard.Inspect(&l.buffer, l.check)
		maps.DeleteFunc(l.views, func(_ partitionKey, r *seenReplica) bool { return r.step != l.steps })
	}
	return l.err
}

// checkUnchanged checks that the replica in the buffer is as it was last seen.
func (l *shardView) checkUnchanged() {
	now := viewOf(&l.buffer)
	if was := l.views[now.partitionKey].replicaView; was != now && l.err == nil {
		l.err = fmt.Errorf("change-not-reported: node %d lacks a call of changeList.add: %+v is now %+v",
			id(l.node), was, now)
	}
}

// checkBuffer checks the replica in the buffer, if it has changed.
func (l *shardView) checkBuffer() {
	now := viewOf(&l.buffer)
	seen := l.views[now.partitionKey]
	if seen == nil {
		seen = &seenReplica{}
		l.views[now.partitionKey] = seen
	}
	seen.step = l.steps
	was := &seen.replicaView
	if *was == now || l.err != nil {
		return
	}
	old := *was
	old.synced, old.aborted = now.synced, now.aborted
	l.err = l.checker.transactions.advance(&l.buffer)
	if old != now && l.err == nil { // more than the log has changed
		l.err = l.checker.checkReplica(l.node, l.process, now)
	}
	if l.err == nil {
		l.err = l.checkLog(*was, now)
	}
	*was = now
}

// checkReplica checks one replica after a step of its shard.
func (x *Checker) checkReplica(n *world.Node, s *processView, r replicaView) error {
	if !r.loaded {
		return nil
	}
	p := x.partition(r.partitionKey, r.name)
	if r.replayedEpoch >= 0 && r.replayedEpoch != r.partitionEpoch {
		return p.violation("replica-behind-metadata",
			"node %d has replayed partition epoch %d, but its replica uses %d",
			id(n), r.replayedEpoch, r.partitionEpoch)
	}
	if was, known := s.ends[p.partitionKey]; known && r.end > was {
		if err := p.checkFailedSyncs(n, r); err != nil {
			return err
		}
	}
	x.count(Truncations, r.end < s.ends[p.partitionKey])
	s.ends[p.partitionKey] = r.end
	x.count(IdleLogs, r.closed && r.end > r.start)
	if r.closed && !p.mayLoseCommitted && r.end > r.start && !x.w.Exempts(exemption.DamagedReplica, n.WasDamaged()) {
		if end := x.durableEnd(n, p); end != r.end {
			return p.violation("changed-at-rest",
				"node %d has closed its log and takes it to end at %d, but it ends at %d", id(n), r.end, end)
		}
	}
	if r.cutsBelowWatermark > 0 && !p.mayLoseCommitted && !p.hadUncleanElection() {
		return p.violation("cut-below-high-watermark", "node %d has truncated committed records; its log ends at %d",
			id(n), r.end)
	}
	if !r.truncating && (r.highWatermark < r.start || r.highWatermark > r.end) {
		return p.violation("high-watermark-outside-log", "node %d has high watermark %d, but its log is [%d, %d]",
			id(n), r.highWatermark, r.start, r.end)
	}
	if r.isLeader {
		if err := p.checkLeader(n, s, r); err != nil {
			return err
		}
	}
	switch {
	case p.remote.isTiered:
		if err := x.checkLocalStart(n, p, r.start); err != nil {
			return err
		}
	case !x.w.NothingDeleted || p.isPruned() || p.mayLoseCommitted || p.remote.wasTiered:
		p.start = max(p.start, r.start)
	case r.start > 0 && (r.isLeader || (p.current != nil && slices.Contains(p.current.ISR, id(n)))):
		return p.violation("log-start-moved",
			"the log of node %d, which is in sync, begins at %d, but no records were deleted", id(n), r.start)
	}
	p.readOriginal(n, r.highWatermark)
	if r.highWatermark > p.highestWatermark && !p.isSuperseded(r) {
		p.highestWatermark = r.highWatermark
		if err := x.checkCommitted(p); err != nil {
			return err
		}
	}
	return x.checkLastStable(n, p, r)
}

// checkLeader checks that only one process leads in a leader epoch, and that its high watermark
// does not decrease. A node that has restarted needs a new leader epoch, too: the end of its log
// may have been lost, and it would give the same offsets to other records.
func (p *partitionState) checkLeader(n *world.Node, s *processView, r replicaView) error {
	epoch, self := r.leaderEpoch, processID{id(n), n.Incarnation()}
	if leader, known := p.leaders[epoch]; known && leader != self {
		return p.violation("two-leaders", "node %d (process %d) and node %d (process %d) both lead in leader epoch %d",
			leader.node, leader.incarnation, self.node, self.incarnation, epoch)
	}
	p.leaders[epoch] = self
	if state := p.states[r.partitionEpoch]; state != nil && (state.Leader != id(n) || state.LeaderEpoch != epoch) {
		return p.violation("leads-without-role", "node %d leads in epoch %d: %s", id(n), epoch, formatState(state))
	}
	was, known := s.watermarks[p.partitionKey]
	s.watermarks[p.partitionKey] = leaderWatermark{epoch, r.highWatermark}
	if known && was.epoch == epoch && r.highWatermark < was.offset {
		return p.violation("high-watermark-fell", "from %d to %d on node %d, in leader epoch %d",
			was.offset, r.highWatermark, id(n), epoch)
	}
	return nil
}
