package world

import (
	"errors"
	"slices"
	"time"

	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/metrics"
	"odradek/sim/exemption"
)

// probeTimeout is how long the world runs at most while a probe waits.
const probeTimeout = 10 * time.Second

// Metrics runs the world until the node has reported its metrics. It returns nil if the node does not respond.
func (n *Node) Metrics() (all metrics.Samples) {
	for _, body := range n.probe(env.MetricsProbe) {
		all = append(all, *body.(*metrics.Samples)...)
	}
	if all == nil {
		return nil
	}
	return metrics.Merge(all)
}

// Readiness runs the world until the node has reported whether it is ready. It returns the reason if it is not.
func (n *Node) Readiness() error {
	bodies := n.probe(env.ReadinessProbe)
	if bodies == nil {
		return errors.New("the node does not respond")
	}
	err, _ := bodies[0].(error)
	return err
}

// StartProbes lets the node collect its metrics and check its readiness while the world runs on. The results are
// dropped.
func (n *Node) StartProbes() {
	if p := n.process; p != nil {
		p.mailboxes[0].post(env.Probe{Kind: env.ReadinessProbe})
		for _, b := range p.mailboxes {
			b.post(env.Probe{Kind: env.MetricsProbe})
		}
	}
}

// probe returns the results of all machines that serve a kind of probe, or nil.
func (n *Node) probe(kind env.ProbeKind) []any {
	p := n.process
	if p == nil {
		return nil
	}
	machines := p.mailboxes
	if kind == env.ReadinessProbe {
		machines = machines[:1]
	}
	p.probeResults = nil
	for _, b := range machines {
		b.post(env.Probe{Kind: kind})
	}
	n.w.Run(n.w.now+probeTimeout, 1_000_000, func() bool { return p.dead || len(p.probeResults) == len(machines) })
	if len(p.probeResults) < len(machines) {
		return nil
	}
	return p.probeResults
}

// Image returns the metadata that the node has replayed; nil if it does not run.
func (n *Node) Image() *meta.Image {
	if n.process == nil || len(n.process.mailboxes) == 0 || n.HasOtherLog {
		return nil
	}
	if m, ok := n.process.mailboxes[0].machine.(interface{ Image() *meta.Image }); ok {
		return m.Image()
	}
	return nil
}

// Tenure identifies the coordinators that a process runs for the partitions of a topic. It changes whenever one of
// them begins to load its log.
type Tenure struct {
	Node, Incarnation int
	Starts            int // of coordinators in this process
}

// Tenure returns the present tenure of the node's coordinators for a topic.
func (n *Node) Tenure(topic string) Tenure {
	t := Tenure{Node: n.index, Incarnation: n.incarnation}
	if n.process == nil {
		return t
	}
	for _, b := range n.process.mailboxes {
		if shard, ok := b.machine.(interface{ CoordinatorStarts(topic string) int }); ok {
			t.Starts += shard.CoordinatorStarts(topic)
		}
	}
	return t
}

// NewestImage returns the newest metadata that any node has replayed; nil if no node runs.
func (w *World) NewestImage() (newest *meta.Image) {
	for _, n := range w.nodes {
		if im := n.Image(); im != nil && (newest == nil || im.Version() > newest.Version()) {
			newest = im
		}
	}
	return newest
}

// MetadataVersion returns the highest version of the metadata that any process has replayed, also one that has ended.
func (w *World) MetadataVersion() int64 {
	if im := w.NewestImage(); im != nil {
		return max(im.Version(), w.endedVersion)
	}
	return w.endedVersion
}

// HasStaleController reports whether a node may decide requests without the metadata up to a version: it takes itself
// for the active controller although it was deposed, or it has another log.
func (w *World) HasStaleController(version int64) bool {
	isStale := func(n *Node) bool {
		if im := n.Image(); im == nil || im.Version() >= version {
			return n.HasOtherLog
		}
		c, ok := n.process.mailboxes[0].machine.(interface{ ActiveEpoch() (int32, bool) })
		if ok {
			_, ok = c.ActiveEpoch()
		}
		return ok
	}
	return w.Exempts(exemption.DeposedNode, slices.ContainsFunc(w.nodes, isStale))
}
