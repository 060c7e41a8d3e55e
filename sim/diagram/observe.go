package diagram

import (
	"fmt"
	"slices"

	"odradek/checker"
	"odradek/faults"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/replicas"
	"odradek/sim/world"
)

// node is the last known state of a node.
type node struct {
	lane     int
	alive    bool
	since    int64 // when its last process ended
	replicas map[string]*replica
	order    []string
}

// replica is the last known state of a replica on a node.
type replica struct {
	lane          int
	row           string
	isLeader      bool
	epoch         int32
	since         int64
	highWatermark int64
	shard         any   // the shard that has the replica
	seenAt        int64 // when the shard last reported the replica
}

// Stepped records the state that a machine has changed in its last step.
func (r *Recorder) Stepped(n *world.Node, m env.Machine) error {
	x := r.node(n)
	if !x.alive {
		x.alive = true
		if n.Incarnation() > 0 {
			r.addSpan(checker.Span{Lane: x.lane, From: x.since, To: r.now(), Kind: checker.SpanDown, Label: "down", Text: "no process"})
		}
	}
	switch m := m.(type) {
	case interface{ Image() *meta.Image }:
		r.image(m.Image())
	case interface {
		Inspect(*replicas.State, func())
	}:
		var s replicas.State
		m.Inspect(&s, func() { r.replica(x, m, &s) })
		r.endRemoved(x, m)
	}
	if r.Inspector == nil {
		return nil
	}
	return r.Inspector.Stepped(n, m)
}

// ProcessEnded records the end of a node's process.
func (r *Recorder) ProcessEnded(n *world.Node) {
	x := r.node(n)
	x.alive, x.since = false, r.now()
	for _, s := range x.roleSpans(x.since) {
		r.addSpan(s)
	}
	x.replicas, x.order = map[string]*replica{}, nil
	if r.Inspector != nil {
		r.Inspector.ProcessEnded(n)
	}
}

// addSpan adds a span to the diagram unless it is too short to be visible.
func (r *Recorder) addSpan(s checker.Span) {
	if isVisible(s.From, s.To) {
		r.story.Spans = append(r.story.Spans, s)
	}
}

func (r *Recorder) node(n *world.Node) *node {
	for len(r.nodes) <= n.Index() {
		r.nodes = append(r.nodes, &node{lane: lane(len(r.nodes)), replicas: map[string]*replica{}})
	}
	return r.nodes[n.Index()]
}

// replica records changes of a replica's role and high watermark.
func (r *Recorder) replica(x *node, on any, s *replicas.State) {
	if !s.Loaded {
		return
	}
	name := s.Name()
	was := x.replicas[name]
	if was == nil {
		was = &replica{lane: x.lane, row: name, since: r.now(), isLeader: s.Leads, epoch: s.State.LeaderEpoch, highWatermark: checker.Unknown}
		x.replicas[name], x.order = was, append(x.order, name)
	}
	was.shard, was.seenAt = on, r.now()
	if was.isLeader != s.Leads || was.epoch != s.State.LeaderEpoch {
		r.addSpan(was.roleSpan(r.now()))
		was.isLeader, was.epoch, was.since = s.Leads, s.State.LeaderEpoch, r.now()
	}
	if was.highWatermark != s.HighWatermark {
		was.highWatermark = s.HighWatermark
		r.story.Points = append(r.story.Points, checker.Point{Lane: x.lane, Row: name, At: r.now(), Kind: checker.PointHighWatermark,
			Label: fmt.Sprint(s.HighWatermark), Text: fmt.Sprintf("high watermark %d", s.HighWatermark)})
	}
}

// endRemoved ends the role of each replica that a shard no longer has.
func (r *Recorder) endRemoved(x *node, on any) {
	x.order = slices.DeleteFunc(x.order, func(name string) bool {
		was := x.replicas[name]
		removed := was.shard == on && was.seenAt != r.now()
		if removed {
			r.addSpan(was.roleSpan(r.now()))
			delete(x.replicas, name)
		}
		return removed
	})
}

// roleSpan returns the time from the last change of the replica's role until now.
func (x *replica) roleSpan(now int64) checker.Span {
	s := checker.Span{Lane: x.lane, Row: x.row, From: x.since, To: now, Kind: checker.SpanFollower, Label: fmt.Sprintf("follows, epoch %d", x.epoch)}
	if x.isLeader {
		s.Kind, s.Label = checker.SpanLeader, fmt.Sprintf("leads, epoch %d", x.epoch)
	}
	s.Text = x.row + " " + s.Label
	return s
}

// roleSpans returns the current roles of all replicas of a node until now.
func (x *node) roleSpans(now int64) (spans []checker.Span) {
	for _, name := range x.order {
		spans = append(spans, x.replicas[name].roleSpan(now))
	}
	return spans
}

// openSpans returns the spans that are still open at the end of the run.
func (x *node) openSpans(end int64) []checker.Span {
	spans := x.roleSpans(end)
	if !x.alive && isVisible(x.since, end) {
		spans = append(spans, checker.Span{Lane: x.lane, From: x.since, To: end, Kind: checker.SpanDown, Label: "down", Text: "no process"})
	}
	return spans
}

// image records elections and changes of the ISR when a node has replayed new metadata.
func (r *Recorder) image(im *meta.Image) {
	if im.Version() <= r.version {
		return
	}
	r.version = im.Version()
	for t := range im.Topics() {
		for i := range t.Partitions {
			p := &t.Partitions[i]
			r.partition(fmt.Sprintf("%s-%d", t.Name, p.Index), t.ID, p)
		}
	}
}

// partition records a change of a partition's metadata.
func (r *Recorder) partition(name string, topic env.UUID, p *meta.Partition) {
	key := partition{topic, p.Index}
	was := r.partitions[key]
	if was.PartitionEpoch == p.PartitionEpoch && was.Replicas != nil {
		return
	}
	r.partitions[key] = *p
	x := checker.Point{Lane: lane(int(p.Leader) - 1), Row: name, At: r.now(), Kind: checker.PointChange,
		Text: fmt.Sprintf("%s: leader %d, leader epoch %d, ISR %v, ELR %v", name, p.Leader, p.LeaderEpoch, p.ISR, p.ELR)}
	if p.Leader < 0 {
		x.Lane, x.Row = lane(faults.Clients), ""
	}
	if was.LeaderEpoch != p.LeaderEpoch {
		x.Kind, x.Row, x.Label = checker.PointElected, "", fmt.Sprintf("%s epoch %d", name, p.LeaderEpoch)
	}
	r.story.Points = append(r.story.Points, x)
}

// The remaining methods of world.Inspector call the wrapped Inspector, if there is one.

// CheckHealed calls the wrapped Inspector.
func (r *Recorder) CheckHealed() error {
	if r.Inspector == nil {
		return nil
	}
	return r.Inspector.CheckHealed()
}

// MetadataVersion calls the wrapped Inspector. Without one it returns 0, as a run without a
// recorder does, so that recording does not change the run.
func (r *Recorder) MetadataVersion() int64 {
	if r.Inspector == nil {
		return 0
	}
	return r.Inspector.MetadataVersion()
}

// Coverage calls the wrapped Inspector.
func (r *Recorder) Coverage() map[string]int {
	if r.Inspector == nil {
		return nil
	}
	return r.Inspector.Coverage()
}
