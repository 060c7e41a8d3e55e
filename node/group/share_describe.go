package group

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/group/assign"
)

// describeShareGroups answers ShareGroupDescribe v1.
func (c *Coordinator) describeShareGroups(from requester, req *kmsg.ShareGroupDescribeRequest) {
	resp := req.ResponseKind().(*kmsg.ShareGroupDescribeResponse)
	for _, id := range req.GroupIDs {
		row := c.shares.describe(id)
		if req.IncludeAuthorizedOperations && row.ErrorCode == 0 {
			row.AuthorizedOperations = allGroupOperations
		}
		resp.Groups = append(resp.Groups, row)
	}
	c.out.reply(from.token, resp)
}

func (s *shareGroups) describe(id string) kmsg.ShareGroupDescribeResponseGroup {
	row := kmsg.NewShareGroupDescribeResponseGroup()
	row.GroupID = id
	if id == "" {
		row.ErrorCode = kerr.InvalidGroupID.Code
		return row
	}
	g, err := s.find(id, false)
	if err != nil {
		row.ErrorCode, row.ErrorMessage = err.fields()
		return row
	}
	row.GroupState, row.Assignor = g.stateName(), assign.SimpleName
	row.GroupEpoch, row.AssignmentEpoch = g.metadata.epoch, g.target.epoch
	for _, m := range g.sortedMembers() {
		member := kmsg.ShareGroupDescribeResponseGroupMember{
			MemberID: m.id, RackID: m.metadata.rackID, MemberEpoch: m.current.epoch,
			ClientID: m.metadata.client.ClientID, ClientHost: m.metadata.client.Host,
			SubscribedTopicNames: m.metadata.topics,
		}
		for _, t := range s.c.topics.describeAssignment(m.current.assigned.assignment()).TopicPartitions {
			member.Assignment.TopicPartitions = append(member.Assignment.TopicPartitions,
				kmsg.ShareGroupDescribeResponseGroupMemberAssignmentTopicPartition(t))
		}
		row.Members = append(row.Members, member)
	}
	return row
}

// describeOffsets begins the response to DescribeShareGroupOffsets v0 and v1. It lists the requested partitions,
// or all that are initialized. The broker adds their start offsets and lags, which other nodes have.
func (s *shareGroups) describeOffsets(from requester, req *kmsg.DescribeShareGroupOffsetsRequest) {
	resp := req.ResponseKind().(*kmsg.DescribeShareGroupOffsetsResponse)
	for _, g := range req.Groups {
		row := kmsg.DescribeShareGroupOffsetsResponseGroup{GroupID: g.GroupID}
		if g.Topics == nil {
			row.Topics = s.c.SharePartitions(g.GroupID)
		}
		for _, t := range g.Topics {
			id, _ := s.c.topics.ID(t.Topic)
			row.Topics = append(row.Topics, shareOffsetsRow(topicKey{t.Topic, id}, t.Partitions))
		}
		resp.Groups = append(resp.Groups, row)
	}
	s.c.out.reply(from.token, resp)
}

// SharePartitions returns the initialized partitions of a share group, without start offsets and lags.
func (c *Coordinator) SharePartitions(group string) (rows []kmsg.DescribeShareGroupOffsetsResponseGroupTopic) {
	g, ok := c.groups[group].(*shareGroup)
	if !ok {
		return nil
	}
	for _, t := range g.topics.sorted() {
		if len(t.initialized) > 0 && c.topics.Partitions(t.id) > 0 {
			rows = append(rows, shareOffsetsRow(t.topicKey, t.initialized))
		}
	}
	return rows
}

func shareOffsetsRow(topic topicKey, partitions []int32) kmsg.DescribeShareGroupOffsetsResponseGroupTopic {
	row := kmsg.DescribeShareGroupOffsetsResponseGroupTopic{Topic: topic.name, TopicID: topic.id}
	for _, p := range partitions {
		row.Partitions = append(
			row.Partitions,
			kmsg.DescribeShareGroupOffsetsResponseGroupTopicPartition{
				Partition:   p,
				StartOffset: noStartOffset,
				Lag:         -1,
			},
		)
	}
	return row
}
