package streams

import (
	"slices"
	"time"

	"odradek/streams/internal/core"
)

// SessionWindows are periods of activity of a key.
type SessionWindows struct{ gap, grace time.Duration }

// Gap returns sessions in which consecutive records are at most this far apart.
func Gap(gap time.Duration) SessionWindows { return SessionWindows{gap: gap} }

// Grace keeps sessions open for records that are out of order. A session closes when its last
// record plus gap and grace period is before the latest time in its partition. The default is 0.
func (w SessionWindows) Grace(grace time.Duration) SessionWindows {
	return SessionWindows{w.gap, grace}
}

// SessionStream is a stream in sessions.
type SessionStream[K, V any] struct {
	node    *node[K, V]
	windows SessionWindows
}

// Sessions groups the records of each key into sessions.
func (s Stream[K, V]) Sessions(w SessionWindows) SessionStream[K, V] {
	return SessionStream[K, V]{s.node, w}
}

// Fold aggregates the values of each session, starting with the zero value of A. If a record
// connects two sessions, merge combines the earlier and the later aggregate. A record whose session
// would be closed is dropped, and counted as late.
func (s SessionStream[K, V]) Fold[A any](store Store[K, A], add func(A, V) A, merge func(A, A) A) WindowTable[K, A] {
	kind := "a session window with a " + formatDuration(s.windows.gap) + " gap"
	f := &sessionFold[K, V, A]{windowFold: newWindowFold(s.node, store, kind), add: add, merge: merge}
	f.gap = f.changes.milliseconds("the gap", s.windows.gap, 1)
	f.grace = f.changes.milliseconds("the grace period", s.windows.grace, 0)
	f.windows = querySessions
	s.node.subscribe(f.changes.op, f.take)
	return f.WindowTable
}

const (
	sessionEndSpace byte = iota // end, start, key -> 1
	sessionSpace                // key -> ordered list of start and row; the row's time is the end
)

// sessionFold aggregates in sessions. Times are in milliseconds.
type sessionFold[K, V, A any] struct {
	windowFold[K, A]
	add        func(A, V) A
	merge      func(A, A) A
	gap, grace int64
}

func (f *sessionFold[K, V, A]) take(t *core.Task, e event[K, V]) {
	key := f.keyOf(t, e.key, e.attributes)
	if key == nil {
		return
	}
	firstOpen := closeClock.advance(t.State(f.spec), e.time-f.gap-f.grace)
	sessions := f.load(t, key)
	from, to := f.reachable(sessions, e.time)
	merged := f.mergeAll(t, sessions[from:to], e.time)
	if merged.end < firstOpen {
		t.DropLate()
		return
	}
	merged.aggregate = f.add(merged.aggregate, e.value)
	if data := t.Keep(f.encodeRow(t, row[A]{some(merged.aggregate), merged.end})); data != nil {
		f.retract(t, e, key, sessions[from:to], merged)
		f.save(t, key, slices.Replace(sessions, from, to, storedWindow{merged.start, merged.end, data}))
		t.State(f.spec).Insert(sessionEndKey(t, merged.start, merged.end, key), []byte{1})
		f.changes.send(t, event[K, windowed[A]]{e.key, merged, e.at(merged.end)})
	}
	f.closeBefore(t, firstOpen)
}

// reachable returns the range of sessions that are within the gap of a time.
func (f *sessionFold[K, V, A]) reachable(sessions []storedWindow, time int64) (from, to int) {
	for from < len(sessions) && sessions[from].end < time-f.gap {
		from++
	}
	for to = from; to < len(sessions) && sessions[to].start <= time+f.gap; {
		to++
	}
	return from, to
}

func (f *sessionFold[K, V, A]) mergeAll(t *core.Task, sessions []storedWindow, time int64) windowed[A] {
	merged := windowed[A]{start: time, end: time}
	for i, s := range sessions {
		aggregate := f.decodeRow(t, s.aggregate).value
		if i > 0 {
			aggregate = f.merge(merged.aggregate, aggregate)
		}
		merged = windowed[A]{min(merged.start, s.start), max(merged.end, s.end), aggregate}
	}
	return merged
}

// retract removes the ends of sessions that were merged, and sends their deletions. As in Kafka
// Streams, there is none if all records of the session have the same time.
func (f *sessionFold[K, V, A]) retract(t *core.Task, e event[K, V], key []byte, sessions []storedWindow, merged windowed[A]) {
	for _, s := range sessions {
		t.State(f.spec).Put(sessionEndKey(t, s.start, s.end, key), nil)
		if merged.start != merged.end && len(f.changes.subscribers) > 0 {
			old := windowed[A]{s.start, s.end, f.decodeRow(t, s.aggregate).value}
			f.changes.send(t, event[K, windowed[A]]{e.key, old, attributes{time: s.end, headers: e.headers, deleted: true}})
		}
	}
}

// closeBefore sends and deletes the sessions that end before a time.
func (f *sessionFold[K, V, A]) closeBefore(t *core.Task, firstOpen int64) {
	for {
		expired, _ := t.State(f.spec).TakeExpired(sessionEndSpace, firstOpen)
		if expired == nil {
			return
		}
		key := expired[core.TimedKeyPrefix+timeLength:]
		// Without transactions, a crash can leave ends and sessions that do not match.
		for s := f.load(t, key); len(s) > 0 && s[0].end <= core.TimeOfKey(expired); s = f.load(t, key) {
			f.sendFinal(t, key, s[0])
			f.save(t, key, s[1:])
		}
	}
}

func sessionEndKey(t *core.Task, start, end int64, key []byte) []byte {
	return t.Keep(append(appendTime(core.AppendTimedKey(t.Buffer(), sessionEndSpace, end, nil), start), key...))
}

func appendSessionKey(dst, key []byte) []byte { return append(append(dst, sessionSpace), key...) }

// load returns the open sessions of a key. They are valid until save is called.
func (f *sessionFold[K, V, A]) load(t *core.Task, key []byte) []storedWindow {
	sessions, err := parseSessions(t.State(f.spec).Get(appendSessionKey(t.Buffer(), key)))
	if err != nil {
		t.Fail(storedError(f.spec, err))
	}
	return sessions
}

func (f *sessionFold[K, V, A]) save(t *core.Task, key []byte, sessions []storedWindow) {
	key = t.Keep(appendSessionKey(t.Buffer(), key))
	list := t.Buffer()
	for _, s := range sessions {
		list = item{s.start, s.aggregate}.appendTo(list)
	}
	t.State(f.spec).Put(key, list)
}

func parseSessions(list []byte) (sessions []storedWindow, err error) {
	items, err := appendItems(make([]item, 0, 4), list)
	for _, i := range items {
		if len(i.data) < timeLength {
			return nil, errTruncated
		}
		sessions = append(sessions, storedWindow{i.time, readTime(i.data), i.data})
	}
	return sessions, err
}

func querySessions(s core.Store, key []byte) ([]storedWindow, error) {
	list, err := s.Get(appendSessionKey(nil, key))
	if err != nil {
		return nil, err
	}
	return parseSessions(list)
}
