package replicas

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/machine"
	"odradek/node/meta"
	"odradek/node/metrics"
	"odradek/node/partition"
	"odradek/node/wire"
)

// traffic counts the appends and reads of one topic, or of all. As in Kafka, appends of coordinators count, and a
// request counts once for each of its partitions.
type traffic struct {
	produces, failedProduces, messagesIn, bytesIn         int64
	fetches, failedFetches, bytesOut, replicationBytesOut int64
	consumerFetches                                       int64
}

// countAppend counts an append of a number of bytes, or its failure. r may be nil. Unknown partitions do not count.
func (s *Set) countAppend(r *Replica, bytes int, a partition.AppendInfo, err error) {
	code, records := ErrorCode(err), a.LastOffset-a.BaseOffset+1
	if code == kerr.UnknownTopicOrPartition.Code {
		return
	}
	s.traffic.countAppend(code, records, bytes)
	if r != nil {
		r.topic.traffic.countAppend(code, records, bytes)
	}
}

// countAppend counts a duplicate like the original. Errors that Kafka expects, such as NOT_LEADER_OR_FOLLOWER, are
// no failures.
func (t *traffic) countAppend(code int16, records int64, bytes int) {
	t.produces++
	switch {
	case code == 0:
		t.messagesIn += records
		t.bytesIn += int64(bytes)
	case !isExpected(code):
		t.failedProduces++
	}
}

// CountRead counts the result for one partition of a Fetch request, which may belong to another shard.
func (s *Set) CountRead(key meta.PartitionKey, reader *Reader, res *ReadResult) {
	s.traffic.countRead(reader, res)
	if t := s.topics[key.Topic]; t != nil {
		t.traffic.countRead(reader, res)
	}
	if res.Slice.Size > 0 && reader.IsFollower() && s.shard.isAdding(key, reader.ReplicaID) {
		s.shard.reassignedBytes.out += int64(res.Slice.Size)
	}
}

// isAdding reports whether a reassignment adds a broker to the replicas of a partition.
func (s *shard) isAdding(key meta.PartitionKey, broker int32) bool {
	p := s.image.Partition(key)
	return p != nil && slices.Contains(p.Adding, broker)
}

// AppendTraffic appends the rows of wire.AppendTraffic for the topics that clients have used.
func (s *Set) AppendTraffic(dst []byte) []byte {
	for t := range s.shard.image.ScanTopics() {
		x := s.topics[t.ID]
		if x == nil || x.traffic.produces+x.traffic.consumerFetches == 0 {
			continue
		}
		c := &x.traffic
		sums := wire.Traffic{Requests: c.produces + c.consumerFetches, BytesIn: c.bytesIn, BytesOut: c.bytesOut}
		dst = wire.AppendTraffic(dst, wire.TrafficKey{Kind: wire.TopicTraffic, Name: t.Name}, sums)
	}
	return dst
}

func (t *traffic) countRead(reader *Reader, res *ReadResult) {
	t.fetches++
	t.consumerFetches += metrics.One(reader.IsConsumer())
	switch {
	case res.Code == kerr.UnknownServerError.Code || res.Code == kerr.KafkaStorageError.Code:
		t.failedFetches++
	case reader.IsConsumer():
		t.bytesOut += int64(res.Slice.Size)
	default:
		t.replicationBytesOut += int64(res.Slice.Size)
	}
}

// addTraffic adds the traffic of all topics together, and of the first ones by name. Each shard has a part of a
// topic's counts, so all must select the same topics.
func (s *Set) addTraffic(out *machine.Scrape) {
	s.traffic.addMetrics(out, "")
	out.Add(metrics.ReplicationBytesOut, s.traffic.replicationBytesOut)
	out.Add(metrics.ReassignmentBytesIn, s.shard.reassignedBytes.in)
	out.Add(metrics.ReassignmentBytesOut, s.shard.reassignedBytes.out)
	left := out.Limit
	for t := range s.shard.image.ScanTopics() {
		left--
		if left < 0 {
			return
		}
		if x := s.topics[t.ID]; x != nil && x.traffic != (traffic{}) {
			x.traffic.addMetrics(out, t.Name)
		}
		out.Visited(1)
	}
}

func (t *traffic) addMetrics(out *machine.Scrape, topic string) {
	out.Add(metrics.Produces, t.produces, topic)
	out.Add(metrics.FailedProduces, t.failedProduces, topic)
	out.Add(metrics.MessagesIn, t.messagesIn, topic)
	out.Add(metrics.BytesIn, t.bytesIn, topic)
	out.Add(metrics.Fetches, t.fetches, topic)
	out.Add(metrics.FailedFetches, t.failedFetches, topic)
	out.Add(metrics.BytesOut, t.bytesOut, topic)
}
