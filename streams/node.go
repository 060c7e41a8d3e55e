package streams

import (
	"cmp"
	"fmt"
	"slices"

	"odradek/streams/internal/core"
)

// node is the output of an operator. All tasks share the nodes, and keep their data in the Task.
type node[K, V any] struct {
	app *App
	op  *core.Operator
	placement[K]
	values      Codec[V] // may be zero
	subscribers []subscriber[K, V]
	late        *node[K, V] // see Stream.Late; may be nil
}

type subscriber[K, V any] struct {
	op   *core.Operator
	take func(*core.Task, event[K, V])
}

// placement describes in which task a key appears, and when.
type placement[K any] struct {
	sources   []*core.Source
	keys      Codec[K] // the input of the partitioner; may be zero
	scattered string   // the reason why a key may appear in any task; "" if it does not
	lag       lag
}

func (n *node[K, V]) subscribe(op *core.Operator, take func(*core.Task, event[K, V])) {
	op.Parents = append(op.Parents, n.op)
	n.subscribers = append(n.subscribers, subscriber[K, V]{op, take})
}

func (n *node[K, V]) send(t *core.Task, e event[K, V]) {
	sender := t.Operator
	for _, s := range n.subscribers {
		if !t.Skips(s.op) {
			t.Operator = s.op
			s.take(t, e)
		}
	}
	t.Operator = sender
}

// withSameKeys returns the node of a new operator that keeps the keys of its input.
func withSameKeys[V2, K, V any](in *node[K, V], name string) *node[K, V2] {
	out := &node[K, V2]{app: in.app, op: in.app.newOperator(name), placement: in.placement}
	out.values, _ = any(in.values).(Codec[V2])
	return out
}

// withNewKeys returns the node of a new operator that sets keys.
func withNewKeys[K2, V2, K, V any](in *node[K, V], name string) *node[K2, V2] {
	out := &node[K2, V2]{app: in.app, op: in.app.newOperator(name)}
	out.sources, out.scattered = in.sources, fmt.Sprintf("%v may change the keys", out.op)
	out.lag = in.lag
	out.values, _ = any(in.values).(Codec[V2])
	return out
}

// withTwoInputs returns the node of a new operator that keeps the keys of two inputs.
func withTwoInputs[V2, K, L, R any](left *node[K, L], right *node[K, R], name string) *node[K, V2] {
	out := withSameKeys[V2](left, name)
	if left.app != right.app {
		left.app.mistake(out.op, "the inputs belong to different applications")
	}
	out.sources, out.scattered = slices.Concat(left.sources, right.sources), cmp.Or(left.scattered, right.scattered)
	out.lag = left.lag.merged(right.lag)
	if out.scattered == "" && left.hashing() != right.hashing() {
		out.scattered = fmt.Sprintf("%s is partitioned by %s, %s by %s",
			left.sources[0].Topic, left.hashing(), right.sources[0].Topic, right.hashing())
	}
	return out
}

func (p placement[K]) hashing() string {
	return fmt.Sprintf("%s of %s keys", p.sources[0].Partitioner.Name, p.keys.orDefault().Format)
}

// requireOneTaskPerKey ensures that all events of a key reach the node's operator in one task.
func (n *node[K, V]) requireOneTaskPerKey() {
	if n.scattered != "" {
		n.app.mistake(n.op, "%s: call Repartition first", n.scattered)
		n.scattered = "" // one message is enough
	}
	for _, s := range n.sources {
		s.KeyedBy = n.op
	}
	t := n.app.topology()
	t.Links = append(t.Links, core.Link{Operator: n.op, Sources: n.sources})
}

// repartition sends the events of a node through an internal topic.
func repartition[K, V any](in *node[K, V], name, kind string) *node[K, V] {
	a, op := in.app, in.app.newOperator("Repartition")
	topic := NewTopic[K, V](a.internalTopic(op, name, "repartition")).Codec(in.keys, in.values)
	topic.write(in, op)
	out := topic.read(a, a.newOperator("Stream"))
	out.sources[0].Upstream, out.lag = in.sources, in.lag
	out.sources[0].Schema = core.Schema{
		Name:        "repartitioning `" + name + "`",
		Kind:        kind,
		Keys:        topic.keys.Format,
		Values:      topic.values.Format,
		Partitioner: Murmur2.Name,
	}
	return out
}
