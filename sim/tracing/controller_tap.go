package tracing

import (
	"odradek/node/controller"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/sim/world"
)

// controllerTap wraps machine 0 of a node and collects the metadata changes that it sends to
// its shards. Each message contains one decision of the controller, while the image may have
// replayed several in one step.
type controllerTap struct {
	*controller.Controller
	decisions []decision
}

// decision holds the metadata records that a controller has written together.
type decision struct {
	first   int64
	records []meta.Record
}

// WrapMachines wraps the machines of a new process for recording.
func (r *Recorder) WrapMachines(b world.Boot, machines []env.Machine) []env.Machine {
	c := machines[0].(*controller.Controller)
	for len(r.nodes) <= b.Node {
		r.nodes = append(r.nodes, &node{})
	}
	r.nodes[b.Node].incarnation = c.Incarnation
	machines[0] = &controllerTap{Controller: c}
	return machines
}

// Step passes the event on and collects the decisions in the resulting messages.
func (t *controllerTap) Step(now env.Time, ev env.Event, out *env.Outbox) {
	t.decisions = t.decisions[:0]
	t.Controller.Step(now, ev, out)
	for _, e := range out.Effects {
		s, ok := e.(env.Send)
		if !ok {
			continue
		}
		first, records, ok := controller.CommittedRecords(s.Body)
		if last := len(t.decisions) - 1; ok && (last < 0 || t.decisions[last].first < first) {
			t.decisions = append(t.decisions, decision{first, records})
		}
	}
}

// readDecisions handles the decisions that a node's machine 0 has sent in its last step. If the
// image is newer than these, because the shards did not run yet, it takes the image.
func (r *Recorder) readDecisions(n *world.Node, c *controllerTap) {
	r.node(n)
	for _, d := range c.decisions {
		if d.first > r.decidedImage.Version() {
			r.decided(d)
		}
	}
	if im := c.Image(); im.Version() > r.decidedImage.Version() {
		r.caughtUp(im)
	}
}

// decided replays a decision and updates the traces.
func (r *Recorder) decided(d decision) {
	was := r.brokers()
	for i, rec := range d.records {
		if err := r.decidedImage.Replay(d.first+int64(i), rec); err != nil {
			panic("tracing: " + err.Error())
		}
	}
	r.updatePartitions(was)
}

// caughtUp replaces the known metadata by an image and treats all changes as one decision.
func (r *Recorder) caughtUp(im *meta.Image) {
	was := r.brokers()
	fresh, first := meta.NewImage(), im.Version()
	var records []meta.Record
	for rec := range im.Records() {
		records = append(records, rec)
	}
	for i, rec := range records {
		if err := fresh.Replay(first-int64(len(records)-1-i), rec); err != nil {
			panic("tracing: " + err.Error())
		}
	}
	r.decidedImage = fresh
	r.updatePartitions(was)
}
