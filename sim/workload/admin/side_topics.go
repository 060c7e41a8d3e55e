package admin

import (
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/sim/exemption"
	"odradek/sim/workload/client"
)

// The admin client is the only one that uses side topics. It creates and deletes them under a few
// names that are used again and again, and writes single records to them.

// sideTopicNames are the names of side topics.
var sideTopicNames = []string{"side-a", "side-b", "side-c"}

// sideWrites counts the records that were sent to partition 0 of a side topic.
type sideWrites struct{ sent, acknowledged int64 }

// changeTopics creates, deletes, enlarges, writes to or looks up a side topic.
func (a *Workload) changeTopics(s *client.Script) {
	if a.params.TopicNameLength > 0 {
		a.recreateTopic(s)
		return
	}
	rng := a.World.Rand
	name := sideTopicNames[rng.IntN(len(sideTopicNames))]
	at := slices.Index(a.sideTopics, name)
	switch n := rng.IntN(8); {
	case at < 0:
		a.sideTopics = append(a.sideTopics, name)
		a.TryCreateTopic(s, name, 2, nil)
		a.writeSideRecord(s, name)
	case n < 3:
		a.sideTopics = slices.Delete(a.sideTopics, at, at+1)
		if rng.IntN(2) == 0 {
			a.StartScript(func(s *client.Script) { a.writeSideRecord(s, name) }) // together with the deletion
		}
		a.deleteTopic(s, name)
	case n == 3:
		a.addPartitions(s, name)
	case n == 4:
		a.DescribeTopic(s, name)
	default:
		a.writeSideRecord(s, name)
	}
}

// writeSideRecord writes a record to partition 0 of a side topic, once. Its offset must show that the
// partition has only records that were sent to this topic, not to an earlier one of the same name,
// and all that were acknowledged.
func (a *Workload) writeSideRecord(s *client.Script, name string) {
	if a.MayLoseOwnTopics() {
		return
	}
	t := a.DescribeTopic(s, name)
	if t == nil || t.ErrorCode != 0 || len(t.Partitions) == 0 || t.Partitions[0].Leader < 1 {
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
	resp, err := s.Call(a.Client, int(t.Partitions[0].Leader)-1, req)
	if err != nil {
		return
	}
	p := resp.(*kmsg.ProduceResponse).Topics[0].Partitions[0]
	if p.ErrorCode != 0 {
		return
	}
	writes.acknowledged++
	isTooLow := p.BaseOffset < acknowledged && !a.Exempts(exemption.LossBudget, a.Conditions.LosesStorage)
	if p.BaseOffset >= writes.sent || isTooLow {
		a.ReportError("a record in the new topic %s (%v) got offset %d, after %d were acknowledged and %d sent",
			name, env.UUID(t.TopicID), p.BaseOffset, acknowledged, writes.sent)
	}
}

// recreateTopic alternately creates a topic with a long name and a record, and deletes it. So the
// broker often has to create a partition while the directory of a deleted one still has its name.
func (a *Workload) recreateTopic(s *client.Script) {
	const prefix = "side-"
	name := prefix + strings.Repeat("l", a.params.TopicNameLength-len(prefix))
	a.created++
	if a.created%2 == 0 {
		a.deleteTopic(s, name)
		return
	}
	a.TryCreateTopic(s, name, 2, nil)
	a.writeRecord(s, name)
}

// writeRecord writes a record to partition 0 of a topic. It tries all brokers until it finds the leader.
func (a *Workload) writeRecord(s *client.Script, topic string) {
	for node := range a.Nodes {
		req := a.RecordFor([16]byte{}, 0)
		req.Version, req.Topics[0].Topic = 9, topic
		resp, err := s.Call(a.Client, node, req)
		if err == nil && resp.(*kmsg.ProduceResponse).Topics[0].Partitions[0].ErrorCode == 0 {
			return
		}
	}
}
