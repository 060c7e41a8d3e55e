package streams

import (
	"slices"
	"time"

	"odradek/streams/internal/core"
)

// SessionWindows are periods of activity of a key.
type SessionWindows struct {
	gap, grace time.Duration
	isUnsorted bool
}

// Gap returns sessions in which consecutive records are at most this far apart.
func Gap(gap time.Duration) SessionWindows { return SessionWindows{gap: gap} }

// Grace keeps sessions open for records that are out of order. A session closes when its last
// record plus gap and grace period is before the watermark. The default is 0.
func (w SessionWindows) Grace(grace time.Duration) SessionWindows {
	w.grace = grace
	return w
}

// Unsorted is TimeWindows.Unsorted for sessions.
func (w SessionWindows) Unsorted() SessionWindows {
	w.isUnsorted = true
	return w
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
	f := &sessionFold[K, V, A]{
		windowFold: newWindowFold(s.node, store, kind, Grace(s.windows.grace)), add: add, merge: merge,
	}
	f.gap = f.changes.milliseconds("the gap", s.windows.gap, 1)
	f.margin += f.gap
	f.finals.lag = f.in.lag.plus(f.margin)
	return f.start(f, s.windows.isUnsorted)
}

const (
	sessionEndSpace byte = iota // end, start, key -> 1
	sessionSpace                // key -> ordered list of start and row; the row's time is the end
)

// sessionFold aggregates in sessions. Times are in milliseconds.
type sessionFold[K, V, A any] struct {
	*windowFold[K, V, A]
	add   func(A, V) A
	merge func(A, A) A
	gap   int64
}

func (f *sessionFold[K, V, A]) update(t *core.Task, e event[K, V], key []byte, firstOpen int64) bool {
	sessions := f.load(t, key)
	from, to := reachable(sessions, e.time, f.gap)
	reached := make([]windowed[A], 0, 2)
	for _, s := range sessions[from:to] {
		reached = append(reached, windowed[A]{s.start, s.end, f.decodeRow(t, s.aggregate).value})
	}
	merged := f.mergeAll(reached, e.time)
	if merged.end < firstOpen {
		t.DropLate()
		return false
	}
	merged.aggregate = f.add(merged.aggregate, e.value)
	data := t.Keep(f.encodeRow(t, row[A]{some(merged.aggregate), merged.end}))
	updated := slices.Concat(sessions[:from], []storedWindow{{merged.start, merged.end, data}}, sessions[to:])
	if data != nil && t.Fits(f.spec, entryBytes(key, updated)) {
		f.retract(t, e, key, sessions[from:to], merged)
		f.save(t, key, updated)
		t.State(f.spec).Insert(sessionEndKey(t, merged.start, merged.end, key), []byte{1})
		f.changes.send(t, event[K, windowed[A]]{e.key, merged, e.at(merged.end)})
	}
	return true
}

func entryBytes(key []byte, sessions []storedWindow) int {
	size := len(key)
	for _, s := range sessions {
		size += entryOverhead + len(s.aggregate)
	}
	return size
}

func (f *sessionFold[K, V, A]) preview(sessions []windowed[A], time int64, value V, firstOpen int64) []windowed[A] {
	from, to := reachable(sessions, time, f.gap)
	merged := f.mergeAll(sessions[from:to], time)
	if merged.end < firstOpen {
		return sessions
	}
	merged.aggregate = f.add(merged.aggregate, value)
	return slices.Replace(sessions, from, to, merged)
}

// reachable returns the range of sessions that are within the gap of a time.
func reachable[A any](sessions []windowed[A], time, gap int64) (from, to int) {
	for from < len(sessions) && sessions[from].end < time-gap {
		from++
	}
	for to = from; to < len(sessions) && sessions[to].start <= time+gap; {
		to++
	}
	return from, to
}

func (f *sessionFold[K, V, A]) mergeAll(sessions []windowed[A], time int64) windowed[A] {
	merged := windowed[A]{start: time, end: time}
	for i, s := range sessions {
		if i > 0 {
			s.aggregate = f.merge(merged.aggregate, s.aggregate)
		}
		merged = windowed[A]{min(merged.start, s.start), max(merged.end, s.end), s.aggregate}
	}
	return merged
}

// retract removes the ends of sessions that were merged, and sends their deletions. As in Kafka
// Streams, there is none if all records of the session have the same time.
func (f *sessionFold[K, V, A]) retract(
	t *core.Task, e event[K, V], key []byte, sessions []storedWindow, merged windowed[A],
) {
	for _, s := range sessions {
		t.State(f.spec).Put(sessionEndKey(t, s.start, s.end, key), nil)
		if merged.start != merged.end && len(f.changes.subscribers) > 0 {
			old := windowed[A]{s.start, s.end, f.decodeRow(t, s.aggregate).value}
			f.changes.send(t,
				event[K, windowed[A]]{e.key, old, attributes{time: s.end, headers: e.headers, deleted: true}})
		}
	}
}

func (f *sessionFold[K, V, A]) nextClose(s *core.State) int64 {
	return min(s.FirstTime(sessionEndSpace), core.Never-1) + 1
}

func (f *sessionFold[K, V, A]) closeFirst(t *core.Task, firstOpen int64) bool {
	expired, _ := t.State(f.spec).TakeExpired(sessionEndSpace, firstOpen)
	if expired == nil {
		return false
	}
	key := expired[core.TimedKeyPrefix+timeLength:]
	// Without transactions, a crash can leave ends and sessions that do not match.
	for s := f.load(t, key); len(s) > 0 && s[0].end <= core.TimeOfKey(expired); s = f.load(t, key) {
		f.sendFinal(t, key, s[0])
		f.save(t, key, s[1:])
	}
	return true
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

func (*sessionFold[K, V, A]) stored(s core.View, key []byte) ([]storedWindow, error) {
	list, err := s.Get(appendSessionKey(nil, key))
	if err != nil {
		return nil, err
	}
	return parseSessions(list)
}
