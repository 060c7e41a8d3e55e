package group

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// describeConsumerGroups answers ConsumerGroupDescribe v0 and v1, in the order of the
// request.
func (c *Coordinator) describeConsumerGroups(from requester, req *kmsg.ConsumerGroupDescribeRequest) {
	resp := req.ResponseKind().(*kmsg.ConsumerGroupDescribeResponse)
	for _, id := range req.Groups {
		row := c.describeConsumerGroup(id)
		if req.IncludeAuthorizedOperations && row.ErrorCode == 0 {
			row.AuthorizedOperations = allGroupOperations
		}
		resp.Groups = append(resp.Groups, row)
	}
	c.out.reply(from.token, resp)
}

// describeConsumerGroup returns the description of one consumer group.
func (c *Coordinator) describeConsumerGroup(id string) kmsg.ConsumerGroupDescribeResponseGroup {
	row := kmsg.NewConsumerGroupDescribeResponseGroup()
	row.Group = id
	g, ok := c.groups[id].(*consumerGroup)
	switch {
	case c.config.ClassicOnly:
		row.ErrorCode = kerr.UnsupportedVersion.Code
		return row
	case id == "":
		row.ErrorCode = kerr.InvalidGroupID.Code
		return row
	case !ok:
		row.ErrorCode, row.ErrorMessage = kerr.GroupIDNotFound.Code, new("consumer group "+id+" does not exist")
		return row
	}
	row.State, row.Epoch, row.AssignmentEpoch = g.stateName(), g.metadata.epoch, g.target.epoch
	row.AssignorName = g.assignorName()
	for _, m := range g.sortedMembers() {
		row.Members = append(row.Members, g.describeMember(m))
	}
	return row
}

// describeMember returns the description of a member. Its assignment includes partitions
// that it still has to revoke.
func (g *consumerGroup) describeMember(m *consumerMember) kmsg.ConsumerGroupDescribeResponseGroupMember {
	row := kmsg.NewConsumerGroupDescribeResponseGroupMember()
	row.MemberID = m.id
	row.InstanceID = m.metadata.instanceID
	row.RackID = m.metadata.rackID
	row.MemberEpoch = m.current.epoch
	row.ClientID, row.ClientHost = m.metadata.client.ClientID, m.metadata.client.Host
	row.SubscribedTopics, row.SubscribedTopicRegex = m.metadata.topics, &m.metadata.regex
	row.Assignment = g.c.topics.describeAssignment(m.current.assigned.union(m.current.revoking).assignment())
	row.TargetAssignment = g.c.topics.describeAssignment(g.targetAssignments[m.id])
	row.MemberType = 1
	if m.metadata.classic != nil {
		row.MemberType = 0
	}
	return row
}
