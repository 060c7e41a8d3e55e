package acls

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/sim/workload"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

func (p *accessProbe) findCoordinator() kmsg.Request {
	req := &kmsg.FindCoordinatorRequest{}
	p.keyType = groupType
	if p.version > 0 && p.World.Rand.IntN(2) == 0 {
		req.CoordinatorType, p.keyType = 1, txnType
	}
	if p.version < 4 {
		req.CoordinatorKey = p.requireOne(opDescribe, p.keyType)
		return req
	}
	req.CoordinatorKeys = p.requireEach(opDescribe, p.keyType, probedNames)
	return req
}

// joinGroup has an invalid session timeout.
func (p *accessProbe) joinGroup() kmsg.Request {
	group := p.requireOne(opRead, groupType)
	return &kmsg.JoinGroupRequest{Group: group, MemberID: kafka.MissingMember, SessionTimeoutMillis: -1}
}

func (p *accessProbe) syncGroup() kmsg.Request {
	return &kmsg.SyncGroupRequest{Group: p.requireOne(opRead, groupType), MemberID: kafka.MissingMember}
}

func (p *accessProbe) heartbeat() kmsg.Request {
	return &kmsg.HeartbeatRequest{Group: p.requireOne(opRead, groupType), MemberID: kafka.MissingMember}
}

func (p *accessProbe) leaveGroup() kmsg.Request {
	members := []kmsg.LeaveGroupRequestMember{{MemberID: kafka.MissingMember}}
	return &kmsg.LeaveGroupRequest{
		Group:    p.requireOne(opRead, groupType),
		MemberID: kafka.MissingMember,
		Members:  members,
	}
}

func (p *accessProbe) consumerGroupHeartbeat() kmsg.Request {
	req := kmsg.NewPtrConsumerGroupHeartbeatRequest()
	req.Group, req.MemberID, req.MemberEpoch = p.requireOne(opRead, groupType), kafka.MissingMember, kafka.MissingID
	for range p.World.Rand.IntN(4) {
		req.SubscribedTopicNames = append(req.SubscribedTopicNames, p.requireOne(opDescribe, topicType))
	}
	return req
}

func (p *accessProbe) listGroups() kmsg.Request {
	p.isFiltered = !p.allows(opDescribe, clusterResource)
	return &kmsg.ListGroupsRequest{}
}

func (p *accessProbe) describeGroups() kmsg.Request {
	groups := p.requireEach(opDescribe, groupType, p.readableNames(groupType))
	return &kmsg.DescribeGroupsRequest{Groups: groups, IncludeAuthorizedOperations: true}
}

func (p *accessProbe) consumerGroupDescribe() kmsg.Request {
	p.isFiltered, p.mayHideGroups = true, p.client.principal != workload.SuperUser
	groups := p.requireEach(opDescribe, groupType, p.readableNames(groupType))
	return &kmsg.ConsumerGroupDescribeRequest{Groups: groups, IncludeAuthorizedOperations: true}
}

func (p *accessProbe) deleteGroups() kmsg.Request {
	return &kmsg.DeleteGroupsRequest{Groups: p.requireEach(opDelete, groupType, probedNames)}
}

func (p *accessProbe) offsetCommit() kmsg.Request {
	req := &kmsg.OffsetCommitRequest{MemberID: kafka.MissingMember, Generation: kafka.MissingID}
	req.Group = p.requireOne(opRead, groupType)
	for _, name := range p.requireEach(opRead, topicType, p.topicsByID(10)) {
		req.Topics = append(req.Topics, kmsg.OffsetCommitRequestTopic{
			Topic: name, TopicID: p.topicIDs[name], Partitions: []kmsg.OffsetCommitRequestTopicPartition{{}},
		})
	}
	return req
}

// offsetFetch requests the offsets of some topics, or all. After an error of the coordinator a group has no topics.
func (p *accessProbe) offsetFetch() kmsg.Request {
	p.isFiltered = true
	var topics []string
	if p.version < 2 || p.World.Rand.IntN(2) == 0 {
		candidates := probedTopics
		if p.version < 10 {
			candidates = p.readableNames(topicType)
		}
		topics, p.required = p.requireEach(opDescribe, topicType, candidates), nil
	}
	req := &kmsg.OffsetFetchRequest{}
	if p.version < 8 {
		req.Group = world.OneOf(p.World.Rand, p.readableNames(groupType)...)
		p.require(opDescribe, aclResource{groupType, req.Group})
		req.Topics = kafka.MapEach(topics, func(name string) kmsg.OffsetFetchRequestTopic {
			return kmsg.OffsetFetchRequestTopic{Topic: name, Partitions: []int32{0}}
		})
		return req
	}
	named := kafka.MapEach(topics, func(name string) kmsg.OffsetFetchRequestGroupTopic {
		return kmsg.OffsetFetchRequestGroupTopic{Topic: name, TopicID: p.topicIDs[name], Partitions: []int32{0}}
	})
	for _, group := range p.requireEach(opDescribe, groupType, p.readableNames(groupType)) {
		req.Groups = append(req.Groups, kmsg.OffsetFetchRequestGroup{Group: group, MemberEpoch: -1, Topics: named})
	}
	return req
}

// offsetDelete names topics in which no group has offsets. The response has them only if the group exists.
func (p *accessProbe) offsetDelete() kmsg.Request {
	groups := append(p.usedNames(groupType), probedNames[0])
	req := &kmsg.OffsetDeleteRequest{Group: world.OneOf(p.World.Rand, groups...)}
	p.require(opDelete, aclResource{groupType, req.Group})
	partitions := []kmsg.OffsetDeleteRequestTopicPartition{{}}
	for _, name := range p.requireEach(opRead, topicType, missingNames) {
		req.Topics = append(req.Topics, kmsg.OffsetDeleteRequestTopic{Topic: name, Partitions: partitions})
	}
	p.required = nil
	return req
}

// initProducerID has an invalid timeout for transactions. Kafka first tries a topic named "hardcode" to find out
// whether an idempotent producer may write to any.
func (p *accessProbe) initProducerID() kmsg.Request {
	req := &kmsg.InitProducerIDRequest{TransactionTimeoutMillis: -1, ProducerID: -1, ProducerEpoch: -1}
	switch {
	case p.World.Rand.IntN(3) == 0:
		req.TransactionalID = new(p.requireOne(opWrite, txnType))
	case !p.allows(opWrite, aclResource{topicType, "hardcode"}) && !mayWriteAnyTopic(p.acls, p.client):
		p.require(opIdempotentWrite, clusterResource)
	}
	return req
}

// addPartitionsToTxn is for brokers from version 4 on.
func (p *accessProbe) addPartitionsToTxn() kmsg.Request {
	if p.version >= 4 {
		p.require(opClusterAction, clusterResource)
		topics := []kmsg.AddPartitionsToTxnRequestTransactionTopic{{Topic: probedNames[0], Partitions: []int32{0}}}
		return &kmsg.AddPartitionsToTxnRequest{Transactions: []kmsg.AddPartitionsToTxnRequestTransaction{
			{TransactionalID: probedNames[0], VerifyOnly: p.World.Rand.IntN(2) == 0, Topics: topics},
		}}
	}
	req := &kmsg.AddPartitionsToTxnRequest{TransactionalID: p.requireOne(opWrite, txnType)}
	for _, name := range p.requireEach(opWrite, topicType, probedNames) {
		req.Topics = append(req.Topics, kmsg.AddPartitionsToTxnRequestTopic{Topic: name, Partitions: []int32{0}})
	}
	p.checkMore = func(resp kmsg.Response) {
		isRefused := slices.ContainsFunc(p.required, func(r aclResource) bool { return p.denials[r] != 0 })
		for _, t := range resp.(*kmsg.AddPartitionsToTxnResponse).Topics {
			code := t.Partitions[0].ErrorCode
			if isRefused && asDenial(code) == 0 && code != kerr.OperationNotAttempted.Code {
				p.fault("%s was attempted although another topic is denied", t.Topic)
			}
		}
	}
	return req
}

func (p *accessProbe) addOffsetsToTxn() kmsg.Request {
	id := p.requireOne(opWrite, txnType)
	return &kmsg.AddOffsetsToTxnRequest{TransactionalID: id, Group: p.requireOne(opRead, groupType)}
}

func (p *accessProbe) txnOffsetCommit() kmsg.Request {
	req := &kmsg.TxnOffsetCommitRequest{MemberID: kafka.MissingMember, Generation: kafka.MissingID}
	req.TransactionalID = p.requireOne(opWrite, txnType)
	req.Group = p.requireOne(opRead, groupType)
	partitions := []kmsg.TxnOffsetCommitRequestTopicPartition{{Partition: kafka.MissingID}}
	for _, name := range p.requireEach(opRead, topicType, p.topicsByID(6)) {
		t := kmsg.TxnOffsetCommitRequestTopic{Topic: name, TopicID: p.topicIDs[name], Partitions: partitions}
		req.Topics = append(req.Topics, t)
	}
	return req
}

func (p *accessProbe) endTxn() kmsg.Request {
	return &kmsg.EndTxnRequest{TransactionalID: p.requireOne(opWrite, txnType), Commit: p.World.Rand.IntN(2) == 0}
}

func (p *accessProbe) writeTxnMarkers() kmsg.Request {
	if !p.allows(opAlter, clusterResource) {
		p.require(opClusterAction, clusterResource)
	}
	topics := []kmsg.WriteTxnMarkersRequestMarkerTopic{{Topic: missingNames[0], Partitions: []int32{0}}}
	return &kmsg.WriteTxnMarkersRequest{Markers: []kmsg.WriteTxnMarkersRequestMarker{{Topics: topics}}}
}

func (p *accessProbe) describeTransactions() kmsg.Request {
	p.isFiltered = true
	ids := p.requireEach(opDescribe, txnType, p.readableNames(txnType))
	return &kmsg.DescribeTransactionsRequest{TransactionalIDs: ids}
}

func (p *accessProbe) listTransactions() kmsg.Request {
	p.isFiltered = true
	return kmsg.NewPtrListTransactionsRequest()
}
