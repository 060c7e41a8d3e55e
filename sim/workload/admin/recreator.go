package admin

import (
	"slices"

	"odradek/sim/workload/client"
)

// Recreator is a second admin client. It replaces side topics while the first one may be waiting for them.
type Recreator struct{ admin *Workload }

// NewRecreator returns a Recreator of the side topics.
func (a *Workload) NewRecreator() *Recreator {
	second := New(a.NewAdmin())
	second.sideWrites = a.sideWrites
	return &Recreator{second}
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
