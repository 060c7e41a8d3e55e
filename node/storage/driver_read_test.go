package storage_test

import (
	"bytes"
	"cmp"
	"fmt"
	"reflect"
	"slices"

	"odradek/node/env"
	"odradek/node/storage"
)

// readQuery has the arguments of one read.
type readQuery struct {
	from, limit int64
	maxBytes    int
	minOne      bool
}

func (d *driver) randomRead() readQuery {
	l := d.log
	q := readQuery{
		from:     l.Start() + d.rng.Int64N(l.End()-l.Start()+1),
		limit:    l.AckLimit(),
		maxBytes: pickOne(d.rng, 0, 1, 100, 1000, 1<<20),
		minOne:   d.rng.IntN(2) == 0,
	}
	if d.rng.IntN(4) == 0 {
		q.limit = l.Start() + d.rng.Int64N(max(l.Written()-l.Start(), 0)+1)
	}
	return q
}

// checkRead reads with Read and ReadSlow, and compares the results with each other and with the
// model.
func (d *driver) checkRead() error {
	if d.failures > 0 {
		return nil
	}
	l, q := d.log, d.randomRead()
	want := slices.Concat(d.model.batchesBetween(q.from, q.limit)...)
	fast, ok, err := l.Reader().Read(q.from, q.maxBytes, q.limit, q.minOne)
	if err != nil {
		return fmt.Errorf("read %+v: %w", q, err)
	}
	var slow storage.Slice
	var b []byte
	start := l.Start()
	err = d.run(func(t *env.Task) (err error) {
		slow, err = l.Reader().ReadSlow(t, q.from, q.maxBytes, q.limit, q.minOne)
		if err == nil {
			b, err = fetch(t, slow)
		}
		return err
	}, nil)
	switch {
	case d.failures > 0 || l.Start() != start:
		return nil // it changed meanwhile
	case err != nil:
		return fmt.Errorf("slow read %+v: %w", q, err)
	case ok && !isSameSlice(fast, slow):
		return fmt.Errorf("read %+v: %+v, and slowly %+v", q, fast, slow)
	}
	if err := q.check(b, slow, want); err != nil {
		return err
	}
	if ok {
		err = d.checkAborted(q, b, l.Reader().AbortedTransactions(q.from, q.limit, &fast))
	}
	return cmp.Or(err, d.checkAborted(q, b, l.Reader().AbortedTransactions(q.from, q.limit, &slow)))
}

// isSameSlice reports whether two slices have the same bytes.
func isSameSlice(a, b storage.Slice) bool {
	return reflect.DeepEqual(a.Parts, b.Parts) && a.Size == b.Size && a.FirstBatchSize == b.FirstBatchSize
}

// check compares the result of a read with all records that could be read.
func (q readQuery) check(b []byte, slice storage.Slice, want []byte) error {
	whole := len(b) == len(want)
	least := 0
	if len(want) > 0 && q.minOne {
		least = slice.FirstBatchSize
	}
	switch {
	case !bytes.HasPrefix(want, b):
		return fmt.Errorf("read %+v: wrong bytes", q)
	case len(b) != slice.Size || len(b) < least || len(b) > max(q.maxBytes, least):
		return fmt.Errorf("read %+v: %d bytes of %d, the first batch has %d",
			q, len(b), slice.Size, slice.FirstBatchSize)
	case len(b) == 0 && len(want) > 0 && q.maxBytes > 0:
		return fmt.Errorf("read %+v: nothing of %d bytes", q, len(want))
	case !whole && len(b) < q.maxBytes && !endsBatch(b):
		return fmt.Errorf("read %+v: %d bytes end inside a batch", q, len(b))
	}
	return nil
}

// endsBatch reports whether b ends where a batch ends.
func endsBatch(b []byte) bool {
	for len(b) > 12 {
		size := 12 + int(uint32(b[8])<<24|uint32(b[9])<<16|uint32(b[10])<<8|uint32(b[11]))
		if size > len(b) {
			return false
		}
		b = b[size:]
	}
	return len(b) == 0
}

// checkTimeLookup compares lookups by time with the model.
func (d *driver) checkTimeLookup() error {
	l, m := d.log, d.model
	if d.failures > 0 {
		return nil
	}
	ts, limit, start := d.now.Wall-d.rng.Int64N(3000), l.AckLimit(), l.Start()
	first, latest := m.atTime(ts, limit), m.maxTimestampRecord(limit)
	got, last := noRecord, noRecord
	err := d.run(func(t *env.Task) error {
		offset, at, epoch, found, err := l.Reader().OffsetForTime(t, ts, limit)
		if found {
			got = timedRecord{offset, at, epoch}
		}
		if err != nil {
			return err
		}
		offset, at, epoch, found, err = l.Reader().MaxTimestamp(t, limit)
		if found {
			last = timedRecord{offset, at, epoch}
		}
		return err
	}, nil)
	switch {
	case d.failures > 0 || l.Start() != start:
		return nil
	case err != nil:
		return fmt.Errorf("time lookup: %w", err)
	case got != first:
		return fmt.Errorf("the first at %d below %d is %+v, and not %+v", ts, limit, got, first)
	case last != latest:
		return fmt.Errorf("the latest below %d is %+v, and not %+v", limit, last, latest)
	}
	return nil
}
