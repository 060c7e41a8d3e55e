package management

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/meta"
	"odradek/node/wire"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

// probeRoles sends a request for the leader of a partition, or for a coordinator, to a broker that has a replica but
// does not lead it, or has none. It must be refused unless the leader changes meanwhile.
func (m *management) probeRoles(s *client.Session) {
	im := m.CommittedImage()
	if im == nil {
		return
	}
	topic := world.OneOf(m.World.Rand, slices.Concat(m.TopicNames, kafka.CoordinatorTopics(im))...)
	if own := m.randomTopic(); len(own.want) > 0 && m.OneIn(2) {
		topic = own.name
	}
	req, partition, want := m.requestForRole(im.Topic(topic))
	key := meta.PartitionKey{Topic: im.Topic(topic).ID, Index: partition}
	before := *im.Partition(key)
	if before.Leader == int32(s.Conn.Node.Index()+1) {
		return
	}
	s.CatchUp()
	resp := s.Call(req)
	im = m.CommittedImage()
	isUnchanged := im != nil && im.Partition(key).LeaderEpoch == before.LeaderEpoch
	if isUnchanged && !slices.Contains(want, wire.ErrorCode(resp)) {
		m.ReportError("wrong-role: node %d does not lead %s-%d, and responds to %s v%d with %s",
			s.Conn.Node.Index(), topic, partition, wire.KeyName(req.Key()), req.GetVersion(), kafka.AsJSON(resp))
	}
	if !m.OneIn(4) {
		m.probeRoles(s)
	}
}

// requestForRole returns a request that is harmless if a leader gets it, the partition that it needs, and the errors of
// other nodes.
func (m *management) requestForRole(t *meta.Topic) (req kmsg.Request, partition int32, refusals []int16) {
	key := string(rune('a' + m.World.Rand.IntN(26))) // the hash of one letter is its code
	partition = int32(key[0]) % int32(len(t.Partitions))
	refusals = []int16{kerr.NotCoordinator.Code}
	switch t.Name {
	case meta.OffsetsTopic:
		req = world.OneOf[kmsg.Request](m.World.Rand,
			&kmsg.OffsetFetchRequest{Version: 7, Group: key},
			&kmsg.HeartbeatRequest{Version: 4, Group: key, MemberID: kafka.MissingMember},
			&kmsg.DescribeGroupsRequest{Version: 5, Groups: []string{key}},
			&kmsg.DeleteGroupsRequest{Version: 2, Groups: []string{key}})
	case meta.TransactionsTopic:
		req = world.OneOf[kmsg.Request](m.World.Rand,
			&kmsg.EndTxnRequest{Version: 3, TransactionalID: key},
			&kmsg.DescribeTransactionsRequest{TransactionalIDs: []string{key}})
	case meta.ShareStateTopic:
		req, partition = m.requestForShareCoordinator(key, len(t.Partitions))
	default:
		req = m.requestForLeader(t, partition)
		refusals = []int16{kerr.NotLeaderForPartition.Code, kerr.KafkaStorageError.Code}
	}
	return req, partition, refusals
}

// requestForShareCoordinator returns a request for the state of a group, and the partition that has it.
func (m *management) requestForShareCoordinator(group string, partitions int) (kmsg.Request, int32) {
	id, hash := m.Partitions[0].TopicID, int32(0)
	for _, c := range wire.ShareStateKey(group, id, 0) { // as Java's String.hashCode
		hash = 31*hash + c
	}
	topics := []kmsg.ReadShareGroupStateSummaryRequestTopic{
		{TopicID: id, Partitions: []kmsg.ReadShareGroupStateSummaryRequestTopicPartition{{}}},
	}
	req := &kmsg.ReadShareGroupStateSummaryRequest{GroupID: group, Topics: topics}
	return req, max(hash, -hash, 0) % int32(partitions)
}

// requestForLeader returns a request that only the leader of a partition serves. From version 11 on followers
// serve fetches, too (KIP-392).
func (m *management) requestForLeader(t *meta.Topic, partition int32) kmsg.Request {
	at := kafka.Partition{Topic: t.Name, TopicID: t.ID, Index: partition}
	deletion := kafka.DeleteRecordsRequest(at, 0, kafka.ProbeTimeout)
	deletion.Version = 2
	fetch := kafka.WaitingFetch(at, 0)
	fetch.Version, fetch.MaxWaitMillis = int16(6+m.World.Rand.IntN(5)), 0
	all := []kmsg.Request{
		fetch, kafka.ListOffsetsRequest(at, -1, world.OneOf[int64](m.World.Rand, -1, -2, 0)), deletion,
		&kmsg.OffsetForLeaderEpochRequest{Version: 4, ReplicaID: -1, Topics: []kmsg.OffsetForLeaderEpochRequestTopic{{
			Topic: t.Name, Partitions: []kmsg.OffsetForLeaderEpochRequestTopicPartition{
				{Partition: partition, CurrentLeaderEpoch: -1},
			},
		}}},
	}
	if !slices.Contains(m.TopicNames, t.Name) && !m.MayLoseOwnTopics() {
		produce := m.RecordFor(t.ID, partition)
		produce.Acks = world.OneOf[int16](m.World.Rand, 1, -1)
		all = append(all, produce, produce)
	}
	return world.OneOf(m.World.Rand, all...)
}
