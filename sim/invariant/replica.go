package invariant

import (
	"slices"

	"odradek/node/replicas"
	"odradek/sim/exemption"
	"odradek/sim/world"
)

// replicaShard is a machine that has replicas.
type replicaShard interface {
	Inspect(*replicas.State, func())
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
		v.synced, v.aborted = r.Log.Synced(), r.Log.Reader().AbortedCount()
	}
	return v
}

// shardView holds the last known state of a shard's replicas, in the order in which Inspect
// reports them.
type shardView struct {
	checker  *Checker
	node     *world.Node
	process  *processView
	views    []replicaView
	next     int // index of the next replica that Inspect reports
	err      error
	buffer   replicas.State
	callback func() // the method checkNext, stored to avoid an allocation per step
}

// checkShard checks the replicas that have changed in the last step of a shard.
func (x *Checker) checkShard(n *world.Node, s *processView, m replicaShard) error {
	l := s.shards[m]
	if l == nil {
		l = &shardView{checker: x, node: n, process: s}
		l.callback = l.checkNext
		s.shards[m] = l
	}
	l.next = 0
	m.Inspect(&l.buffer, l.callback)
	l.views = l.views[:l.next]
	return l.err
}

// checkNext checks the replica that Inspect reports, if it has changed.
func (l *shardView) checkNext() {
	now := viewOf(&l.buffer)
	if l.next == len(l.views) {
		l.views = append(l.views, replicaView{})
	}
	if was := &l.views[l.next]; *was != now && l.err == nil {
		old := *was
		old.synced, old.aborted = now.synced, now.aborted
		if old != now { // more than the log has changed
			l.checker.reportSituation(l.node, *was, now)
			l.err = l.checker.checkReplica(l.node, l.process, now)
		}
		if l.err == nil {
			l.err = l.checkLog(*was, now)
		}
		*was = now
	}
	l.next++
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
	if r.closed && !p.mayLoseCommitted && r.end > r.start && !x.w.Excuses(exemption.DamagedReplica, n.WasDamaged()) {
		if end := x.durableEnd(n, p); end != r.end {
			return p.violation("changed-at-rest",
				"node %d has closed its log and takes it to end at %d, but it ends at %d", id(n), r.end, end)
		}
	}
	if r.cutsBelowWatermark > 0 && !p.mayLoseCommitted {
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
	if r.highWatermark > p.highestWatermark {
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
