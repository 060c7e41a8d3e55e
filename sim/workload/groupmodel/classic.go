package groupmodel

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/sim/workload"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
)

// pollClassic sends a heartbeat of the classic protocol, or lets the member join. Joining needs a script of its own,
// because it waits for the other members.
func (c *modelClient) pollClassic(g *modelGroup, m *modelMember) {
	if m.isJoining {
		return
	}
	if !m.mustJoin {
		req := &kmsg.HeartbeatRequest{Group: g.name, MemberID: m.id, InstanceID: m.instance, Generation: m.epoch}
		req.Version = c.RandomVersion(req, 0)
		c.callClassic(c.link.script, g, m, req)
	}
	if m.mustJoin {
		m.mustJoin, m.isJoining, m.owned = false, true, nil
		c.StartScript(func(s *client.Script) {
			c.joinClassic(s, g, m)
			m.isJoining = false
		})
	}
}

// callClassic returns the response to a member's request, or nil if it has an error.
func (c *modelClient) callClassic(s *client.Script, g *modelGroup, m *modelMember, req kmsg.Request) kmsg.Response {
	resp := c.callAs(s, g, m, req)
	if resp == nil {
		return nil
	}
	switch code := kafka.FirstErrorCode(resp); code {
	case 0:
		return resp
	case kerr.MemberIDRequired.Code:
		c.setID(g, m, resp.(*kmsg.JoinGroupResponse).MemberID)
	case kerr.RebalanceInProgress.Code, kerr.IllegalGeneration.Code:
	default:
		g.failMember(m, req, code)
	}
	m.mustJoin = true
	return nil
}

// subscription returns the member's metadata for one of its protocols.
func (m *modelMember) subscription(protocol string) []byte {
	metadata := kmsg.ConsumerMemberMetadata{Topics: m.topics, UserData: make([]byte, m.padding)}
	metadata.UserData = append(metadata.UserData, m.client.Name+protocol...)
	if m.rack != nil {
		metadata.Version, metadata.Generation, metadata.Rack = 3, -1, m.rack
	}
	return metadata.AppendTo(nil)
}

func (c *modelClient) joinRequest(g *modelGroup, m *modelMember) *kmsg.JoinGroupRequest {
	timeout := int32(workload.ModelTimeout.Milliseconds())
	req := &kmsg.JoinGroupRequest{
		Group: g.name, MemberID: m.id, InstanceID: m.instance, ProtocolType: g.protocolType,
		SessionTimeoutMillis: timeout, RebalanceTimeoutMillis: timeout,
	}
	req.Version = c.RandomVersion(req, 0)
	if m.instance != nil {
		req.Version = c.RandomVersion(req, 5)
	}
	for _, name := range m.protocols {
		req.Protocols = append(req.Protocols, kmsg.JoinGroupRequestProtocol{Name: name, Metadata: m.subscription(name)})
	}
	return req
}

// joinClassic sends JoinGroup and SyncGroup, and takes the assignment.
func (c *modelClient) joinClassic(s *client.Script, g *modelGroup, m *modelMember) {
	joined, _ := c.callClassic(s, g, m, c.joinRequest(g, m)).(*kmsg.JoinGroupResponse)
	if joined == nil {
		return
	}
	c.setID(g, m, joined.MemberID)
	req := &kmsg.SyncGroupRequest{
		Group: g.name, MemberID: m.id, InstanceID: m.instance, Generation: joined.Generation,
		ProtocolType: &g.protocolType, Protocol: joined.Protocol,
	}
	req.Version = c.RandomVersion(req, 0)
	if kafka.IsAssignor(joined) {
		req.GroupAssignment = c.assignAsLeader(g, joined)
	}
	synced, _ := c.callClassic(s, g, m, req).(*kmsg.SyncGroupResponse)
	if synced != nil {
		g.assign(m, joined.Generation, g.parseAssignment(c.topics, synced.MemberAssignment))
	}
}

// parseAssignment returns the partitions of an assignment in the format of the classic protocol.
func (g *modelGroup) parseAssignment(topics *modelTopics, encoded []byte) (all []kafka.Partition) {
	var assignment kmsg.ConsumerMemberAssignment
	if err := assignment.ReadFrom(encoded); err != nil {
		g.fail("an assignment is invalid: %v", err)
	}
	for _, t := range assignment.Topics {
		p := kafka.Partition{Topic: t.Topic}
		if at := topics.named(t.Topic); at >= 0 {
			p.TopicID = topics.existing[at].id
		}
		for _, p.Index = range t.Partitions {
			all = append(all, p)
		}
	}
	return all
}

// assignAsLeader checks the members and the protocol that the leader gets, and gives each partition to a subscriber.
func (c *modelClient) assignAsLeader(
	g *modelGroup, joined *kmsg.JoinGroupResponse,
) []kmsg.SyncGroupRequestGroupAssignment {
	rows, votes := make([]kmsg.SyncGroupRequestGroupAssignment, len(g.members)), 0
	for i, m := range g.members {
		at := slices.IndexFunc(joined.Members, func(row kmsg.JoinGroupResponseMember) bool {
			return slices.Equal(row.ProtocolMetadata, m.subscription(*joined.Protocol))
		})
		if at < 0 || len(joined.Members) != len(g.members) {
			g.failUnlessReloaded("it has %d members, but the leader got %.100v", len(g.members), joined.Members)
			return nil
		}
		rows[i].MemberID = joined.Members[at].MemberID
		if m.protocols[0] == *joined.Protocol {
			votes++
		}
	}
	if 2*votes < len(g.members) {
		g.failUnlessReloaded("only %d of its %d members prefer %s", votes, len(g.members), *joined.Protocol)
	}
	partitions := make([][]kafka.Partition, len(g.members))
	for _, p := range c.topics.partitions() {
		order := c.World.Rand.Perm(len(g.members))
		if at := slices.IndexFunc(order, func(i int) bool { return g.members[i].isSubscribedTo(p.Topic) }); at >= 0 {
			partitions[order[at]] = append(partitions[order[at]], p)
		}
	}
	for i := range rows {
		var assignment kmsg.ConsumerMemberAssignment
		for _, row := range byTopic(partitions[i]) {
			assignment.Topics = append(assignment.Topics,
				kmsg.ConsumerMemberAssignmentTopic{Topic: row[0].Topic, Partitions: indexesOf(row)})
		}
		rows[i].MemberAssignment = assignment.AppendTo(nil)
	}
	return rows
}
