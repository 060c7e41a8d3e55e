package acls

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/sim/workload"
	"odradek/sim/workload/kafka"
)

func (p *accessProbe) shareGroupHeartbeat() kmsg.Request {
	req := &kmsg.ShareGroupHeartbeatRequest{MemberID: kafka.MissingMember, MemberEpoch: kafka.MissingID}
	req.GroupID = p.requireOne(opRead, groupType)
	for range p.World.Rand.IntN(4) {
		req.SubscribedTopicNames = append(req.SubscribedTopicNames, p.requireOne(opDescribe, topicType))
	}
	return req
}

func (p *accessProbe) shareGroupDescribe() kmsg.Request {
	p.isFiltered, p.mayHideGroups = true, p.client.principal != workload.SuperUser
	groups := p.requireEach(opDescribe, groupType, p.readableNames(groupType))
	return &kmsg.ShareGroupDescribeRequest{GroupIDs: groups, IncludeAuthorizedOperations: true}
}

// describeShareGroupOffsets requests some topics, or all. After an error of the coordinator a group has no topics.
func (p *accessProbe) describeShareGroupOffsets() kmsg.Request {
	p.isFiltered = true
	var topics []kmsg.DescribeShareGroupOffsetsRequestGroupTopic
	if p.World.Rand.IntN(2) == 0 {
		for _, name := range p.requireEach(opDescribe, topicType, p.readableNames(topicType)) {
			topics = append(
				topics,
				kmsg.DescribeShareGroupOffsetsRequestGroupTopic{Topic: name, Partitions: []int32{0}},
			)
		}
		p.required = nil
	}
	req := &kmsg.DescribeShareGroupOffsetsRequest{}
	for _, group := range p.requireEach(opDescribe, groupType, p.readableNames(groupType)) {
		req.Groups = append(req.Groups, kmsg.DescribeShareGroupOffsetsRequestGroup{GroupID: group, Topics: topics})
	}
	return req
}

// alterShareGroupOffsets names partitions that do not exist.
func (p *accessProbe) alterShareGroupOffsets() kmsg.Request {
	req := &kmsg.AlterShareGroupOffsetsRequest{GroupID: p.requireOne(opRead, groupType)}
	partitions := []kmsg.AlterShareGroupOffsetsRequestTopicPartition{{Partition: kafka.MissingID}}
	for _, name := range p.requireEach(opRead, topicType, probedNames) {
		req.Topics = append(req.Topics, kmsg.AlterShareGroupOffsetsRequestTopic{Topic: name, Partitions: partitions})
	}
	p.required = nil
	return req
}

// deleteShareGroupOffsets names topics that do not exist.
func (p *accessProbe) deleteShareGroupOffsets() kmsg.Request {
	req := &kmsg.DeleteShareGroupOffsetsRequest{GroupID: p.requireOne(opDelete, groupType)}
	for _, name := range p.requireEach(opRead, topicType, missingNames) {
		req.Topics = append(req.Topics, kmsg.DeleteShareGroupOffsetsRequestTopic{Topic: name})
	}
	p.required = nil
	return req
}
