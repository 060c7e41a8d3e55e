package streams

import (
	"time"

	"odradek/streams/internal/core"
	"odradek/streams/internal/mutant"
)

// Grace is how long a join of streams waits for records that are out of order. The default is 0.
type Grace time.Duration

// JoinWithin combines all pairs of records with the same key whose times differ by at most within.
// A result has the later time of the two. name is that of the join's store.
//
// A record can be found until its own stream has advanced by twice within, plus the grace period.
func (s Stream[K, V]) JoinWithin[R, V2 any](name string, other Stream[K, R], within time.Duration, f func(V, R) V2, grace ...Grace) Stream[K, V2] {
	return joinStreams(name, s.node, other.node, innerJoiner(f), within, grace)
}

// LeftJoinWithin is JoinWithin, and also calls f with nil for each record of this stream that has
// no partner. That happens when a record arrives that is newer by more than within plus the grace
// period.
func (s Stream[K, V]) LeftJoinWithin[R, V2 any](name string, other Stream[K, R], within time.Duration, f func(V, *R) V2, grace ...Grace) Stream[K, V2] {
	return joinStreams(name, s.node, other.node, leftJoiner(f), within, grace)
}

// OuterJoinWithin is LeftJoinWithin for the records of both streams.
func (s Stream[K, V]) OuterJoinWithin[R, V2 any](name string, other Stream[K, R], within time.Duration, f func(*V, *R) V2, grace ...Grace) Stream[K, V2] {
	return joinStreams(name, s.node, other.node, outerJoiner(f), within, grace)
}

// The spaces of a join's store. The first two are joinBuffers.
const (
	leftSpace byte = iota
	rightSpace
	unmatchedSpace // time, space of the side, key -> list of values
)

var joinClock = newClock(unmatchedSpace) // the latest time of both sides

// streamJoin is what the sides of a join share. Times are in milliseconds.
type streamJoin[K, V any] struct {
	spec          *core.StoreSpec
	keys          Codec[K]
	out           *node[K, V]
	within, grace int64
	alone         [2]func(t *core.Task, value []byte) V // by side: the result without a partner
}

// joinSide handles the records of one stream, which is the left one for its joiner.
type joinSide[K, L, R, V any] struct {
	*streamJoin[K, V]
	joiner[L, R, V]
	own, other  joinBuffer
	ownValues   Codec[L]
	otherValues Codec[R]
}

func joinStreams[K, L, R, V any](name string, left *node[K, L], right *node[K, R], f joiner[L, R, V], within time.Duration, grace []Grace) Stream[K, V] {
	out := withTwoInputs[V](left, right, f.name+"Within")
	b := bind(NewStore[K, []byte](name), out, "a "+formatDuration(within)+" "+out.op.Name)
	j := &streamJoin[K, V]{spec: b.spec, keys: b.keys, out: out, within: out.milliseconds("the time difference", within, 1)}
	for _, g := range grace {
		j.grace = out.milliseconds("the grace period", time.Duration(g), 0)
	}
	leftValues, rightValues := left.values.checked(out.app, out.op), right.values.checked(out.app, out.op)
	b.spec.Schema.Values = leftValues.Format + " and " + rightValues.Format
	l, r := newJoinBuffer(b.spec, leftSpace, j.within, j.grace), newJoinBuffer(b.spec, rightSpace, j.within, j.grace)
	(&joinSide[K, L, R, V]{j, f, l, r, leftValues, rightValues}).attach(left)
	(&joinSide[K, R, L, V]{j, f.swapped(), r, l, rightValues, leftValues}).attach(right)
	return Stream[K, V]{out}
}

func (s *joinSide[K, L, R, V]) attach(in *node[K, L]) {
	s.alone[s.own.space] = func(t *core.Task, value []byte) V {
		return s.join(some(decodeStored(t, s.spec, &s.ownValues, value)), optional[R]{})
	}
	in.subscribe(s.out.op, s.take)
}

func (s *joinSide[K, L, R, V]) take(t *core.Task, e event[K, L]) {
	var now int64
	isOuter := s.keepsLeft || s.keepsRight
	if isOuter {
		now = joinClock.advance(t.State(s.spec), e.time)
	}
	if e.noKey && !e.deleted && s.keepsLeft {
		s.sendAlone(t, e)
		return
	}
	key, value, ok := s.encode(t, e)
	if !ok {
		return
	}
	if isOuter && e.time == now {
		s.sendUnmatched(t, now-s.within-s.grace)
	}
	if matched := s.sendPairs(t, e, key); !matched && s.keepsLeft {
		if e.time+s.within < now {
			s.sendAlone(t, e)
		} else {
			s.addUnmatched(t, key, item{e.time, value})
		}
	}
	s.own.add(t, key, item{e.time, value})
}

func (s *joinSide[K, L, R, V]) encode(t *core.Task, e event[K, L]) (key, value []byte, ok bool) {
	if dropNull(t, e.noKey || e.deleted) {
		return nil, nil, false
	}
	if key = s.keys.encode(t, e.key); key != nil {
		value = s.ownValues.encode(t, e.value)
	}
	return key, value, value != nil
}

func (s *joinSide[K, L, R, V]) sendAlone(t *core.Task, e event[K, L]) {
	s.out.send(t, event[K, V]{e.key, s.join(some(e.value), optional[R]{}), e.attributes})
}

// sendPairs sends a result for each partner of a record, and reports whether there is one.
func (s *joinSide[K, L, R, V]) sendPairs(t *core.Task, e event[K, L], key []byte) bool {
	to := e.time + s.within
	if mutant.Active == mutant.OneSidedJoin {
		to = e.time
	}
	partners := s.other.find(t, make([]item, 0, 8), key, e.time-s.within, to)
	for _, p := range partners {
		if s.keepsRight {
			if state, k := t.State(s.spec), unmatchedKey(t, s.other.space, key, p.time); state.Get(k) != nil {
				state.Put(k, nil)
			}
		}
		v := s.join(some(e.value), some(decodeStored(t, s.spec, &s.otherValues, p.data)))
		s.out.send(t, event[K, V]{e.key, v, e.at(max(e.time, p.time))})
	}
	return len(partners) > 0
}

func unmatchedKey(t *core.Task, side byte, key []byte, time int64) []byte {
	return t.Keep(append(core.AppendTimedKey(t.Buffer(), unmatchedSpace, time, []byte{rightSpace - side}), key...))
}

func (s *joinSide[K, L, R, V]) addUnmatched(t *core.Task, key []byte, i item) {
	state, k := t.State(s.spec), unmatchedKey(t, s.own.space, key, i.time)
	if list := state.Get(k); list != nil {
		state.Put(k, i.appendTo(list))
	} else {
		state.Insert(k, i.appendTo(t.Buffer()))
	}
}

// sendUnmatched sends the records before a time that found no partner, oldest first. At equal
// times the right side is first, as in Kafka Streams.
func (j *streamJoin[K, V]) sendUnmatched(t *core.Task, before int64) {
	for {
		k, list := t.State(j.spec).TakeExpired(unmatchedSpace, before)
		if k == nil {
			return
		}
		side, key := rightSpace-k[core.TimedKeyPrefix], decodeStored(t, j.spec, &j.keys, k[core.TimedKeyPrefix+1:])
		for _, i := range storedItems(t, j.spec, nil, list) {
			j.out.send(t, event[K, V]{key, j.alone[side](t, i.data), attributes{time: i.time}})
		}
	}
}
