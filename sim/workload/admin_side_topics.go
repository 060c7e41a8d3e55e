package workload

import (
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/record"
)

// The admin client is the only one that uses side topics. It creates and deletes them under a few
// names that are used again and again, and writes single records to them.

// sideTopicNames are the names of side topics.
var sideTopicNames = []string{"side-a", "side-b", "side-c"}

// sideWrites counts the records that were sent to partition 0 of a side topic.
type sideWrites struct{ sent, acknowledged int64 }

// changeTopics creates, deletes, enlarges, writes to or looks up a side topic.
func (a *admin) changeTopics(next func()) {
	if a.params.TopicNameLength > 0 {
		a.recreateTopic(next)
		return
	}
	rng := a.w.Rand
	name := sideTopicNames[rng.IntN(len(sideTopicNames))]
	at := slices.Index(a.sideTopics, name)
	switch n := rng.IntN(8); {
	case at < 0:
		a.sideTopics = append(a.sideTopics, name)
		a.createTopic(name, 2, func(bool) { a.writeSideRecord(name, next) })
	case n < 3:
		a.sideTopics = slices.Delete(a.sideTopics, at, at+1)
		if rng.IntN(2) == 0 {
			a.writeSideRecord(name, func() {}) // together with the deletion
		}
		a.deleteTopic(name, next)
	case n == 3:
		a.addPartitions(name, next)
	case n == 4:
		a.describeTopic(name, func(*kmsg.MetadataResponseTopic) { next() })
	default:
		a.writeSideRecord(name, next)
	}
}

// writeSideRecord writes a record to partition 0 of a side topic, once. Its offset must show that the
// partition has only records that were sent to this topic, not to an earlier one of the same name,
// and all that were acknowledged.
func (a *admin) writeSideRecord(name string, next func()) {
	// min.insync.replicas is 1 here, so that losing one disk may lose records
	if a.conditions.LosesStorage && a.w.IsDamaged == nil {
		next()
		return
	}
	a.describeTopic(name, func(t *kmsg.MetadataResponseTopic) {
		if t == nil || t.ErrorCode != 0 || len(t.Partitions) == 0 || t.Partitions[0].Leader < 1 {
			next()
			return
		}
		writes := a.sideWrites[t.TopicID]
		if writes == nil {
			writes = &sideWrites{}
			a.sideWrites[t.TopicID] = writes
		}
		req := a.recordFor(t.TopicID, 0)
		writes.sent++
		acknowledged := writes.acknowledged
		a.client.send(int(t.Partitions[0].Leader)-1, req, false, func(resp kmsg.Response, err error) {
			defer next()
			if err != nil {
				return
			}
			p := resp.(*kmsg.ProduceResponse).Topics[0].Partitions[0]
			if p.ErrorCode != 0 {
				return
			}
			writes.acknowledged++
			if p.BaseOffset >= writes.sent || (p.BaseOffset < acknowledged && !a.conditions.LosesStorage) {
				a.reportError("a record in the new topic %s (%v) got offset %d, after %d were acknowledged and %d sent",
					name, env.UUID(t.TopicID), p.BaseOffset, acknowledged, writes.sent)
			}
		})
	})
}

// recordFor returns a Produce request with one record for a partition.
func (a *admin) recordFor(topic [16]byte, partition int32) *kmsg.ProduceRequest {
	build := record.NewBuilder(nil)
	build.Append(record.Record{Timestamp: a.wallClock(), Value: []byte("x")})
	raw, err := build.Build()
	if err != nil {
		panic("sim: " + err.Error())
	}
	p := kmsg.NewProduceRequestTopicPartition()
	p.Partition, p.Records = partition, raw
	t := kmsg.NewProduceRequestTopic()
	t.TopicID, t.Partitions = topic, append(t.Partitions, p)
	req := kmsg.NewPtrProduceRequest()
	req.Version, req.Acks, req.TimeoutMillis, req.Topics = 13, -1, 1000, append(req.Topics, t)
	return req
}

// recreateTopic alternately creates a topic with a long name and a record, and deletes it. So the
// broker often has to create a partition while the directory of a deleted one still has its name.
func (a *admin) recreateTopic(next func()) {
	const prefix = "side-"
	name := prefix + strings.Repeat("l", a.params.TopicNameLength-len(prefix))
	a.created++
	if a.created%2 == 0 {
		a.deleteTopic(name, next)
		return
	}
	a.createTopic(name, 2, func(bool) { a.writeRecord(name, 0, next) })
}

// writeRecord writes a record to partition 0 of a topic. It tries all brokers, from index node on,
// until it finds the leader.
func (a *admin) writeRecord(topic string, node int, next func()) {
	if node == len(a.client.nodes) {
		next()
		return
	}
	req := a.recordFor([16]byte{}, 0)
	req.Version, req.Topics[0].Topic = 9, topic
	a.client.send(node, req, false, func(resp kmsg.Response, err error) {
		if err == nil && resp.(*kmsg.ProduceResponse).Topics[0].Partitions[0].ErrorCode == 0 {
			next()
			return
		}
		a.writeRecord(topic, node+1, next)
	})
}
