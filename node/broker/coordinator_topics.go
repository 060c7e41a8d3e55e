package broker

import (
	"unicode/utf16"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/meta"
)

// coordinatorTopics finds the partitions of coordinator keys, and has their topics created when they are first needed.
// The leader of a partition is the coordinator of the keys that are stored in it.
type coordinatorTopics struct {
	image            *meta.Image
	voters           int // number of configured voters: the cluster has at least so many nodes
	sendToController controllerSender

	settings map[string]topicSettings // by topic
	creating map[string]bool          // topics that are being created
}

func newCoordinatorTopics(image *meta.Image, voters int, send controllerSender) *coordinatorTopics {
	return &coordinatorTopics{
		image: image, voters: voters, sendToController: send,
		settings: map[string]topicSettings{}, creating: map[string]bool{},
	}
}

// topicSettings say how the topic of a kind of coordinator is created.
type topicSettings struct {
	partitions  int64
	factor      int64 // replication factor
	isFactorSet bool  // factor is not the default of its property
	configs     [][2]string
}

// partition returns the partition of a topic that a key belongs to. It returns false if the topic does not exist yet.
func (ts *coordinatorTopics) partition(topic, key string) (meta.PartitionKey, bool) {
	t := ts.image.Topic(topic)
	if t == nil {
		return meta.PartitionKey{}, false
	}
	return meta.PartitionKey{Topic: t.ID, Index: partitionForKey(key, int32(len(t.Partitions)))}, true
}

// partitionOrCreate is partition, and sends a request to create the topic if that is missing.
func (ts *coordinatorTopics) partitionOrCreate(topic, key string) (meta.PartitionKey, bool) {
	p, ok := ts.partition(topic, key)
	if !ok && !ts.creating[topic] {
		ts.creating[topic] = true
		ts.sendToController(ts.newRequest(topic), func(kmsg.Response) { delete(ts.creating, topic) })
	}
	return p, ok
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

// newRequest returns the request for topics that the broker creates by itself, with default settings or those of
// coordinators.
func (ts *coordinatorTopics) newRequest(names ...string) *kmsg.CreateTopicsRequest {
	req := kmsg.NewPtrCreateTopicsRequest()
	req.Version = 7
	for _, name := range names {
		t := kmsg.CreateTopicsRequestTopic{Topic: name, NumPartitions: -1, ReplicationFactor: -1}
		if settings, ok := ts.settings[name]; ok {
			t.NumPartitions, t.ReplicationFactor = int32(settings.partitions), ts.replicationFactor(settings)
			for _, kv := range settings.configs {
				t.Configs = append(t.Configs, kmsg.CreateTopicsRequestTopicConfig{Name: kv[0], Value: &kv[1]})
			}
		}
		req.Topics = append(req.Topics, t)
	}
	return req
}

// replicationFactor returns the factor of a new topic. If it is not set, a cluster with fewer brokers than the default
// gets one replica on each. In Kafka groups and transactions would not work there.
func (ts *coordinatorTopics) replicationFactor(settings topicSettings) int16 {
	if settings.isFactorSet {
		return int16(settings.factor)
	}
	brokers := 0
	for range ts.image.Brokers() {
		brokers++
	}
	return int16(min(settings.factor, int64(max(brokers, ts.voters, 1))))
}
