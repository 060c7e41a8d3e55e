package streams

import (
	"bytes"

	"odradek/streams/internal/core"
)

// Table has the latest value of each key. It passes on every update.
type Table[K, V any] struct {
	node        *node[K, change[V]]
	values      Codec[V] // may be zero
	name        string   // of a store that it is computed from
	lookup      func(t *core.Task, key K, asOf int64) row[V]
	requireOld  func()                // makes the changes include old values, which costs time
	keepHistory func(retention int64) // lets lookups go back this many milliseconds
	input       *node[K, V]           // of ToTable; nil for other tables
}

// change is an update of a table.
type change[V any] struct{ old, new optional[V] }

// storedTable is a table that has a store of its own.
type storedTable[K, V any] struct {
	*binding[K, V]
	out      *node[K, change[V]]
	sendsOld bool
	history  *tableHistory // may be nil
}

func newStoredTable[K, V, In any](in *node[K, In], name string, store Store[K, V]) *storedTable[K, V] {
	out := withSameKeys[change[V]](in, name)
	return &storedTable[K, V]{binding: bind(store, out, tableKind), out: out}
}

func (s *storedTable[K, V]) table() Table[K, V] {
	return Table[K, V]{s.out, s.values, s.name, s.lookupAt, func() { s.sendsOld = true }, s.keepHistory, nil}
}

// update replaces the row of a key by the result of next, and sends the change.
func (s *storedTable[K, V]) update(t *core.Task, key K, input attributes, next func(encodedKey []byte) row[V]) {
	encoded := s.keys.encode(t, key)
	if encoded == nil {
		return
	}
	var old row[V]
	if s.sendsOld {
		old = s.get(t, encoded) // a copy of its own, because a fold may change its aggregate
	}
	var replaced []byte
	if s.history != nil {
		replaced = bytes.Clone(t.State(s.spec).Get(encoded))
	}
	r := next(encoded)
	if !s.put(t, encoded, r) {
		return
	}
	if s.history != nil {
		s.history.add(t, encoded, replaced, r.time)
	}
	s.out.send(t, event[K, change[V]]{key, change[V]{old.optional, r.optional}, input.at(r.time)})
}

// ToTable returns the last value of each key, in the order of offsets. A deletion removes its key.
//
// If a new version of an application adds the table, it is filled from the start of its topic, provided that
// only Map, FlatMap, Filter, Branch, DropDeletions, Codec and Repartition precede it. These records have no
// other results, not even in Changes.
func (s Stream[K, V]) ToTable(store Store[K, V]) Table[K, V] {
	s.node = separate(s.node, store.name)
	store.values = store.values.or(s.node.values)
	stored := newStoredTable(s.node, "ToTable", store)
	s.node.subscribe(stored.out.op, func(t *core.Task, e event[K, V]) {
		if !dropNull(t, e.noKey) {
			stored.update(t, e.key, e.attributes, func([]byte) row[V] {
				return row[V]{optional[V]{e.value, !e.deleted}, e.time}
			})
		}
	})
	table := stored.table()
	table.input = s.node
	return table
}

// Fold aggregates the values of each key, starting with the zero value of A. An aggregate has the
// latest time of its records.
func (s Stream[K, V]) Fold[A any](store Store[K, A], add func(A, V) A) Table[K, A] {
	s.node = separate(s.node, store.name)
	stored := newStoredTable(s.node, "Fold", store)
	s.node.subscribe(stored.out.op, func(t *core.Task, e event[K, V]) {
		if dropNull(t, e.noKey || e.deleted) {
			return
		}
		stored.update(t, e.key, e.attributes, func(key []byte) row[A] {
			r := stored.get(t, key)
			return row[A]{some(add(r.value, e.value)), max(r.time, e.time)}
		})
	})
	return stored.table()
}

// Count is a function for Fold that counts records.
func Count[V any](n int, _ V) int { return n + 1 }

// Sum is a function for Fold that adds values, or merges counts.
func Sum[N ~int | ~int32 | ~int64 | ~uint | ~uint32 | ~uint64 | ~float32 | ~float64](a, b N) N {
	return a + b
}

// Changes returns a record for each update of the table, and a deletion for each removed key.
func (tb Table[K, V]) Changes() Stream[K, V] {
	out := withSameKeys[V](tb.node, "Changes")
	out.values = tb.values
	tb.node.subscribe(out.op, func(t *core.Task, e event[K, change[V]]) {
		e.deleted = !e.value.new.ok
		out.send(t, event[K, V]{e.key, e.value.new.value, e.attributes})
	})
	return Stream[K, V]{out}
}

// Map returns a view of the table with other values. It is not stored: f is called for each use.
func (tb Table[K, V]) Map[V2 any](f func(V) V2) Table[K, V2] {
	return view(tb, "Map", false, func(v V) optional[V2] { return some(f(v)) })
}

// Filter returns a view of the rows for which keep is true. A row that leaves it is deleted.
func (tb Table[K, V]) Filter(keep func(V) bool) Table[K, V] {
	tb.requireOld()
	return view(tb, "Filter", true, func(v V) (kept optional[V]) {
		if keep(v) {
			return some(v)
		}
		return kept
	})
}

// view returns a table whose rows are computed from those of another. With dropsAbsent it does not
// send changes from absent to absent.
func view[K, V, V2 any](in Table[K, V], name string, dropsAbsent bool, f func(V) optional[V2]) Table[K, V2] {
	out := Table[K, V2]{
		node: withSameKeys[change[V2]](in.node, name), name: in.name, requireOld: in.requireOld,
		keepHistory: in.keepHistory,
	}
	out.values, _ = any(in.values).(Codec[V2])
	apply := func(o optional[V]) (result optional[V2]) {
		if o.ok {
			return f(o.value)
		}
		return result
	}
	out.lookup = func(t *core.Task, key K, asOf int64) row[V2] {
		r := in.lookup(t, key, asOf)
		return row[V2]{apply(r.optional), r.time}
	}
	in.node.subscribe(out.node.op, func(t *core.Task, e event[K, change[V]]) {
		if c := (change[V2]{apply(e.value.old), apply(e.value.new)}); c.old.ok || c.new.ok || !dropsAbsent {
			out.node.send(t, event[K, change[V2]]{e.key, c, e.attributes})
		}
	})
	return out
}
