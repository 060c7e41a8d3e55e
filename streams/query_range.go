package streams

import (
	"bytes"
	"errors"
	"iter"
	"slices"

	"odradek/streams/internal/core"
)

// rangePage is the number of rows that are read from a partition at once.
const rangePage = 128

// Range returns the committed rows with keys in [from, to), ordered by the encoded keys. It is not
// a snapshot. After the rows of this instance, it yields an error like that of Get for each
// partition that it could not read.
func (a *App) Range[K, V any](store Store[K, V], from, to K) iter.Seq2[Record[K, V], error] {
	return scanStore(a, store, &from, &to)
}

// All is Range over all keys.
func (a *App) All[K, V any](store Store[K, V]) iter.Seq2[Record[K, V], error] {
	return scanStore(a, store, nil, nil)
}

func scanStore[K, V any](a *App, store Store[K, V], from, to *K) iter.Seq2[Record[K, V], error] {
	return func(yield func(Record[K, V], error) bool) {
		b, err := findStore(a, store, false)
		var cursors []*rangeCursor
		if err == nil {
			cursors, err = b.newCursors(&a.current, from, to)
		}
		if err != nil {
			yield(Record[K, V]{}, err)
			return
		}
		for r, ok := takeSmallest(cursors); ok; r, ok = takeSmallest(cursors) {
			if !yield(b.parseRecord(r)) {
				return
			}
		}
		for _, c := range cursors {
			if c.err != nil && !yield(Record[K, V]{}, c.err) {
				return
			}
		}
	}
}

func (b *binding[K, V]) parseRecord(stored core.Record) (Record[K, V], error) {
	key, keyErr := b.keys.Decode(stored.Key)
	r, rowErr := b.parseRow(stored.Value)
	return Record[K, V]{Key: key, Value: r.value, Time: toTime(r.time)}, errors.Join(keyErr, rowErr)
}

func (b *binding[K, V]) newCursors(v *instanceView, from, to *K) (cursors []*rangeCursor, err error) {
	partitions, err := v.partitions(b.spec)
	c := rangeCursor{view: v, store: b.spec}
	if err == nil && from != nil {
		c.from, err = b.keys.Append([]byte{}, *from)
	}
	if err == nil && to != nil {
		c.to, err = b.keys.Append([]byte{}, *to)
	}
	for _, c.partition = range partitions {
		cursors = append(cursors, new(c))
	}
	return cursors, err
}

// rangeCursor reads a partition in pages, so that no lock is held while the caller's loop runs.
type rangeCursor struct {
	view      *instanceView
	store     *core.StoreSpec
	partition int32
	from, to  []byte
	page      []core.Record
	done      bool
	err       error
}

func (c *rangeCursor) hasRow() bool {
	if len(c.page) == 0 && !c.done {
		c.err = c.view.read(c.store, c.partition, func(s core.Store) error { return s.Scan(c.from, c.to, c.addRow) })
		c.done = c.err != nil || len(c.page) < rangePage
		if !c.done {
			c.from = slices.Concat(c.page[rangePage-1].Key, []byte{0})
		}
	}
	return len(c.page) > 0
}

func (c *rangeCursor) addRow(key, value []byte) bool {
	c.page = append(c.page, core.Record{Key: bytes.Clone(key), Value: bytes.Clone(value)})
	return len(c.page) < rangePage
}

func takeSmallest(cursors []*rangeCursor) (r core.Record, ok bool) {
	var smallest *rangeCursor
	for _, c := range cursors {
		if c.hasRow() && (smallest == nil || bytes.Compare(c.page[0].Key, smallest.page[0].Key) < 0) {
			smallest = c
		}
	}
	if smallest != nil {
		r, smallest.page = smallest.page[0], smallest.page[1:]
	}
	return r, smallest != nil
}
