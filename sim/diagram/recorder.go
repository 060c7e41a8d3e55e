package diagram

import (
	"fmt"
	"time"

	"odradek/checker"
	"odradek/faults"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/wire"
	"odradek/sim"
	"odradek/sim/world"
)

// Recorder records one run.
type Recorder struct {
	world.Inspector // the wrapped one; may be nil

	w          *world.World
	story      checker.Diagram
	nodes      []*node
	version    int64 // of the newest metadata recorded
	partitions map[partition]meta.Partition
}

// partition identifies a partition.
type partition struct {
	topic env.UUID
	index int32
}

// WrapInspector returns the value of sim.RunOptions.NewInspector for a run that is recorded.
// inner is the value without recording; it may be nil.
func (r *Recorder) WrapInspector(inner func(*world.World) world.Inspector) func(*world.World) world.Inspector {
	return func(w *world.World) world.Inspector {
		*r = Recorder{w: w, version: -1, partitions: map[partition]meta.Partition{}}
		if inner != nil {
			r.Inspector = inner(w)
		}
		w.Recorder = r
		return r
	}
}

// now returns the virtual time in nanoseconds.
func (r *Recorder) now() int64 { return int64(r.w.Now()) }

// lane returns the lane of a side in the diagram. The clients have the first lane.
func lane(side int) int { return side + 1 }

// RecordMessage adds an arrow for a message.
func (r *Recorder) RecordMessage(m world.Message) {
	a := checker.Message{From: lane(m.From), To: lane(m.To), Sent: int64(m.Sent), Arrived: int64(m.Arrived)}
	switch {
	case m.Arrived < 0:
		a.Arrived, a.Text = checker.Unknown, "lost message"
	case m.RequestKey >= 0:
		a.Kind, a.Text = "answer", "response to "+wire.KeyName(int16(m.RequestKey))
	case len(m.Frame) >= 2:
		key := int16(m.Frame[0])<<8 | int16(m.Frame[1])
		if a.Text = wire.KeyName(key); key == wire.Raft {
			a.Kind = "raft"
		}
	}
	r.story.Messages = append(r.story.Messages, a)
}

// RecordFault adds a fault to the lanes that it affects.
func (r *Recorder) RecordFault(f faults.Fault) {
	for _, side := range affectedSides(f, len(r.w.Nodes())) {
		text := f.Kind.String()
		if f.Kind == faults.Partition {
			text += " " + string(f.Groups)
		}
		if !f.Kind.HasEnd() {
			r.story.Points = append(r.story.Points, checker.Point{Lane: lane(side), At: r.now(), Kind: checker.PointFault, Label: text, Text: f.String()})
			continue
		}
		s := checker.Span{Lane: lane(side), From: r.now(), To: int64(f.Until), Kind: checker.SpanFault, Label: text, Text: f.String()}
		if f.Kind == faults.Pause {
			s.Kind, s.Label = checker.SpanPause, "paused"
		}
		r.story.Spans = append(r.story.Spans, s)
	}
}

// affectedSides returns on whose lanes of the diagram a fault is shown: indexes of nodes, or
// faults.Clients.
func affectedSides(f faults.Fault, nodes int) []int {
	switch {
	case f.Kind == faults.Reset:
		return []int{faults.Clients} // a connection's number does not say to which node it belongs
	case f.Kind == faults.Partition:
		var all []int
		for side := faults.Clients; side < nodes; side++ {
			for other := faults.Clients; other < nodes; other++ {
				if f.Groups.Separate(side, other) {
					all = append(all, side)
					break
				}
			}
		}
		return all
	case f.Kind.OnLink():
		return []int{f.On, f.To}
	}
	return []int{f.On}
}

// Case returns the recorded run for a report. v is its verdict, command repeats it.
func (r *Recorder) Case(v sim.Verdict, command string) checker.RunInfo {
	s := r.story
	s.End, s.Lanes = int64(v.VirtualTime), []string{"clients"}
	for i := range r.w.Nodes() {
		name := fmt.Sprintf("node %d (id %d)", i, i+1)
		if i >= v.Params.Cluster.Brokers {
			name += ", controller"
		}
		s.Lanes = append(s.Lanes, name)
	}
	for _, n := range r.nodes {
		s.Spans = append(s.Spans, n.openSpans(s.End)...)
	}
	c := checker.RunInfo{Title: fmt.Sprintf("Seed %d: %v", v.Seed, v.Outcome), Reason: v.Reason, Command: command, Diagram: &s}
	for _, f := range v.Plan {
		c.Faults = append(c.Faults, f.String())
	}
	return c
}

// isVisible reports whether a span is long enough for the diagram.
func isVisible(from, to int64) bool { return to-from > int64(time.Microsecond) }
