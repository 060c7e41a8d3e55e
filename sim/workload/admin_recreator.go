package workload

import "slices"

// Recreator is a second admin client. It replaces side topics while the first one may be waiting for them.
type Recreator struct{ admin *admin }

// NewRecreator returns a Recreator. It is called after Setup.
func (d *Driver) NewRecreator() *Recreator {
	a := d.env.newAdmin()
	a.sideWrites = d.env.admin.sideWrites
	return &Recreator{a}
}

// CanRecreate reports whether a topic is a side topic.
func (r *Recreator) CanRecreate(topic string) bool { return slices.Contains(sideTopicNames, topic) }

// Recreate deletes a side topic, creates it again and writes a record to it. For any other name it takes a random
// side topic.
func (r *Recreator) Recreate(topic string) {
	a := r.admin
	if !r.CanRecreate(topic) {
		topic = sideTopicNames[a.w.Rand.IntN(len(sideTopicNames))]
	}
	a.deleteTopic(topic, func() {
		if !a.stopped {
			a.createTopic(topic, 2, func(bool) { a.writeSideRecord(topic, func() {}) })
		}
	})
}
