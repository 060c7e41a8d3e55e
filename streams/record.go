package streams

import (
	"fmt"
	"time"

	"odradek/streams/internal/core"
)

// Header is a header of a record. It has the fields Key and Value.
type Header = core.Header

// Record is a record of a stream.
type Record[K, V any] struct {
	Key     K
	Value   V
	Time    time.Time // event time, in UTC and whole milliseconds
	Headers []Header
	NoKey   bool // the key is null, and Key is zero
	Deleted bool // the value is null, and Value is zero
}

// event is a Record between operators.
type event[K, V any] struct {
	key   K
	value V
	attributes
}

type attributes struct {
	time           int64 // in milliseconds since 1970
	headers        []Header
	noKey, deleted bool
}

func toTime(ms int64) time.Time { return time.UnixMilli(ms).UTC() }

func (e event[K, V]) record() Record[K, V] {
	return Record[K, V]{e.key, e.value, toTime(e.time), e.headers, e.noKey, e.deleted}
}

func decodeEvent[K, V any](keys *Codec[K], values *Codec[V], r *core.Record) (e event[K, V], err error) {
	e.attributes = attributes{r.Time, r.Headers, r.Key == nil, r.Value == nil}
	if !e.noKey {
		e.key, err = keys.Decode(r.Key)
		if err != nil {
			return e, fmt.Errorf("decode the key as %s: %w", keys.Format, err)
		}
	}
	if !e.deleted {
		e.value, err = values.Decode(r.Value)
		if err != nil {
			return e, fmt.Errorf("decode the value as %s: %w", values.Format, err)
		}
	}
	return e, nil
}

// encodeEvent rejects the record that is being processed, and returns false, if it fails.
func encodeEvent[K, V any](t *core.Task, keys *Codec[K], values *Codec[V], e event[K, V]) (r core.Record, ok bool) {
	r = core.Record{Time: e.time, Headers: e.headers}
	if !e.noKey {
		r.Key = keys.encode(t, e.key)
		if r.Key == nil {
			return r, false
		}
	}
	if !e.deleted {
		r.Value = values.encode(t, e.value)
	}
	return r, e.deleted || r.Value != nil
}

// at returns the attributes of a result that has a key and a value.
func (a attributes) at(time int64) attributes { return attributes{time: time, headers: a.headers} }

// dropNull counts a dropped record if isNull is true, and returns isNull.
func dropNull(t *core.Task, isNull bool) bool {
	if isNull {
		t.Counts.Null++
	}
	return isNull
}

// optional is a value that may be absent.
type optional[V any] struct {
	value V
	ok    bool
}

func some[V any](v V) optional[V] { return optional[V]{v, true} }

func (o optional[V]) pointer() *V {
	if !o.ok {
		return nil
	}
	return new(o.value)
}
