package admin

import (
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/sim/exemption"
)

// The admin client is the only one that uses side topics. It creates and deletes them under a few
// names that are used again and again, and writes single records to them.

// sideTopicNames are the names of side topics.
var sideTopicNames = []string{"side-a", "side-b", "side-c"}

// sideWrites counts the records that were sent to partition 0 of a side topic.
type sideWrites struct{ sent, acknowledged int64 }

// changeTopics creates, deletes, enlarges, writes to or looks up a side topic.
func (a *Workload) changeTopics(next func()) {
	if a.params.TopicNameLength > 0 {
		a.recreateTopic(next)
		return
	}
	rng := a.World.Rand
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
		a.DescribeTopic(name, func(*kmsg.MetadataResponseTopic) { next() })
	default:
		a.writeSideRecord(name, next)
	}
}

// writeSideRecord writes a record to partition 0 of a side topic, once. Its offset must show that the
// partition has only records that were sent to this topic, not to an earlier one of the same name,
// and all that were acknowledged.
func (a *Workload) writeSideRecord(name string, next func()) {
	// min.insync.replicas is 1 here, so that losing one disk may lose records
	if a.Excuses(exemption.LossBudget, a.Conditions.LosesStorage && a.World.IsDamaged == nil) {
		next()
		return
	}
	a.DescribeTopic(name, func(t *kmsg.MetadataResponseTopic) {
		if t == nil || t.ErrorCode != 0 || len(t.Partitions) == 0 || t.Partitions[0].Leader < 1 {
			next()
			return
		}
		writes := a.sideWrites[t.TopicID]
		if writes == nil {
			writes = &sideWrites{}
			a.sideWrites[t.TopicID] = writes
		}
		req := a.RecordFor(t.TopicID, 0)
		writes.sent++
		acknowledged := writes.acknowledged
		a.Client.Send(int(t.Partitions[0].Leader)-1, req, false, func(resp kmsg.Response, err error) {
			defer next()
			if err != nil {
				return
			}
			p := resp.(*kmsg.ProduceResponse).Topics[0].Partitions[0]
			if p.ErrorCode != 0 {
				return
			}
			writes.acknowledged++
			isTooLow := p.BaseOffset < acknowledged && !a.Excuses(exemption.LossBudget, a.Conditions.LosesStorage)
			if p.BaseOffset >= writes.sent || isTooLow {
				a.ReportError("a record in the new topic %s (%v) got offset %d, after %d were acknowledged and %d sent",
					name, env.UUID(t.TopicID), p.BaseOffset, acknowledged, writes.sent)
			}
		})
	})
}

// recreateTopic alternately creates a topic with a long name and a record, and deletes it. So the
// broker often has to create a partition while the directory of a deleted one still has its name.
func (a *Workload) recreateTopic(next func()) {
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
func (a *Workload) writeRecord(topic string, node int, next func()) {
	if node == len(a.Client.Nodes) {
		next()
		return
	}
	req := a.RecordFor([16]byte{}, 0)
	req.Version, req.Topics[0].Topic = 9, topic
	a.Client.Send(node, req, false, func(resp kmsg.Response, err error) {
		if err == nil && resp.(*kmsg.ProduceResponse).Topics[0].Partitions[0].ErrorCode == 0 {
			next()
			return
		}
		a.writeRecord(topic, node+1, next)
	})
}
