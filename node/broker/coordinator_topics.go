package broker

import (
	"strconv"
	"unicode/utf16"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/meta"
)

// The leader of each partition of these topics is the coordinator of the groups, or of the transactional
// ids, that are stored in it.
const (
	offsetsTopic      = meta.OffsetsTopic
	transactionsTopic = meta.TransactionsTopic
)

// coordinatorPartition returns the partition of a topic that a group or transactional id belongs to. It
// returns false if the topic does not exist yet.
func (s *shard) coordinatorPartition(topic, id string) (meta.PartitionKey, bool) {
	t := s.image.Topic(topic)
	if t == nil {
		return meta.PartitionKey{}, false
	}
	return meta.PartitionKey{Topic: t.ID, Index: partitionForKey(id, int32(len(t.Partitions)))}, true
}

// partitionForKey returns Kafka's partition for a group or transactional id, out of n: Java's
// String.hashCode, made positive by Utils.abs, modulo n.
func partitionForKey(name string, n int32) int32 {
	h := int32(0)
	for _, r := range name {
		if utf16.RuneLen(r) == 2 {
			high, low := utf16.EncodeRune(r)
			h, r = 31*h+high, low
		}
		h = 31*h + r
	}
	if h == -1<<31 {
		h = 0
	}
	return max(h, -h) % n
}

// createCoordinatorTopic sends a request to create one of the topics.
func (s *shard) createCoordinatorTopic(topic string) {
	if s.creatingTopics[topic] {
		return
	}
	s.creatingTopics[topic] = true
	req := kmsg.NewPtrCreateTopicsRequest()
	req.Version = 7
	req.Topics = append(req.Topics, s.newTopic(topic))
	s.sendToController(req, func(kmsg.Response) { delete(s.creatingTopics, topic) })
}

// newTopic returns the request for a topic that the broker creates by itself, with default settings
// or those for coordinators.
func (s *shard) newTopic(name string) kmsg.CreateTopicsRequestTopic {
	t := kmsg.NewCreateTopicsRequestTopic()
	t.Topic, t.NumPartitions, t.ReplicationFactor = name, -1, -1
	switch name {
	case offsetsTopic:
		s.configureCoordinatorTopic(&t, config.OffsetsTopicNumPartitions, config.OffsetsTopicReplicationFactor,
			[][2]string{
				{"cleanup.policy", "compact"}, {"compression.type", "producer"},
				{"segment.bytes", s.configText(config.OffsetsTopicSegmentBytes)},
			})
	case transactionsTopic:
		s.configureCoordinatorTopic(&t, config.TransactionStateLogNumPartitions, config.TransactionStateLogReplicationFactor,
			[][2]string{
				{"cleanup.policy", "compact"}, {"compression.type", "uncompressed"},
				{"segment.bytes", s.configText(config.TransactionStateLogSegmentBytes)},
				{"min.insync.replicas", s.configText(config.TransactionStateLogMinISR)},
				{"unclean.leader.election.enable", "false"},
			})
	}
	return t
}

// configText returns the value of an integer property.
func (s *shard) configText(key config.IntKey) string {
	return strconv.FormatInt(s.config.Int(key), 10)
}

// configureCoordinatorTopic sets the size and the configs of a topic.
func (s *shard) configureCoordinatorTopic(
	t *kmsg.CreateTopicsRequestTopic, partitionsKey, factorKey config.IntKey, configs [][2]string,
) {
	t.NumPartitions, t.ReplicationFactor = int32(s.config.Int(partitionsKey)), s.coordinatorReplicationFactor(factorKey)
	for _, kv := range configs {
		c := kmsg.NewCreateTopicsRequestTopicConfig()
		c.Name, c.Value = kv[0], &kv[1]
		t.Configs = append(t.Configs, c)
	}
}

// coordinatorReplicationFactor returns the replication factor that a property has. If it is not set, a
// cluster with fewer brokers than the default gets one replica on each. In Kafka groups and transactions
// would not work there.
func (s *shard) coordinatorReplicationFactor(key config.IntKey) int16 {
	n := s.config.Int(key)
	if s.config.IsSet(key) {
		return int16(n)
	}
	size := int64(0)
	for range s.image.Brokers() {
		size++
	}
	return int16(min(n, max(size, int64(len(s.node.config.Voters)), 1)))
}
