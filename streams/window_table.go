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

// Final returns one record for each window, when the watermark closes it. f returns its key and value.
// It has the latest time of the window's records. Call Repartition before an operator with state.
//
// Without newer records the watermark does not advance, unless App.FollowWallClock is called.
func (w WindowTable[K, A]) Final[K2, V any](f func(K, Span, A) (K2, V)) Stream[K2, V] {
	return windowResults(w.finals, withNewKeys[K2, V](w.finals, "Final"), f)
}

// FinalValues is Final with the key of the window, so the results need no repartitioning.
func (w WindowTable[K, A]) FinalValues[V any](f func(K, Span, A) V) Stream[K, V] {
	return windowResults(w.finals, withSameKeys[V](w.finals, "FinalValues"), func(key K, span Span, a A) (K, V) {
		return key, f(key, span, a)
	})
}

// Changes returns a record for each update of a window. f returns its key and value. When a session
// grows or is merged, there is first a deletion of the key that f returns for the old session.
func (w WindowTable[K, A]) Changes[K2, V any](f func(K, Span, A) (K2, V)) Stream[K2, V] {
	return windowResults(w.changes, withNewKeys[K2, V](w.changes, "Changes"), f)
}

func windowResults[K, A, K2, V any](
	in *node[K, windowed[A]], out *node[K2, V], f func(K, Span, A) (K2, V),
) Stream[K2, V] {
	send := out.resultSender()
	in.subscribe(out.op, func(t *core.Task, e event[K, windowed[A]]) {
		key, value := f(e.key, e.value.span(), e.value.aggregate)
		if e.deleted {
			value = *new(V)
		}
		send(t, event[K2, V]{key, value, e.attributes})
	})
	return Stream[K2, V]{out}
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
