package admin

import (
	"cmp"
	"slices"

	"odradek/checker"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
)

// Recreator is a second admin client. It replaces side topics and deletes records while the first one may be waiting.
type Recreator struct{ admin, first *Workload }

// NewRecreator returns a Recreator of the side topics.
func (a *Workload) NewRecreator() *Recreator {
	second := New(a.NewAdmin())
	second.sideWrites = a.sideWrites
	return &Recreator{second, a}
}

// CanRecreate reports whether a topic is a side topic.
func (r *Recreator) CanRecreate(topic string) bool { return slices.Contains(sideTopicNames, topic) }

// Recreate deletes a side topic, creates it again and writes a record to it. For any other name it takes a random
// side topic.
func (r *Recreator) Recreate(topic string) {
	a := r.admin
	if !r.CanRecreate(topic) {
		topic = sideTopicNames[a.World.Rand.IntN(len(sideTopicNames))]
	}
	a.StartScript(func(s *client.Script) {
		a.deleteTopic(s, topic)
		if !a.Stopped {
			a.TryCreateTopic(s, topic, 2, nil)
			a.writeSideRecord(s, topic)
		}
	})
}

// CanDeleteRecords reports whether the first client deletes records of a topic.
func (r *Recreator) CanDeleteRecords(topic string) bool {
	return slices.ContainsFunc(r.first.partitions, func(t kafka.Partition) bool { return t.Topic == topic })
}

// DeleteRecords deletes the committed records in all partitions of a topic. For "" it takes a random topic.
func (r *Recreator) DeleteRecords(topic string) {
	a, all := r.admin, r.first.partitions
	if a.params.DeleteRecordsEvery == 0 || len(all) == 0 {
		return
	}
	topic = cmp.Or(topic, all[a.World.Rand.IntN(len(all))].Topic)
	a.StartScript(func(s *client.Script) {
		if _, _, isKnown := a.Client.Leader(all[0]); !isKnown {
			s.SleepFor(client.RetryAfter) // for the metadata
		}
		for _, t := range all {
			if t.Topic == topic && !a.Stopped {
				a.deleteRecordsBefore(s, t, checker.Unknown)
			}
		}
	})
}
