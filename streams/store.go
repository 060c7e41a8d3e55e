package streams

import (
	"encoding/binary"
	"errors"
	"fmt"

	"odradek/streams/internal/core"
)

// Store names the state of an operator. The state is kept on the local disk and in the topic
// APP-name-changelog. It belongs to the name, so the code around it can change.
type Store[K, V any] struct {
	name   string
	keys   Codec[K]
	values Codec[V]
}

// NewStore declares a store.
func NewStore[K, V any](name string) Store[K, V] { return Store[K, V]{name: name} }

// Codec returns the store with other codecs. A zero Codec changes nothing.
func (s Store[K, V]) Codec(keys Codec[K], values Codec[V]) Store[K, V] {
	return Store[K, V]{s.name, keys.or(s.keys), values.or(s.values)}
}

const tableKind, historyKind = "a table", "the history of a table"

// binding is a store in an application.
type binding[K, V any] struct {
	Store[K, V]
	spec      *core.StoreSpec
	placement placement[K]
	windows   func(v core.View, key []byte) ([]windowed[V], error) // nil unless it has windows
}

// bind adds a store for the operator of a node.
func bind[K, S, V any](store Store[K, S], n *node[K, V], kind string) *binding[K, S] {
	a, t := n.app, n.app.topology()
	n.requireOneTaskPerKey()
	store.keys, store.values = store.keys.or(n.keys).checked(a, n.op), store.values.checked(a, n.op)
	b := &binding[K, S]{Store: store, placement: n.placement, spec: &core.StoreSpec{
		Index: len(t.Stores), Changelog: a.internalTopic(n.op, store.name, "changelog"),
		Source: n.sources[0], Operators: []*core.Operator{n.op},
		Schema: core.Schema{
			Name:        "store `" + store.name + "`",
			Kind:        kind,
			Keys:        store.keys.Format,
			Values:      store.values.Format,
			Partitioner: n.hashing(),
		},
	}}
	b.placement.keys = n.keys.orDefault()
	t.Stores = append(t.Stores, b.spec)
	if kind != historyKind { // that is added when queries may have begun
		a.stores[store.name] = b
	}
	return b
}

// row is a value in a store. It is encoded as the time in 8 bytes, and the value.
type row[V any] struct {
	optional[V]
	time int64
}

const timeLength = 8

var errTruncated = errors.New("it is truncated")

func appendTime(dst []byte, time int64) []byte {
	return binary.BigEndian.AppendUint64(dst, uint64(time))
}
func readTime(data []byte) int64 { return int64(binary.BigEndian.Uint64(data)) }

func (b *binding[K, V]) parseRow(data []byte) (r row[V], err error) {
	if data == nil {
		return r, nil
	} else if len(data) < timeLength {
		return r, storedError(b.spec, errTruncated)
	}
	r.value, err = b.values.Decode(data[timeLength:])
	if err != nil {
		return r, storedError(b.spec, err)
	}
	r.ok, r.time = true, readTime(data)
	return r, nil
}

func storedError(store *core.StoreSpec, err error) error {
	return fmt.Errorf(
		"an entry of %s cannot be decoded: %w; if its type has changed, reprocess the input, "+
			"or rename the store and accept that it starts empty",
		store.Schema.Name, err)
}

// decodeStored decodes a part of an entry. An error stops the application: it is not the fault of
// the record.
func decodeStored[T any](t *core.Task, store *core.StoreSpec, c *Codec[T], data []byte) T {
	v, err := c.Decode(data)
	if err != nil {
		t.Fail(storedError(store, err))
	}
	return v
}

func (b *binding[K, V]) decodeRow(t *core.Task, data []byte) row[V] {
	r, err := b.parseRow(data)
	if err != nil {
		t.Fail(err)
	}
	return r
}

// encodeRow returns bytes in the task's Buffer. On an error it rejects the record and returns nil.
func (b *binding[K, V]) encodeRow(t *core.Task, r row[V]) []byte {
	data, err := b.values.Append(appendTime(t.Buffer(), r.time), r.value)
	if err != nil {
		t.Reject(fmt.Errorf("encode as %s: %w", b.values.Format, err))
		return nil
	}
	return data
}

func (b *binding[K, V]) get(t *core.Task, key []byte) row[V] {
	return b.decodeRow(t, t.State(b.spec).Get(key))
}

func (b *binding[K, V]) lookup(t *core.Task, key K) (r row[V]) {
	if encoded := b.keys.encode(t, key); encoded != nil {
		r = b.get(t, encoded)
	}
	return r
}

// put writes or deletes a row, and reports whether the store has accepted it.
func (b *binding[K, V]) put(t *core.Task, key []byte, r row[V]) bool {
	var data []byte
	if r.ok {
		data = b.encodeRow(t, r)
	}
	if (r.ok && data == nil) || !t.Fits(b.spec, len(key)+len(data)) {
		return false
	}
	t.State(b.spec).Put(key, data)
	return true
}
