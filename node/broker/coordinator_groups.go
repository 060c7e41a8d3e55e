package broker

import (
	"math/rand/v2"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/coordinator"
	"odradek/node/env"
	"odradek/node/group"
	"odradek/node/machine"
	"odradek/node/meta"
	"odradek/node/replicas"
	"odradek/node/wire"
)

// groupService is the coordinatorService of groups.
type groupService struct {
	machine *machine.Machine
	image   *meta.Image
	rand    *rand.Rand
	lags    *lagLookups
	topics  *coordinatorTopics

	config group.Config // shared by the coordinators
}

func (g *groupService) prepare() {}

// serves reports false for an API of the consumer protocol (KIP-848) while that is turned off.
func (g *groupService) serves(api *wire.API) bool {
	return !api.ConsumerProtocol || (g.image.FeatureLevel("group.version") >= 1 && !g.config.ClassicOnly)
}

func (g *groupService) accessOf(req kmsg.Request) coordinator.Access {
	switch req := req.(type) {
	case *kmsg.ListGroupsRequest, *kmsg.DescribeGroupsRequest, *kmsg.ConsumerGroupDescribeRequest,
		*kmsg.ShareGroupDescribeRequest, *kmsg.DescribeShareGroupOffsetsRequest:
		return coordinator.Reads
	case *kmsg.OffsetFetchRequest:
		return coordinator.ReadsLatest
	case *kmsg.HeartbeatRequest:
		return coordinator.MayWrite
	case *kmsg.ConsumerGroupHeartbeatRequest:
		if !changesMember(req) {
			return coordinator.MayWrite
		}
	case *kmsg.ShareGroupHeartbeatRequest:
		if req.MemberEpoch > 0 && req.SubscribedTopicNames == nil {
			return coordinator.MayWrite
		}
	}
	return coordinator.Writes
}

// changesMember reports whether a member joins, leaves, or sends its subscription or settings.
func changesMember(req *kmsg.ConsumerGroupHeartbeatRequest) bool {
	return req.MemberEpoch <= 0 || req.SubscribedTopicNames != nil || req.SubscribedTopicRegex != nil ||
		req.ServerAssignor != nil || req.RebalanceTimeoutMillis >= 0
}

func (g *groupService) newState(r *replicas.Replica, _ int32) coordinator.StateMachine {
	return &groupMachine{g, r, group.New(&g.config, groupTopics{g.image}, fork(g.rand))}
}

// groupMachine adapts the groups of a partition to coordinator.StateMachine.
type groupMachine struct {
	service *groupService
	replica *replicas.Replica
	groups  *group.Coordinator
}

func (m *groupMachine) Replay(r coordinator.Record, from coordinator.Origin) error {
	return m.groups.Replay(r, from)
}

func (m *groupMachine) ReplayMarker(marker coordinator.Marker) error {
	m.groups.ReplayMarker(marker)
	return nil
}

func (m *groupMachine) Growth(req kmsg.Request) coordinator.Growth { return m.groups.Growth(req) }

func (m *groupMachine) TakeResized(visit func(string, int64)) { m.groups.TakeResized(visit) }

func (m *groupMachine) NextTimer() (at time.Duration, any bool) { return m.groups.Next() }

func (m *groupMachine) Loaded(now env.Time, out *coordinator.Outcome) {
	m.step(out, func(o *group.Outcome) { m.groups.Loaded(now, o) })
}

func (m *groupMachine) Handle(now env.Time, req *coordinator.Request, out *coordinator.Outcome) {
	m.groups.SeesTopic = req.SeesTopic
	m.step(out, func(o *group.Outcome) { m.groups.Handle(now, req.Token, req.Caller, req.Body, o) })
}

func (m *groupMachine) HandleMessageResult(now env.Time, a *coordinator.MessageResult, out *coordinator.Outcome) {
	m.step(out, func(o *group.Outcome) { m.groups.HandleMessageResult(now, a, o) })
}

func (m *groupMachine) HandleTimer(now env.Time, out *coordinator.Outcome) {
	m.step(out, func(o *group.Outcome) { m.groups.Fire(now, o) })
}

// topicsChanged implements topicWatcher.
func (m *groupMachine) topicsChanged(now env.Time, out *coordinator.Outcome) {
	m.step(out, func(o *group.Outcome) { m.groups.TopicsChanged(now, o) })
}

// step runs one step of the groups and converts its outcome.
func (m *groupMachine) step(out *coordinator.Outcome, do func(*group.Outcome)) {
	m.service.config.MaxBatchBytes = maxBatchBytes(m.replica)
	var o group.Outcome
	do(&o)
	if o.HasBatch() {
		out.Batches = append(out.Batches, o.Batch)
	}
	out.Responses, out.Messages = o.Responses, o.Messages
	for _, line := range o.Logs {
		m.service.machine.Out.Emit(line)
	}
}
