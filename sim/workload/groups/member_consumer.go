package groups

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/workload/logs"
	"odradek/sim/world"
)

// consumerHeartbeat sends a ConsumerGroupHeartbeat (KIP-848). It lists the owned partitions,
// which tells the coordinator what the member has given up.
func (m *member) consumerHeartbeat() {
	m.startAssignment()
	m.heartbeatSent = m.World.Now()
	req, began, tenure := m.heartbeatRequest(), m.World.Now(), m.tenure()
	resp, err := m.script.Call(m.Client, m.Node, req)
	got, _ := resp.(*kmsg.ConsumerGroupHeartbeatResponse)
	code := int16(0)
	if err == nil {
		code = got.ErrorCode
	}
	if req.MemberEpoch == 0 && client.MayHaveTakenEffect(code, err) {
		m.noteUnansweredJoin()
	}
	if err != nil || code != 0 {
		m.handleError(code, err)
		return
	}
	if m.mustRevoke(got) && ((m.Node >= 0 && m.Nodes[m.Node].Trigger(world.RevokeTrigger)) || m.isSlow()) {
		m.lastAccepted = 0
		m.keepPartitions()
		return
	}
	m.lastAccepted, m.acceptedIn = began, tenure
	m.handleAssignment(got)
}

// handleAssignment takes the assignment of a heartbeat response. No assignment means that
// nothing has changed.
func (m *member) handleAssignment(got *kmsg.ConsumerGroupHeartbeatResponse) {
	all := m.assignedPartitions(got)
	if given := m.takeAssignment(got.MemberEpoch, all); len(given) > 0 {
		m.heartbeatSent = 0 // tell the coordinator at once what the member has given up
	}
}

// assignedPartitions returns the partitions that a heartbeat response assigns to the member.
func (m *member) assignedPartitions(got *kmsg.ConsumerGroupHeartbeatResponse) (all []kafka.Partition) {
	if got.Assignment == nil {
		for _, x := range m.owned {
			all = append(all, x.Partition)
		}
		return all
	}
	for _, t := range got.Assignment.Topics {
		all = append(all,
			m.group.partitionsOf(t.Partitions, func(x kafka.Partition) bool { return x.TopicID == t.TopicID })...)
	}
	return all
}

// mustRevoke reports whether a heartbeat response requests the member to give up partitions.
func (m *member) mustRevoke(got *kmsg.ConsumerGroupHeartbeatResponse) bool {
	all := m.assignedPartitions(got)
	return slices.ContainsFunc(m.owned, func(x *logs.Cursor) bool { return !slices.Contains(all, x.Partition) })
}

// heartbeatRequest returns a ConsumerGroupHeartbeat with the owned partitions.
func (m *member) heartbeatRequest() *kmsg.ConsumerGroupHeartbeatRequest {
	req := kmsg.NewPtrConsumerGroupHeartbeatRequest()
	req.Version = 1
	req.Group = m.group.name
	req.MemberID = m.Membership.MemberID
	req.MemberEpoch = m.Membership.Generation
	req.InstanceID = m.instanceID()
	req.RebalanceTimeoutMillis = int32(consumerRebalanceTimeout.Milliseconds())
	req.SubscribedTopicNames = m.TopicNames
	req.Topics = []kmsg.ConsumerGroupHeartbeatRequestTopic{}
	for _, x := range m.owned {
		i := slices.IndexFunc(req.Topics, func(t kmsg.ConsumerGroupHeartbeatRequestTopic) bool {
			return t.TopicID == x.Partition.TopicID
		})
		if i < 0 {
			t := kmsg.NewConsumerGroupHeartbeatRequestTopic()
			t.TopicID, i = x.Partition.TopicID, len(req.Topics)
			req.Topics = append(req.Topics, t)
		}
		req.Topics[i].Partitions = append(req.Topics[i].Partitions, x.Index)
	}
	return req
}

// leaveConsumerGroup leaves a group with the KIP-848 protocol (member epoch -1).
func (m *member) leaveConsumerGroup() {
	req := kmsg.NewPtrConsumerGroupHeartbeatRequest()
	req.Version = 1
	req.Group = m.group.name
	req.MemberID = m.Membership.MemberID
	req.MemberEpoch = -1
	req.InstanceID = m.instanceID()
	m.sendLeave(req)
}
