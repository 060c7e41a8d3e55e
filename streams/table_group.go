package streams

import "odradek/streams/internal/core"

// GroupedTable is the rows of a table in groups.
type GroupedTable[K, V any] struct{ node *node[K, change[V]] }

// GroupBy puts each row in a group, through the topic APP-name-repartition.
func (tb Table[K, V]) GroupBy[G comparable](name string, group func(V) G) GroupedTable[G, V] {
	tb.requireOld()
	out := withNewKeys[G, change[V]](tb.node, "GroupBy")
	out.values = changeCodec(tb.values.checked(out.app, out.op))
	tb.node.subscribe(out.op, func(t *core.Task, e event[K, change[V]]) {
		c := e.value
		if c.old.ok && (!c.new.ok || group(c.old.value) != group(c.new.value)) {
			out.send(t, event[G, change[V]]{group(c.old.value), change[V]{old: c.old}, e.attributes})
			c.old = optional[V]{}
		}
		if c.new.ok {
			out.send(t, event[G, change[V]]{group(c.new.value), c, e.attributes})
		}
	})
	return GroupedTable[G, V]{repartition(out, name, "a grouped table")}
}

// Fold aggregates the rows of each group. When a row changes, its old value is subtracted from its
// old group, and its new value is added to its new group.
func (g GroupedTable[K, V]) Fold[A any](store Store[K, A], add, subtract func(A, V) A) Table[K, A] {
	stored := newStoredTable(g.node, "Fold", store)
	g.node.subscribe(stored.out.op, func(t *core.Task, e event[K, change[V]]) {
		stored.update(t, e.key, e.attributes, func(key []byte) row[A] {
			r := stored.get(t, key)
			if e.value.old.ok && r.ok {
				r.value = subtract(r.value, e.value.old.value)
			}
			if e.value.new.ok {
				r.optional = some(add(r.value, e.value.new.value))
			}
			return row[A]{r.optional, max(r.time, e.time)}
		})
	})
	return stored.table()
}

// changeCodec encodes the old and the new value. Before each is its length plus 1, or 0 if absent.
func changeCodec[V any](values Codec[V]) Codec[change[V]] {
	return Codec[change[V]]{
		Format: values.Format,
		Append: func(dst []byte, c change[V]) (_ []byte, err error) {
			dst, err = c.old.appendTo(dst, &values)
			if err != nil {
				return nil, err
			}
			return c.new.appendTo(dst, &values)
		},
		Decode: func(data []byte) (c change[V], err error) {
			data, err = c.old.readFrom(data, &values)
			if err == nil {
				_, err = c.new.readFrom(data, &values)
			}
			return c, err
		},
	}
}

func (o optional[V]) appendTo(dst []byte, c *Codec[V]) ([]byte, error) {
	if !o.ok {
		return append(dst, 0), nil
	}
	data, err := c.Append([]byte{}, o.value)
	return appendField(dst, append([]byte{}, data...)), err
}

func (o *optional[V]) readFrom(data []byte, c *Codec[V]) (rest []byte, err error) {
	fields := fieldReader{rest: data}
	field := fields.next()
	o.ok = field != nil
	if !o.ok {
		return fields.rest, fields.err
	}
	o.value, err = c.Decode(field)
	return fields.rest, err
}
