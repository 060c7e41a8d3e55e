package tracing

import (
	"slices"
	"time"

	"odradek/faults"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/replicas"
	"odradek/sim/campaign"
	"odradek/sim/world"
)

// Recorder records the traces of one run.
type Recorder struct {
	world.Inspector // the wrapped one; may be nil

	w            *world.World
	seed         uint64
	minISR       int
	nodes        []*node
	partitions   map[partitionKey]*partitionTrace
	inOrder      []*partitionTrace
	decidedImage *meta.Image // the newest metadata that any controller has sent to its shards
}

// partitionKey identifies a partition.
type partitionKey struct {
	topic env.UUID
	index int32
}

// node is a node of the run.
type node struct {
	n           *world.Node
	incarnation func() env.UUID // returns the incarnation id of its process
}

// NewRecorder returns a Recorder for the run of a seed. The parameters must come from
// SimplifyParams.
func NewRecorder(seed uint64, k campaign.Params) *Recorder {
	return &Recorder{
		seed:         seed,
		minISR:       k.Cluster.MinISR,
		partitions:   map[partitionKey]*partitionTrace{},
		decidedImage: meta.NewImage(),
	}
}

// WrapInspector returns the value of sim.RunOptions.NewInspector for the run. inner is the
// value without recording; it may be nil.
func (r *Recorder) WrapInspector(inner func(*world.World) world.Inspector) func(*world.World) world.Inspector {
	return func(w *world.World) world.Inspector {
		r.w, w.Recorder = w, r
		if inner != nil {
			r.Inspector = inner(w)
		}
		return r
	}
}

// RecordMessage does nothing: messages are not part of a trace.
func (r *Recorder) RecordMessage(world.Message) {}

// RecordFault notes faults that destroy storage.
func (r *Recorder) RecordFault(f faults.Fault) {
	if f.Kind != faults.Wipe && f.Kind != faults.WipeLogs {
		return
	}
	for _, p := range r.inOrder {
		if at := p.place(int32(f.On) + 1); at > 0 {
			p.replica(at).beingWiped = true
			if !p.replica(at).up {
				p.storageLost(r.w.Now(), at, r.nodes[f.On].incarnation())
			}
		}
	}
}

// Stepped records the state that a machine has changed in its last step.
func (r *Recorder) Stepped(n *world.Node, m env.Machine) error {
	if c, ok := m.(*controllerTap); ok {
		r.readDecisions(n, c)
		return r.callInner(n, c)
	}
	if s, ok := m.(interface {
		Inspect(*replicas.State, func())
	}); ok {
		var x replicas.State
		s.Inspect(&x, func() {
			if p := r.partitions[partitionKey{x.Topic, x.Index}]; p != nil && p.endReason == "" {
				p.observe(r.w.Now(), n, &x)
			}
		})
	}
	return r.callInner(n, m)
}

// callInner calls the wrapped Inspector, if there is one.
func (r *Recorder) callInner(n *world.Node, m env.Machine) error {
	if r.Inspector == nil {
		return nil
	}
	return r.Inspector.Stepped(n, m)
}

// ProcessEnded records the end of a process.
func (r *Recorder) ProcessEnded(n *world.Node) {
	id := int32(n.Index()) + 1
	for _, p := range r.inOrder {
		if at := p.place(id); at > 0 && p.endReason == "" {
			p.processEnded(r.w.Now(), n, at, r.nodes[n.Index()].incarnation())
		}
	}
	if r.Inspector != nil {
		r.Inspector.ProcessEnded(n)
	}
}

// CheckHealed calls the wrapped Inspector, if there is one.
func (r *Recorder) CheckHealed() error {
	if r.Inspector == nil {
		return nil
	}
	return r.Inspector.CheckHealed()
}

// MetadataVersion returns the newest metadata version.
func (r *Recorder) MetadataVersion() int64 {
	if r.Inspector == nil {
		return r.decidedImage.Version()
	}
	return r.Inspector.MetadataVersion()
}

// Coverage calls the wrapped Inspector, if there is one.
func (r *Recorder) Coverage() map[string]int {
	if r.Inspector == nil {
		return nil
	}
	return r.Inspector.Coverage()
}

// Traces returns the traces of all partitions that clients used. It is called after the run.
func (r *Recorder) Traces() (all []Trace) {
	for _, p := range r.inOrder {
		all = append(all, p.finish(r.seed, r.minISR))
	}
	return all
}

func (r *Recorder) node(n *world.Node) *node {
	for len(r.nodes) <= n.Index() {
		r.nodes = append(r.nodes, &node{})
	}
	x := r.nodes[n.Index()]
	x.n = n
	return x
}

// isRunning reports whether the registered process of a broker is running.
func (r *Recorder) isRunning(b *meta.Broker) bool {
	at := int(b.ID) - 1
	if at >= len(r.nodes) || r.nodes[at].n == nil || r.nodes[at].n.Down() {
		return false
	}
	return r.nodes[at].incarnation() == b.Incarnation
}

// newLine appends a line to the trace.
func (p *partitionTrace) newLine(now time.Duration) *line {
	p.lines = append(p.lines, &line{at: now})
	return p.lines[len(p.lines)-1]
}

func sorted(ids []int) []int {
	ids = slices.Clone(ids)
	slices.Sort(ids)
	return ids
}
