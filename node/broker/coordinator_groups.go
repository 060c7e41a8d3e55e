package broker

import (
	"time"

	"odradek/node/coordinator"
	"odradek/node/env"
	"odradek/node/group"
)

// groupMachine adapts the groups of a partition to coordinator.StateMachine.
type groupMachine struct{ *partitionCoordinator }

func (m groupMachine) Replay(r coordinator.Record, from coordinator.Origin) error {
	return m.groups.Replay(r, from)
}

func (m groupMachine) ReplayMarker(marker coordinator.Marker) error {
	m.groups.ReplayMarker(marker)
	return nil
}

func (m groupMachine) NextTimer() (at time.Duration, any bool) { return m.groups.Next() }

func (m groupMachine) Loaded(now env.Time, out *coordinator.Outcome) {
	for _, id := range m.groups.GroupsWithLostMembers() {
		m.shard.Out.Logf(env.Warn, "%s: group %.200q has lost its members: an earlier version stored them with a "+
			"member id or another string of more than 32767 bytes. The group keeps its offsets, and its members "+
			"join again", m.replica.Path(), id)
	}
	m.step(out, func(o *group.Outcome) { m.groups.Loaded(now, o) })
}

func (m groupMachine) Handle(now env.Time, req *coordinator.Request, out *coordinator.Outcome) {
	m.groups.SeesTopic = req.SeesTopic
	m.step(out, func(o *group.Outcome) { m.groups.Handle(now, req.Token, req.Caller, req.Body, o) })
}

// HandleMessageResult is never called: groups send no messages.
func (m groupMachine) HandleMessageResult(env.Time, *coordinator.MessageResult, *coordinator.Outcome) {
}

func (m groupMachine) HandleTimer(now env.Time, out *coordinator.Outcome) {
	m.step(out, func(o *group.Outcome) { m.groups.Fire(now, o) })
}

// topicsChanged tells the groups that topics or partitions were added or removed.
func (m groupMachine) topicsChanged(now env.Time, out *coordinator.Outcome) {
	m.step(out, func(o *group.Outcome) { m.groups.TopicsChanged(now, o) })
}

// step runs one step of the groups and converts its outcome.
func (m groupMachine) step(out *coordinator.Outcome, do func(*group.Outcome)) {
	m.shard.groupConfig.MaxBatchBytes = maxBatchBytes(m.replica)
	var o group.Outcome
	do(&o)
	if o.HasBatch() {
		out.Batches = append(out.Batches, o.Batch)
	}
	out.Responses = o.Responses
}
