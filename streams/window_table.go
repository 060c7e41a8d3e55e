package streams

import (
	"fmt"
	"time"

	"odradek/streams/internal/core"
)

// Span is the time of a window. A tumbling or hopping window excludes its End. A session starts
// with its first record and ends with its last one.
type Span struct{ Start, End time.Time }

// WindowTable has an aggregate for each key and open window.
type WindowTable[K, A any] struct{ changes, finals *node[K, windowed[A]] }

type windowed[A any] struct {
	start, end int64
	aggregate  A
}

// storedWindow is a window with its encoded row.
type storedWindow = windowed[[]byte]

func (w windowed[A]) span() Span { return Span{toTime(w.start), toTime(w.end)} }

// closeClock is the stream time minus the grace period, and minus the gap of sessions. Storing
// this difference keeps windows closed when the grace period is raised.
var closeClock = newClock(0)

// Final returns one record for each window, when it closes. f returns its key and value.
//
// Only a newer record in the same partition closes a window, with any key. The wall clock does
// not: the last windows of an idle partition stay open.
func (w WindowTable[K, A]) Final[K2, V any](f func(K, Span, A) (K2, V)) Stream[K2, V] {
	return windowResults(w.finals, "Final", f)
}

// Changes returns a record for each update of a window. f returns its key and value. When a session
// grows or is merged, there is first a deletion of the key that f returns for the old session.
func (w WindowTable[K, A]) Changes[K2, V any](f func(K, Span, A) (K2, V)) Stream[K2, V] {
	return windowResults(w.changes, "Changes", f)
}

func windowResults[K, A, K2, V any](in *node[K, windowed[A]], name string, f func(K, Span, A) (K2, V)) Stream[K2, V] {
	out := withNewKeys[K2, V](in, name)
	in.subscribe(out.op, func(t *core.Task, e event[K, windowed[A]]) {
		key, value := f(e.key, e.value.span(), e.value.aggregate)
		if e.deleted {
			value = *new(V)
		}
		out.send(t, event[K2, V]{key, value, e.attributes})
	})
	return Stream[K2, V]{out}
}

// windowFold is what all folds of windows share.
type windowFold[K, A any] struct {
	*binding[K, A]
	WindowTable[K, A]
}

func newWindowFold[K, V, A any](in *node[K, V], store Store[K, A], kind string) windowFold[K, A] {
	out := withSameKeys[windowed[A]](in, "Fold")
	return windowFold[K, A]{bind(store, out, kind), WindowTable[K, A]{out, new(*out)}}
}

// keyOf returns the encoded key of a record, or nil if the record is dropped.
func (f *windowFold[K, A]) keyOf(t *core.Task, key K, a attributes) []byte {
	if dropNull(t, a.noKey || a.deleted) {
		return nil
	}
	return f.keys.encode(t, key)
}

func (f *windowFold[K, A]) sendFinal(t *core.Task, key []byte, w storedWindow) {
	if len(f.finals.subscribers) > 0 {
		r := f.decodeRow(t, w.aggregate)
		f.finals.send(t, event[K, windowed[A]]{decodeStored(t, f.spec, &f.keys, key), windowed[A]{w.start, w.end, r.value}, attributes{time: r.time}})
	}
}

// milliseconds converts a parameter of the node's operator.
func (n *node[K, V]) milliseconds(parameter string, d time.Duration, least int64) int64 {
	if d%time.Millisecond != 0 || d.Milliseconds() < least {
		n.app.mistake(n.op, "%s is %v, but must be whole milliseconds and at least %d ms", parameter, d, least)
	}
	return d.Milliseconds()
}

// formatDuration returns a text for a core.Schema.
func formatDuration(d time.Duration) string {
	switch {
	case d%time.Hour == 0:
		return fmt.Sprintf("%d h", d/time.Hour)
	case d%time.Minute == 0:
		return fmt.Sprintf("%d min", d/time.Minute)
	case d%time.Second == 0:
		return fmt.Sprintf("%d s", d/time.Second)
	}
	return fmt.Sprintf("%d ms", d.Milliseconds())
}
