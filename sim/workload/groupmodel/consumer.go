package groupmodel

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/sim/workload"
	"odradek/sim/workload/kafka"
)

// heartbeat returns a ConsumerGroupHeartbeat. As those of real clients, it has only the fields that have changed.
func (m *modelMember) heartbeat(g *modelGroup) *kmsg.ConsumerGroupHeartbeatRequest {
	req := kmsg.NewPtrConsumerGroupHeartbeatRequest()
	req.Version, req.Group, req.MemberID, req.MemberEpoch, req.InstanceID = 1, g.name, m.id, m.epoch, m.instance
	if m.isOld {
		req.Version = 0
	}
	if m.mustSendAll {
		req.RackID, req.ServerAssignor = m.rack, m.assignor
		req.RebalanceTimeoutMillis = int32(workload.ModelTimeout.Milliseconds())
		req.SubscribedTopicNames, req.SubscribedTopicRegex = append([]string{}, m.topics...), new(m.patternText())
	}
	if m.mustSendAll || m.mustSendOwning {
		req.Topics = []kmsg.ConsumerGroupHeartbeatRequestTopic{}
		for _, row := range byTopic(m.owned) {
			req.Topics = append(req.Topics,
				kmsg.ConsumerGroupHeartbeatRequestTopic{TopicID: row[0].TopicID, Partitions: indexesOf(row)})
		}
	}
	return req
}

// leaveRequest returns the heartbeat with which the member leaves: for good with epoch -1, for a restart with -2.
func (m *modelMember) leaveRequest(g *modelGroup, epoch int32) *kmsg.ConsumerGroupHeartbeatRequest {
	req := m.heartbeat(g)
	req.MemberEpoch = epoch
	return req
}

// pollConsumer sends a heartbeat of KIP-848. Sometimes the member is late with a revocation, or loses the response
// and repeats the request in its old epoch.
func (c *modelClient) pollConsumer(g *modelGroup, m *modelMember) {
	if !c.OneIn(4) {
		m.owned = slices.Clone(m.assigned)
	}
	if m.id != "" && c.OneIn(10) {
		c.sendHeartbeat(g, m)
		m.mustSendAll = true
	}
	resp, partitions := c.sendHeartbeat(g, m)
	if resp == nil {
		return
	}
	if resp.Assignment == nil && m.mustSendAll {
		g.fail("%s has sent all fields, and got no assignment", m.client.Name)
	}
	hasChanged := !kafka.IsPermutation(m.assigned, partitions)
	g.assign(m, resp.MemberEpoch, partitions)
	m.mustSendAll, m.isRestarted = false, false
	m.mustSendOwning = hasChanged || len(m.owned) != len(m.assigned)
}

// sendHeartbeat returns the response, or nil, and the partitions that the coordinator has assigned.
func (c *modelClient) sendHeartbeat(
	g *modelGroup, m *modelMember,
) (resp *kmsg.ConsumerGroupHeartbeatResponse, partitions []kafka.Partition) {
	req := m.heartbeat(g)
	resp, _ = c.callAs(c.link.script, g, m, req).(*kmsg.ConsumerGroupHeartbeatResponse)
	switch {
	case resp == nil:
		return nil, nil
	case resp.ErrorCode != 0 || resp.MemberID == nil:
		g.failMember(m, req, resp.ErrorCode)
		return nil, nil
	case int64(resp.HeartbeatIntervalMillis) != workload.ModelHeartbeat.Milliseconds():
		g.fail("its heartbeat interval is %v, but %s got %d ms",
			workload.ModelHeartbeat, m.id, resp.HeartbeatIntervalMillis)
	}
	c.setID(g, m, *resp.MemberID)
	if resp.Assignment == nil {
		return resp, m.assigned
	}
	epochs := map[kafka.Partition]int32{}
	for _, t := range resp.Assignment.Topics {
		for _, index := range t.Partitions {
			p := kafka.Partition{Topic: c.topics.nameOf(t.TopicID), TopicID: t.TopicID, Index: index}
			partitions = append(partitions, p)
			if since, isKnown := m.assignedIn[p]; isKnown {
				epochs[p] = since
			} else if !m.isRestarted && !slices.Contains(m.assigned, p) {
				epochs[p] = resp.MemberEpoch
			}
		}
	}
	m.assignedIn = epochs
	return resp, partitions
}
