package streams

import (
	"context"
	"iter"
	"strings"

	"odradek/streams/internal/core"
)

// Process calls f for each record, including those without key or value. f may emit any number of
// records before it returns. They get the time and the headers of the input. An error makes the
// input a bad record.
//
// The keys may be new, so call Repartition before an operator with state.
func (s Stream[K, V]) Process[K2, V2 any](
	f func(ctx context.Context, r Record[K, V], emit func(K2, V2)) error,
) Stream[K2, V2] {
	out := withNewKeys[K2, V2](s.node, "Process")
	s.node.subscribe(out.op, func(t *core.Task, e event[K, V]) {
		if err := f(t.Context(), e.record(), out.emitter(t, e.attributes)); err != nil {
			t.Reject(err)
		}
	})
	return Stream[K2, V2]{out}
}

func (n *node[K, V]) emitter(t *core.Task, input attributes) func(K, V) {
	return func(key K, value V) { n.send(t, event[K, V]{key, value, input.at(input.time)}) }
}

// ProcessWith is Process with a store. Several calls may share one. If a bad record is skipped,
// what f has written and emitted before its error remains.
func (s Stream[K, V]) ProcessWith[S, K2, V2 any](store Store[K, S],
	f func(ctx context.Context, r Record[K, V], state State[K, S], emit func(K2, V2)) error,
) Stream[K2, V2] {
	p := newProcessor[K2, V2](s.node, "ProcessWith", store)
	p.callForRecords(f)
	return Stream[K2, V2]{p.out}
}

// processor is an operator whose functions get a State.
type processor[K, V, S, K2, V2 any] struct {
	in    *node[K, V]
	keyed *node[K, V] // the operator with the placement of its input
	out   *node[K2, V2]
	state State[K, S] // without a task and a time
}

func newProcessor[K2, V2, K, V, S any](in *node[K, V], name string, store Store[K, S]) *processor[K, V, S, K2, V2] {
	if in.app.stores[store.name] == nil {
		in = separate(in, store.name)
	}
	out := withNewKeys[K2, V2](in, name)
	keyed := &node[K, V]{app: out.app, op: out.op, placement: in.placement}
	return &processor[K, V, S, K2, V2]{in, keyed, out, State[K, S]{store: bindShared(store, keyed), lag: in.lag}}
}

func (p *processor[K, V, S, K2, V2]) callForRecords(
	f func(context.Context, Record[K, V], State[K, S], func(K2, V2)) error,
) {
	p.in.subscribe(p.out.op, func(t *core.Task, e event[K, V]) {
		state := p.state
		state.task, state.time = t, e.time
		if err := f(t.Context(), e.record(), state, p.out.emitter(t, e.attributes)); err != nil {
			t.Reject(err)
		}
	})
}

// bindShared is bind for a store that an earlier ProcessWith may have bound.
func bindShared[K, S, V any](store Store[K, S], n *node[K, V]) *binding[K, S] {
	b, ok := n.app.stores[store.name].(*binding[K, S])
	if !ok || !strings.HasPrefix(b.spec.Operators[0].Name, "ProcessWith") {
		return bind(store, n, tableKind)
	}
	if n.scattered == "" && n.hashing() != b.placement.hashing() {
		n.scattered = b.spec.Schema.Name + " is partitioned by " + b.placement.hashing()
	}
	n.sources = append([]*core.Source{b.spec.Source}, n.sources...)
	n.requireOneTaskPerKey()
	b.spec.Operators = append(b.spec.Operators, n.op)
	return b
}

// State is the partition of a store that belongs to a record. It includes uncommitted changes, and
// is valid until the function that got it returns. Errors of the disk stop the application.
//
// Any key may be written, but App.Get looks for a key only in the partition of records with that key.
type State[K, V any] struct {
	store  *binding[K, V]
	timers *core.StoreSpec // nil without ProcessWithTimers
	lag    lag
	task   *core.Task
	time   int64
}

// Get returns the value of a key, and whether it exists.
func (s State[K, V]) Get(key K) (V, bool) {
	r := s.store.lookup(s.task, key)
	return r.value, r.ok
}

// Put sets the value of a key.
func (s State[K, V]) Put(key K, value V) { s.set(key, some(value)) }

// Delete removes a key.
func (s State[K, V]) Delete(key K) { s.set(key, optional[V]{}) }

func (s State[K, V]) set(key K, value optional[V]) {
	if encoded := s.store.keys.encode(s.task, key); encoded != nil {
		s.store.put(s.task, encoded, row[V]{value, s.time})
	}
}

// Range returns the keys in [from, to) and their values, ordered by the encoded keys.
func (s State[K, V]) Range(from, to K) iter.Seq2[K, V] {
	return func(yield func(K, V) bool) {
		b, t := s.store, s.task
		first, end := b.keys.encode(t, from), b.keys.encode(t, to)
		if first == nil || end == nil {
			return
		}
		for _, key := range t.State(b.spec).Keys(first, end) {
			if r := b.get(t, key); r.ok && !yield(decodeStored(t, b.spec, &b.keys, key), r.value) {
				return
			}
		}
	}
}
