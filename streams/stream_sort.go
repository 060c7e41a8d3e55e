package streams

import (
	"encoding/binary"
	"time"

	"odradek/streams/internal/core"
)

// Sort returns the records in the order of their times, and at equal times in that of their source
// partitions and offsets. It keeps each one in the store `name` until the watermark has passed its time
// by the grace period. Older records pass at once.
//
// Without Sort, operators get the records of each input partition in the order of their offsets.
func (s Stream[K, V]) Sort(name string, grace time.Duration) Stream[K, V] {
	in := separate(s.node, name)
	out := withSameKeys[V](in, "Sort")
	b := bind(NewStore[K, V](name).Codec(in.keys, in.values), out, "a sort buffer")
	b.spec.NeedsNoPast = true
	buffer := &sortBuffer[K, V]{b.spec, b.keys, b.values, in.lag, out.gracePeriod(Grace(grace))}
	out.lag = in.lag.plus(buffer.grace)
	in.subscribe(out.op, func(t *core.Task, e event[K, V]) {
		if !buffer.hold(t, e) {
			out.send(t, e)
		}
	})
	send := out.resultSender()
	out.addTimer(core.Timer{Store: b.spec, Next: buffer.next, Fire: func(t *core.Task, due int64) {
		buffer.release(t, due, send)
	}})
	return Stream[K, V]{out}
}

const sortSpace byte = 2 // time, position without its time, number -> record

var sortCounter = newClock(sortSpace)

// sortBuffer keeps records until no earlier one can come within the grace period.
type sortBuffer[K, V any] struct {
	spec   *core.StoreSpec
	keys   Codec[K]
	values Codec[V]
	lag    lag
	grace  int64
}

// hold reports whether the buffer has taken a record. It leaves those that are due already.
func (b *sortBuffer[K, V]) hold(t *core.Task, e event[K, V]) bool {
	if e.time+b.grace < b.lag.watermark(t.Watermark()) {
		return false
	}
	r, ok := encodeEvent(t, &b.keys, &b.values, e)
	if !ok {
		return true
	}
	state := t.State(b.spec)
	key := t.Origin.At.AppendTieBreaker(core.AppendTimedKey(t.Buffer(), sortSpace, e.time, nil))
	key = t.Keep(binary.BigEndian.AppendUint64(key, uint64(sortCounter.increment(state))))
	if value := appendRecord(t.Buffer(), r); t.Fits(b.spec, len(key)+len(value)) {
		state.Insert(key, value)
	}
	return true
}

func (b *sortBuffer[K, V]) next(t *core.Task) int64 {
	return b.lag.due(t.State(b.spec).FirstTime(sortSpace), b.grace+1)
}

// release passes on some of the records that are due at a watermark of the task.
func (b *sortBuffer[K, V]) release(t *core.Task, due int64, take func(*core.Task, event[K, V])) {
	for range firedAtOnce {
		key, value := t.State(b.spec).TakeExpired(sortSpace, b.lag.watermark(due)-b.grace)
		if key == nil {
			return
		}
		r, err := parseRecord(key, value)
		var e event[K, V]
		if err == nil {
			e, err = decodeEvent(&b.keys, &b.values, &r)
		}
		if err != nil {
			t.Fail(storedError(b.spec, err))
			return
		}
		t.Origin.Result = func() core.Record { return r }
		take(t, e)
	}
}

// scan visits the committed records with a key, in order.
func (b *sortBuffer[K, V]) scan(v core.View, key []byte, visit func(time int64, value V)) error {
	var held []core.Record
	var parseErr error
	err := v.Scan([]byte{sortSpace}, []byte{sortSpace + 1}, func(k, value []byte) bool {
		var r core.Record
		r, parseErr = parseRecord(k, value)
		if parseErr == nil && string(r.Key) == string(key) {
			held = append(held, core.Record{Time: r.Time, Value: append([]byte{}, r.Value...)})
		}
		return parseErr == nil
	})
	for i := 0; i < len(held) && parseErr == nil; i++ {
		var value V
		value, parseErr = b.values.Decode(held[i].Value)
		if parseErr == nil {
			visit(held[i].Time, value)
		}
	}
	if parseErr != nil {
		return storedError(b.spec, parseErr)
	}
	return err
}

// appendRecord encodes the key, the value and the headers of a record.
func appendRecord(dst []byte, r core.Record) []byte {
	dst = appendField(appendField(dst, r.Key), r.Value)
	for _, h := range r.Headers {
		dst = appendField(appendField(dst, []byte(h.Key)), h.Value)
	}
	return dst
}

// parseRecord decodes an entry with a timed key. The record refers to data.
func parseRecord(timedKey, data []byte) (core.Record, error) {
	fields := fieldReader{rest: data}
	r := core.Record{Time: core.TimeOfKey(timedKey), Key: fields.next(), Value: fields.next()}
	for len(fields.rest) > 0 {
		r.Headers = append(r.Headers, Header{Key: string(fields.next()), Value: fields.next()})
	}
	return r, fields.err
}
