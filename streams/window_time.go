package streams

import (
	"cmp"
	"slices"
	"time"

	"odradek/streams/internal/core"
)

// TimeWindows are windows of a fixed size, aligned to 1970-01-01 UTC.
type TimeWindows struct {
	size, advance, grace time.Duration
	isUnsorted           bool
}

// Tumbling returns windows that do not overlap.
func Tumbling(size time.Duration) TimeWindows { return Hopping(size, size) }

// Hopping returns windows of which a new one starts after each advance.
func Hopping(size, advance time.Duration) TimeWindows {
	return TimeWindows{size: size, advance: advance}
}

// Grace keeps windows open for records that are out of order. A window closes when its end plus
// the grace period is at or before the watermark. The default is 0.
func (w TimeWindows) Grace(grace time.Duration) TimeWindows {
	w.grace = grace
	return w
}

// Unsorted lets the fold add records as they arrive. Otherwise, if only its final results are used, it
// stores each record for the grace period, to add them in the order of their times. Call it if that
// order does not matter, as for a count.
func (w TimeWindows) Unsorted() TimeWindows {
	w.isUnsorted = true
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
	f := &timeFold[K, V, A]{
		windowFold: newWindowFold(s.node, store, s.windows.kind(), Grace(s.windows.grace)), add: add,
	}
	f.size = f.changes.milliseconds("the size of the window", s.windows.size, 1)
	f.advance = f.changes.milliseconds("the advance", s.windows.advance, 1)
	if f.advance > f.size {
		s.node.app.mistake(f.changes.op, "the advance must not exceed the size of the window")
	}
	f.finals.lag = lag{f.in.lag.most() + f.margin + f.size - f.advance, f.advance} // the start of the first open window
	return f.start(f, s.windows.isUnsorted)
}

const windowSpace byte = 0 // start, key -> row

// timeFold aggregates in tumbling or hopping windows. Times are in milliseconds.
type timeFold[K, V, A any] struct {
	*windowFold[K, V, A]
	add           func(A, V) A
	size, advance int64
}

// firstStart returns the start of the first window that contains a time.
func (f *timeFold[K, V, A]) firstStart(time int64) int64 {
	return max(0, time-f.size+f.advance) / f.advance * f.advance
}

func (f *timeFold[K, V, A]) update(t *core.Task, e event[K, V], key []byte, closed int64) bool {
	first := f.firstStart(e.time)
	for start := first; start <= e.time; start += f.advance {
		if start+f.size <= closed {
			t.DropLate()
		} else {
			f.updateWindow(t, e, timedKey(t, windowSpace, start, key), start)
		}
	}
	return first+f.size > closed
}

func (f *timeFold[K, V, A]) updateWindow(t *core.Task, e event[K, V], key []byte, start int64) {
	old := f.decodeRow(t, t.State(f.spec).GetInBucket(key))
	r := row[A]{some(f.add(old.value, e.value)), max(old.time, e.time)}
	switch data := f.encodeRow(t, r); {
	case data == nil || !t.Fits(f.spec, len(key)+len(data)):
		return
	case old.ok:
		t.State(f.spec).Put(key, data)
	default:
		t.State(f.spec).Insert(key, data)
	}
	f.changes.send(t, event[K, windowed[A]]{e.key, windowed[A]{start, start + f.size, r.value}, e.at(r.time)})
}

func (f *timeFold[K, V, A]) nextClose(s *core.State) int64 {
	return min(s.FirstTime(windowSpace), core.Never-f.size) + f.size
}

func (f *timeFold[K, V, A]) closeFirst(t *core.Task, closed int64) bool {
	key, data := t.State(f.spec).TakeExpired(windowSpace, closed-f.size+1)
	if key != nil {
		start := core.TimeOfKey(key)
		f.sendFinal(t, key[core.TimedKeyPrefix:], storedWindow{start, start + f.size, data})
	}
	return key != nil
}

func (f *timeFold[K, V, A]) preview(windows []windowed[A], time int64, value V, closed int64) []windowed[A] {
	for start := max(f.firstStart(time), f.firstStart(closed)); start <= time; start += f.advance {
		i, exists := slices.BinarySearchFunc(windows, start, func(w windowed[A], start int64) int {
			return cmp.Compare(w.start, start)
		})
		if !exists {
			windows = slices.Insert(windows, i, windowed[A]{start: start, end: start + f.size})
		}
		windows[i].aggregate = f.add(windows[i].aggregate, value)
	}
	return windows
}

// stored looks for a key in each window that has any key.
func (f *timeFold[K, V, A]) stored(s core.View, key []byte) (windows []storedWindow, err error) {
	for start := int64(0); ; start++ {
		found := false
		err := s.Scan(core.AppendTimedKey(nil, windowSpace, start, nil), []byte{windowSpace + 1},
			func(k, _ []byte) bool {
				found = len(k) >= core.TimedKeyPrefix
				if found {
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
