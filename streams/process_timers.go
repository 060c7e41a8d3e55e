package streams

import (
	"context"
	"errors"
	"time"

	"odradek/streams/internal/core"
)

// Timer is a call of the timer function of ProcessWithTimers. Equal timers are one timer.
type Timer[K any] struct {
	Key K
	// Time is rounded down to milliseconds. A timer fires when the watermark passes it, after the
	// records that have this time.
	Time time.Time
	// WallClock makes it fire by the clock of the instance instead. Its results then depend on timing.
	WallClock bool
}

// The spaces of the store of timers. Each has: time, key -> 1.
const (
	eventTimerSpace byte = iota
	wallTimerSpace
)

// ProcessWithTimers is ProcessWith, and calls onTimer once for each timer that one of the functions has
// set with State.SetTimer. Timers are kept in the store NAME-timers, and fire in the order of their times.
// What onTimer emits has the time of the timer, or for one of the wall clock, the watermark.
func (s Stream[K, V]) ProcessWithTimers[S, K2, V2 any](store Store[K, S],
	onRecord func(ctx context.Context, r Record[K, V], state State[K, S], emit func(K2, V2)) error,
	onTimer func(ctx context.Context, timer Timer[K], state State[K, S], emit func(K2, V2)) error,
) Stream[K2, V2] {
	p := newProcessor[K2, V2](s.node, "ProcessWithTimers", store)
	timers := NewStore[K, []byte](store.name+"-timers").Codec(p.state.store.keys, Codec[[]byte]{})
	p.state.timers = bind(timers, p.keyed, "timers").spec
	p.callForRecords(onRecord)
	for _, isWallClock := range []bool{false, true} {
		q := &timerQueue[K, V, S, K2, V2]{p, isWallClock, onTimer, p.out.resultSender()}
		p.out.addTimer(core.Timer{Store: p.state.timers, IsWallClock: isWallClock, Next: q.next, Fire: q.fire})
	}
	return Stream[K2, V2]{p.out}
}

// timerQueue is the timers of one clock.
type timerQueue[K, V, S, K2, V2 any] struct {
	*processor[K, V, S, K2, V2]
	isWallClock bool
	onTimer     func(context.Context, Timer[K], State[K, S], func(K2, V2)) error
	send        func(*core.Task, event[K2, V2])
}

func timerSpace(isWallClock bool) byte {
	if isWallClock {
		return wallTimerSpace
	}
	return eventTimerSpace
}

func (q *timerQueue[K, V, S, K2, V2]) next(t *core.Task) int64 {
	first := t.State(q.state.timers).FirstTime(timerSpace(q.isWallClock))
	if q.isWallClock {
		return first
	}
	return q.state.lag.due(first, 1)
}

func (q *timerQueue[K, V, S, K2, V2]) fire(t *core.Task, _ int64) {
	state := q.state
	entry, _ := t.State(state.timers).TakeExpired(timerSpace(q.isWallClock), core.Never)
	if entry == nil {
		return
	}
	key := entry[core.TimedKeyPrefix:]
	state.task, state.time = t, core.TimeOfKey(entry)
	timer := Timer[K]{decodeStored(t, state.timers, &state.store.keys, key), toTime(state.time), q.isWallClock}
	if q.isWallClock {
		state.time = state.lag.watermark(t.Watermark())
	}
	t.Origin.Result = func() core.Record {
		return core.Record{Key: key, Value: []byte(timer.Time.Format(time.RFC3339Nano))}
	}
	emit := func(key K2, value V2) { q.send(t, event[K2, V2]{key, value, attributes{time: state.time}}) }
	if err := q.onTimer(t.Context(), timer, state, emit); err != nil {
		t.Reject(err)
	}
}

// SetTimer adds a timer. One whose time has passed fires after the function has returned. It needs
// ProcessWithTimers.
func (s State[K, V]) SetTimer(timer Timer[K]) {
	if key := s.timerKey(timer); key != nil {
		s.task.State(s.timers).InsertOrPut(key, []byte{1})
	}
}

// DeleteTimer removes a timer if it exists.
func (s State[K, V]) DeleteTimer(timer Timer[K]) {
	if key := s.timerKey(timer); key != nil {
		s.task.State(s.timers).Put(key, nil)
	}
}

var errNoTimers = errors.New("timers need ProcessWithTimers")

func (s State[K, V]) timerKey(timer Timer[K]) []byte {
	if s.timers == nil {
		s.task.Fail(errNoTimers)
		return nil
	}
	key := s.store.keys.encode(s.task, timer.Key)
	if key == nil || !s.task.Fits(s.timers, core.TimedKeyPrefix+len(key)+1) {
		return nil
	}
	return timedKey(s.task, timerSpace(timer.WallClock), min(max(timer.Time.UnixMilli(), 0), core.MaxTime), key)
}

// Watermark returns the event time that all inputs have reached.
func (s State[K, V]) Watermark() time.Time { return toTime(s.lag.watermark(s.task.Watermark())) }

// Now returns the time of the wall clock. In Test that is the clock of the Driver.
func (s State[K, V]) Now() time.Time { return s.task.Host().Now() }
