package streams

import (
	"time"

	"odradek/streams/internal/core"
)

// Grace is how far the records of a join may be out of order in their partitions. The default is 0.
type Grace time.Duration

// JoinWithin combines all pairs of records with the same key whose times differ by at most within.
// A result has the later time of the two. name is that of the join's store.
//
// A record is late, and dropped, if the watermark is past its time plus within plus the grace period.
func (s Stream[K, V]) JoinWithin[R, V2 any](
	name string, other Stream[K, R], within time.Duration, f func(V, R) V2, grace ...Grace,
) Stream[K, V2] {
	return joinStreams(name, s.node, other.node, innerJoiner(f), interval{"Within", within, within}, grace)
}

// LeftJoinWithin is JoinWithin, and also calls f with nil for each record of this stream that has
// no partner. That happens when the watermark passes its time plus within plus the grace period.
func (s Stream[K, V]) LeftJoinWithin[R, V2 any](
	name string, other Stream[K, R], within time.Duration, f func(V, *R) V2, grace ...Grace,
) Stream[K, V2] {
	return joinStreams(name, s.node, other.node, leftJoiner(f), interval{"Within", within, within}, grace)
}

// OuterJoinWithin is LeftJoinWithin for the records of both streams.
func (s Stream[K, V]) OuterJoinWithin[R, V2 any](
	name string, other Stream[K, R], within time.Duration, f func(*V, *R) V2, grace ...Grace,
) Stream[K, V2] {
	return joinStreams(name, s.node, other.node, outerJoiner(f), interval{"Within", within, within}, grace)
}

// JoinBetween is JoinWithin for records of the other stream that are at most before earlier, and at
// most after later, than those of this one. One of the two may be 0.
func (s Stream[K, V]) JoinBetween[R, V2 any](
	name string, other Stream[K, R], before, after time.Duration, f func(V, R) V2, grace ...Grace,
) Stream[K, V2] {
	return joinStreams(name, s.node, other.node, innerJoiner(f), interval{"Between", before, after}, grace)
}

// LeftJoinBetween is LeftJoinWithin with the interval of JoinBetween.
func (s Stream[K, V]) LeftJoinBetween[R, V2 any](
	name string, other Stream[K, R], before, after time.Duration, f func(V, *R) V2, grace ...Grace,
) Stream[K, V2] {
	return joinStreams(name, s.node, other.node, leftJoiner(f), interval{"Between", before, after}, grace)
}

// OuterJoinBetween is OuterJoinWithin with the interval of JoinBetween.
func (s Stream[K, V]) OuterJoinBetween[R, V2 any](
	name string, other Stream[K, R], before, after time.Duration, f func(*V, *R) V2, grace ...Grace,
) Stream[K, V2] {
	return joinStreams(name, s.node, other.node, outerJoiner(f), interval{"Between", before, after}, grace)
}

// interval is the times of the partners of a left record, relative to its own.
type interval struct {
	method        string // the end of its name
	before, after time.Duration
}

func (i interval) String() string {
	if i.before == i.after {
		return formatDuration(i.after)
	}
	return "-" + formatDuration(i.before) + " to " + formatDuration(i.after)
}

// The spaces of a join's store. The first two are joinBuffers.
const (
	leftSpace byte = iota
	rightSpace
	unmatchedSpace      // time, space of the other side, key -> list of values
	rightUnmatchedSpace // the same for the right side, if it closes at other times than the left
)

// streamJoin is what the sides of a join share. Times are in milliseconds.
type streamJoin[K, V any] struct {
	spec       *core.StoreSpec
	keys       Codec[K]
	out        *node[K, V]
	sendResult func(*core.Task, event[K, V])
	lag        lag // of the inputs
	grace      int64
	alone      [2]func(t *core.Task, value []byte) V // by side: the result without a partner
}

// joinInput is the records of one stream.
type joinInput[V any] struct {
	joinBuffer
	values    Codec[V]
	reach     int64 // how much later a partner may be
	unmatched byte  // the space
}

// joinSide handles the records of one stream, which is the left one for its joiner.
type joinSide[K, L, R, V any] struct {
	*streamJoin[K, V]
	joiner[L, R, V]
	in    *node[K, L]
	own   joinInput[L]
	other joinInput[R]
}

func joinStreams[K, L, R, V any](
	name string, left *node[K, L], right *node[K, R], f joiner[L, R, V], i interval, grace []Grace,
) Stream[K, V] {
	separateSides(left.app.topology(), streamSide(&left, name+"-left"), streamSide(&right, name+"-right"))
	out := withTwoInputs[V](left, right, f.name+i.method)
	b := bind(NewStore[K, []byte](name), out, "a "+i.String()+" "+out.op.Name)
	j := &streamJoin[K, V]{
		spec: b.spec, keys: b.keys, out: out, sendResult: out.resultSender(), lag: out.lag,
		grace: out.gracePeriod(grace...),
	}
	before := out.milliseconds("the time difference", i.before, 0)
	after := out.milliseconds("the time difference", i.after, 0)
	width := out.milliseconds("the length of the interval", i.before+i.after, 1)
	l := joinInput[L]{
		newJoinBuffer(b.spec, leftSpace, width, j.grace), left.values.checked(out.app, out.op), after, unmatchedSpace,
	}
	r := joinInput[R]{
		newJoinBuffer(b.spec, rightSpace, width, j.grace), right.values.checked(out.app, out.op), before,
		unmatchedSpace,
	}
	if before != after {
		r.unmatched = rightUnmatchedSpace
	}
	b.spec.Schema.Values, b.spec.UsesTime = l.values.Format+" and "+r.values.Format, true
	if f.keepsRight && before != after {
		j.sendUnmatchedLater(r.unmatched, r.reach)
	}
	if f.keepsLeft {
		j.sendUnmatchedLater(l.unmatched, l.reach)
	}
	(&joinSide[K, L, R, V]{j, f, left, l, r}).attach()
	(&joinSide[K, R, L, V]{j, f.swapped(), right, r, l}).attach()
	return Stream[K, V]{out}
}

func (s *joinSide[K, L, R, V]) attach() {
	s.alone[s.own.space] = func(t *core.Task, value []byte) V {
		return s.join(some(decodeStored(t, s.spec, &s.own.values, value)), optional[R]{})
	}
	s.in.subscribe(s.out.op, s.take)
}

func (s *joinSide[K, L, R, V]) take(t *core.Task, e event[K, L]) {
	if e.noKey && !e.deleted && s.keepsLeft {
		s.out.send(t, event[K, V]{e.key, s.join(some(e.value), optional[R]{}), e.attributes})
		return
	}
	key, value, ok := s.encode(t, e)
	if !ok || !t.Fits(s.spec, len(key)+len(value)+entryOverhead) {
		return
	}
	watermark := s.lag.watermark(t.Watermark())
	if e.time+s.own.reach+s.grace < watermark {
		t.DropLate()
		s.in.sendLate(t, e)
		return
	}
	matched := s.sendPairs(t, e, key, watermark)
	if !matched && s.keepsLeft {
		s.addUnmatched(t, key, item{e.time, value})
	}
	s.own.add(t, key, item{e.time, value}, watermark)
}

func (s *joinSide[K, L, R, V]) encode(t *core.Task, e event[K, L]) (key, value []byte, ok bool) {
	if dropNull(t, e.noKey || e.deleted) {
		return nil, nil, false
	}
	key = s.keys.encode(t, e.key)
	if key != nil {
		value = s.own.values.encode(t, e.value)
	}
	return key, value, value != nil
}

// sendPairs sends a result for each partner of a record, and reports whether there is one.
func (s *joinSide[K, L, R, V]) sendPairs(t *core.Task, e event[K, L], key []byte, watermark int64) bool {
	to := e.time + s.own.reach
	partners := s.other.find(t, make([]item, 0, 8), key, e.time-s.other.reach, to, watermark)
	for _, p := range partners {
		if s.keepsRight {
			if state, k := t.State(s.spec), s.other.unmatchedKey(t, key, p.time); state.Get(k) != nil {
				state.Put(k, nil)
			}
		}
		v := s.join(some(e.value), some(decodeStored(t, s.spec, &s.other.values, p.data)))
		s.out.send(t, event[K, V]{e.key, v, e.at(max(e.time, p.time))})
	}
	return len(partners) > 0
}

func (in *joinInput[V]) unmatchedKey(t *core.Task, key []byte, time int64) []byte {
	return t.Keep(append(core.AppendTimedKey(t.Buffer(), in.unmatched, time, []byte{rightSpace - in.space}), key...))
}

func (s *joinSide[K, L, R, V]) addUnmatched(t *core.Task, key []byte, i item) {
	state, k := t.State(s.spec), s.own.unmatchedKey(t, key, i.time)
	switch list := state.Get(k); {
	case list == nil:
		state.Insert(k, i.appendTo(t.Buffer()))
	case t.Fits(s.spec, len(k)+len(list)+len(i.data)+entryOverhead):
		state.Put(k, i.appendTo(list))
	}
}

// sendUnmatchedLater adds the timer that sends the records of a space that found no partner, oldest
// first. At equal times the right side is first, as in Kafka Streams.
func (j *streamJoin[K, V]) sendUnmatchedLater(space byte, reach int64) {
	wait := reach + j.grace
	j.out.lag = j.out.lag.merged(j.lag.plus(wait))
	next := func(t *core.Task) int64 { return j.lag.due(t.State(j.spec).FirstTime(space), wait+1) }
	j.out.addTimer(core.Timer{Store: j.spec, Next: next, Fire: func(t *core.Task, due int64) {
		k, list := t.State(j.spec).TakeExpired(space, j.lag.watermark(due)-wait)
		if k == nil {
			return
		}
		side, key := rightSpace-k[core.TimedKeyPrefix], decodeStored(t, j.spec, &j.keys, k[core.TimedKeyPrefix+1:])
		for _, i := range storedItems(t, j.spec, nil, list) {
			j.sendResult(t, event[K, V]{key, j.alone[side](t, i.data), attributes{time: i.time}})
		}
	}})
}
