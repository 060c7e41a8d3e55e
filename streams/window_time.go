package streams

import (
	"time"

	"odradek/streams/internal/core"
	"odradek/streams/internal/mutant"
)

// TimeWindows are windows of a fixed size, aligned to 1970-01-01 UTC.
type TimeWindows struct{ size, advance, grace time.Duration }

// Tumbling returns windows that do not overlap.
func Tumbling(size time.Duration) TimeWindows { return Hopping(size, size) }

// Hopping returns windows of which a new one starts after each advance.
func Hopping(size, advance time.Duration) TimeWindows {
	return TimeWindows{size: size, advance: advance}
}

// Grace keeps windows open for records that are out of order. A window closes when its end plus
// the grace period is at or before the latest time in its partition. The default is 0.
func (w TimeWindows) Grace(grace time.Duration) TimeWindows {
	w.grace = grace
	return w
}

func (w TimeWindows) kind() string {
	if w.advance == w.size {
		return "a " + formatDuration(w.size) + " window"
	}
	return "a " + formatDuration(w.size) + " window every " + formatDuration(w.advance)
}

// WindowedStream is a stream in tumbling or hopping windows.
type WindowedStream[K, V any] struct {
	node    *node[K, V]
	windows TimeWindows
}

// Window groups the records of each key by their event time.
func (s Stream[K, V]) Window(w TimeWindows) WindowedStream[K, V] {
	return WindowedStream[K, V]{s.node, w}
}

// Fold aggregates the values of each key and window, starting with the zero value of A. Records
// for closed windows are dropped, and counted as late.
func (s WindowedStream[K, V]) Fold[A any](store Store[K, A], add func(A, V) A) WindowTable[K, A] {
	f := &timeFold[K, V, A]{windowFold: newWindowFold(s.node, store, s.windows.kind()), add: add}
	f.size = f.changes.milliseconds("the size of the window", s.windows.size, 1)
	f.advance = f.changes.milliseconds("the advance", s.windows.advance, 1)
	f.grace = f.changes.milliseconds("the grace period", s.windows.grace, 0)
	if f.advance > f.size {
		s.node.app.mistake(f.changes.op, "the advance must not exceed the size of the window")
	}
	f.windows = f.query
	s.node.subscribe(f.changes.op, f.take)
	return f.WindowTable
}

const windowSpace byte = 0 // start, key -> row

// timeFold aggregates in tumbling or hopping windows. Times are in milliseconds.
type timeFold[K, V, A any] struct {
	windowFold[K, A]
	add                  func(A, V) A
	size, advance, grace int64
}

func (f *timeFold[K, V, A]) take(t *core.Task, e event[K, V]) {
	key, now := f.keyOf(t, e.key, e.attributes), e.time
	if key == nil {
		return
	}
	if mutant.Active == mutant.WallClock {
		now = max(now, t.Host().Now().UnixMilli())
	}
	firstOpen := closeClock.advance(t.State(f.spec), now-f.grace) - f.size + 1
	for start := max(0, e.time-f.size+f.advance) / f.advance * f.advance; start <= e.time; start += f.advance {
		if start < firstOpen {
			t.DropLate()
		} else {
			f.update(t, e, timedKey(t, windowSpace, start, key), start)
		}
	}
	f.closeBefore(t, firstOpen)
}

func (f *timeFold[K, V, A]) update(t *core.Task, e event[K, V], key []byte, start int64) {
	old := f.decodeRow(t, t.State(f.spec).GetInBucket(key))
	r := row[A]{some(f.add(old.value, e.value)), max(old.time, e.time)}
	switch data := f.encodeRow(t, r); {
	case data == nil:
		return
	case old.ok:
		t.State(f.spec).Put(key, data)
	default:
		t.State(f.spec).Insert(key, data)
	}
	f.changes.send(t, event[K, windowed[A]]{e.key, windowed[A]{start, start + f.size, r.value}, e.at(r.time)})
}

// closeBefore sends and deletes the windows that start before a time.
func (f *timeFold[K, V, A]) closeBefore(t *core.Task, firstOpen int64) {
	for {
		key, data := t.State(f.spec).TakeExpired(windowSpace, firstOpen)
		if key == nil {
			return
		}
		start := core.TimeOfKey(key)
		f.sendFinal(t, key[core.TimedKeyPrefix:], storedWindow{start, start + f.size, data})
	}
}

// query looks for a key in each window that has any key.
func (f *timeFold[K, V, A]) query(s core.Store, key []byte) (windows []storedWindow, err error) {
	for start := int64(0); ; start++ {
		found := false
		err := s.Scan(core.AppendTimedKey(nil, windowSpace, start, nil), []byte{windowSpace + 1}, func(k, _ []byte) bool {
			if found = len(k) >= core.TimedKeyPrefix; found {
				start = core.TimeOfKey(k)
			}
			return false
		})
		if err != nil || !found {
			return windows, err
		}
		if data, err := s.Get(core.AppendTimedKey(nil, windowSpace, start, key)); err != nil {
			return nil, err
		} else if data != nil {
			windows = append(windows, storedWindow{start, start + f.size, data})
		}
	}
}
