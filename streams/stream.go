package streams

import (
	"context"

	"odradek/streams/internal/core"
)

// Stream is a sequence of records. It may be the input of several operators, which get each record
// in the order in which they were added.
//
// Deletions (null values) pass Map, FlatMap, Filter and their variants without a call of the
// function. Operators that need a key or a value drop records without one, and count them.
type Stream[K, V any] struct{ node *node[K, V] }

// To writes the stream to an existing topic.
func (s Stream[K, V]) To(topic Topic[K, V]) { topic.write(s.node, s.node.app.newOperator("To")) }

// eachValue adds an operator that keeps keys, and passes deletions on.
func eachValue[K, V, V2 any](
	in *node[K, V], name string, do func(*core.Task, event[K, V], *node[K, V2]),
) Stream[K, V2] {
	out := withSameKeys[V2](in, name)
	in.subscribe(out.op, func(t *core.Task, e event[K, V]) {
		if e.deleted {
			out.send(t, event[K, V2]{key: e.key, attributes: e.attributes})
		} else {
			do(t, e, out)
		}
	})
	return Stream[K, V2]{out}
}

// Map replaces each value.
func (s Stream[K, V]) Map[V2 any](f func(V) V2) Stream[K, V2] {
	return eachValue(s.node, "Map", func(t *core.Task, e event[K, V], out *node[K, V2]) {
		out.send(t, event[K, V2]{e.key, f(e.value), e.attributes})
	})
}

// MapRecord is Map with the whole record. An error makes it a bad record.
func (s Stream[K, V]) MapRecord[V2 any](f func(context.Context, Record[K, V]) (V2, error)) Stream[K, V2] {
	return eachValue(s.node, "MapRecord", func(t *core.Task, e event[K, V], out *node[K, V2]) {
		if v, err := f(t.Context(), e.record()); err != nil {
			t.Reject(err)
		} else {
			out.send(t, event[K, V2]{e.key, v, e.attributes})
		}
	})
}

// FlatMap replaces each record by one for each of the values that f returns.
func (s Stream[K, V]) FlatMap[V2 any](f func(V) []V2) Stream[K, V2] {
	return eachValue(s.node, "FlatMap", func(t *core.Task, e event[K, V], out *node[K, V2]) {
		for _, v := range f(e.value) {
			out.send(t, event[K, V2]{e.key, v, e.attributes})
		}
	})
}

// Filter returns the records for which keep is true.
func (s Stream[K, V]) Filter(keep func(V) bool) Stream[K, V] {
	return eachValue(s.node, "Filter", func(t *core.Task, e event[K, V], out *node[K, V]) {
		if keep(e.value) {
			out.send(t, e)
		}
	})
}

// FilterRecord is Filter with the whole record. An error makes it a bad record.
func (s Stream[K, V]) FilterRecord(keep func(context.Context, Record[K, V]) (bool, error)) Stream[K, V] {
	return eachValue(s.node, "FilterRecord", func(t *core.Task, e event[K, V], out *node[K, V]) {
		if ok, err := keep(t.Context(), e.record()); err != nil {
			t.Reject(err)
		} else if ok {
			out.send(t, e)
		}
	})
}

// DropDeletions returns the records that have a value.
func (s Stream[K, V]) DropDeletions() Stream[K, V] {
	out := withSameKeys[V](s.node, "DropDeletions")
	s.node.subscribe(out.op, func(t *core.Task, e event[K, V]) {
		if !e.deleted {
			out.send(t, e)
		}
	})
	return Stream[K, V]{out}
}

// Branch sends each record to one of two streams. Deletions go to the rest.
func (s Stream[K, V]) Branch(match func(V) bool) (matching, rest Stream[K, V]) {
	yes := withSameKeys[V](s.node, "Branch")
	no := new(*yes)
	s.node.subscribe(yes.op, func(t *core.Task, e event[K, V]) {
		if !e.deleted && match(e.value) {
			yes.send(t, e)
		} else {
			no.send(t, e)
		}
	})
	return Stream[K, V]{yes}, Stream[K, V]{no}
}

// Merge returns the records of both streams.
func (s Stream[K, V]) Merge(other Stream[K, V]) Stream[K, V] {
	out := withTwoInputs[V](s.node, other.node, "Merge")
	s.node.subscribe(out.op, out.send)
	other.node.subscribe(out.op, out.send)
	return Stream[K, V]{out}
}

// KeyBy takes a new key from each value, and then calls Repartition.
func (s Stream[K, V]) KeyBy[K2 any](name string, key func(V) K2) Stream[K2, V] {
	return keyBy(s.node, "KeyBy", func(_ *core.Task, e event[K, V]) (K2, error) {
		return key(e.value), nil
	}).Repartition(name)
}

// KeyByRecord is KeyBy with the whole record, which has the old key. An error makes it a bad record.
func (s Stream[K, V]) KeyByRecord[K2 any](
	name string, key func(context.Context, Record[K, V]) (K2, error),
) Stream[K2, V] {
	return keyBy(s.node, "KeyByRecord", func(t *core.Task, e event[K, V]) (K2, error) {
		return key(t.Context(), e.record())
	}).Repartition(name)
}

func keyBy[K, V, K2 any](in *node[K, V], method string, key func(*core.Task, event[K, V]) (K2, error)) Stream[K2, V] {
	out := withNewKeys[K2, V](in, method)
	in.subscribe(out.op, func(t *core.Task, e event[K, V]) {
		if dropNull(t, e.deleted) {
			return
		}
		if k, err := key(t, e); err != nil {
			t.Reject(err)
		} else {
			out.send(t, event[K2, V]{k, e.value, e.at(e.time)})
		}
	})
	return Stream[K2, V]{out}
}

// Repartition brings all records of a key to one task, through the topic APP-name-repartition. That
// topic has as many partitions as the topics that it is joined with, or else as its sources.
func (s Stream[K, V]) Repartition(name string) Stream[K, V] {
	return Stream[K, V]{repartition(s.node, name, "a stream")}
}

// Codec sets the codecs with which later operators repartition and store the records. By default
// these are the codecs of the topic, until the type changes. A zero Codec changes nothing.
func (s Stream[K, V]) Codec(keys Codec[K], values Codec[V]) Stream[K, V] {
	out := withSameKeys[V](s.node, "Codec")
	out.keys, out.values = keys.or(out.keys), values.or(out.values)
	if out.hashing() != s.node.hashing() {
		out.scattered = out.op.String() + " changes the encoding of the keys"
	}
	s.node.subscribe(out.op, out.send)
	return Stream[K, V]{out}
}
