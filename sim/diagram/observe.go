package diagram

import (
	"slices"

	"odradek/checker"
	"odradek/checker/report"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/replicas"
	"odradek/sim/world"
)

// node is the last known state of a node.
type node struct {
	id       int32
	isDown   bool
	since    int64 // when its last process ended
	replicas []*replica
}

// replica is the last known state of a replica on a node.
type replica struct {
	state  report.ReplicaState // without its time
	shard  any                 // the shard that has the replica
	seenIn uint64              // the step in which the shard last reported the replica
}

// epoch identifies a state of a partition's metadata.
type epoch struct {
	topic     env.UUID
	partition int32
}

// Stepped records the state that a machine has changed in its last step.
func (r *Recorder) Stepped(n *world.Node, m env.Machine) error {
	x := r.node(n)
	if x.isDown {
		x.isDown = false
		r.run.Downtimes = append(r.run.Downtimes, report.Downtime{Node: x.id, From: x.since, To: r.now()})
	}
	switch m := m.(type) {
	case interface{ Image() *meta.Image }:
		r.recordImage(m.Image())
	case interface {
		Inspect(*replicas.State, func())
	}:
		var s replicas.State
		m.Inspect(&s, func() { r.recordReplica(x, m, &s) })
		r.closeReplicas(x, func(p *replica) bool { return p.shard == m && p.seenIn != r.w.Steps() })
	}
	if r.Inspector == nil {
		return nil
	}
	return r.Inspector.Stepped(n, m)
}

// ProcessEnded records the end of a node's process, unless the end of the run is its cause.
func (r *Recorder) ProcessEnded(n *world.Node) {
	x := r.node(n)
	if r.w.Recorder != nil && !x.isDown {
		x.isDown, x.since = true, r.now()
		r.closeReplicas(x, func(*replica) bool { return true })
	}
	if r.Inspector != nil {
		r.Inspector.ProcessEnded(n)
	}
}

func (r *Recorder) node(n *world.Node) *node {
	for len(r.nodes) <= n.Index() {
		r.nodes = append(r.nodes, &node{id: report.NodeID(len(r.nodes))})
	}
	return r.nodes[n.Index()]
}

// recordReplica records the state of a replica if it has changed.
func (r *Recorder) recordReplica(x *node, shard any, s *replicas.State) {
	if !s.Loaded {
		return
	}
	state := report.ReplicaState{
		TP: checker.TP{Topic: s.TopicName, Partition: s.Index}, Node: x.id, Role: report.Follower,
		Epoch: s.State.LeaderEpoch, Start: s.Start, HighWatermark: s.HighWatermark, End: s.End, Synced: s.End,
	}
	if s.Log != nil { // a closed log is synced
		state.Synced = s.Log.Durable()
	}
	if s.Leads {
		state.Role = report.Leader
	}
	i := slices.IndexFunc(x.replicas, func(p *replica) bool { return p.shard == shard && p.state.TP == state.TP })
	if i < 0 {
		i = len(x.replicas)
		x.replicas = append(x.replicas, &replica{shard: shard})
	}
	p := x.replicas[i]
	p.seenIn = r.w.Steps()
	if p.state != state {
		p.state = state
		state.At = r.now()
		r.run.Replicas = append(r.run.Replicas, state)
	}
}

// closeReplicas records the end of some replicas of a node, and forgets them.
func (r *Recorder) closeReplicas(x *node, isClosed func(*replica) bool) {
	for _, p := range x.replicas {
		if isClosed(p) {
			p.state.At, p.state.Role = r.now(), report.Closed
			r.run.Replicas = append(r.run.Replicas, p.state)
		}
	}
	x.replicas = slices.DeleteFunc(x.replicas, isClosed)
}

// recordImage records elections and changes of the ISR when a node has replayed new metadata.
func (r *Recorder) recordImage(im *meta.Image) {
	if im.Version() <= r.version {
		return
	}
	r.version = im.Version()
	for t := range im.Topics() {
		for i := range t.Partitions {
			p := &t.Partitions[i]
			tp, current := checker.TP{Topic: t.Name, Partition: p.Index}, epoch{t.ID, p.PartitionEpoch}
			if r.epochs[tp] == current {
				continue
			}
			r.epochs[tp] = current
			r.run.Partitions = append(r.run.Partitions, report.PartitionState{
				At: r.now(), TP: tp, Leader: p.Leader, Epoch: p.LeaderEpoch,
				ISR: slices.Clone(p.ISR), ELR: slices.Clone(p.ELR),
			})
		}
	}
}

// The remaining methods of world.Inspector call the wrapped Inspector, if there is one.

// CheckHealed calls the wrapped Inspector.
func (r *Recorder) CheckHealed() error {
	if r.Inspector == nil {
		return nil
	}
	return r.Inspector.CheckHealed()
}

// MetadataVersion calls the wrapped Inspector. Without one it returns 0, as a run without a
// recorder does, so that recording does not change the run.
func (r *Recorder) MetadataVersion() int64 {
	if r.Inspector == nil {
		return 0
	}
	return r.Inspector.MetadataVersion()
}

// Coverage calls the wrapped Inspector.
func (r *Recorder) Coverage() map[string]int {
	if r.Inspector == nil {
		return nil
	}
	return r.Inspector.Coverage()
}
