package streams

import (
	"context"

	"odradek/streams/internal/core"
)

// MapConcurrent is MapRecord for functions that wait for other services. It calls f for up to n
// records of a partition at once, and passes the results on in the order of the records. Other
// branches of the same topic may be up to n records ahead, so if they meet this one
// again, call Repartition on it first.
func (s Stream[K, V]) MapConcurrent[V2 any](n int, f func(context.Context, Record[K, V]) (V2, error)) Stream[K, V2] {
	out := withSameKeys[V2](s.node, "MapConcurrent")
	if n < 1 {
		out.app.mistake(out.op, "the number of concurrent calls must be at least 1")
	}
	create := func() core.Work { return &concurrentCalls[K, V, V2]{f: f, out: out} }
	s.node.subscribe(out.op, func(t *core.Task, e event[K, V]) {
		c := t.Deferred(create).(*concurrentCalls[K, V, V2])
		c.calls = append(c.calls, call[K, V, V2]{event: e, origin: t.Origin})
		if len(c.calls) >= n {
			c.Finish(t)
		}
	})
	return Stream[K, V2]{out}
}

// concurrentCalls is the records that MapConcurrent holds back in one task.
type concurrentCalls[K, V, V2 any] struct {
	f     func(context.Context, Record[K, V]) (V2, error)
	out   *node[K, V2]
	calls []call[K, V, V2]
}

type call[K, V, V2 any] struct {
	event[K, V]
	origin        core.Origin
	result        V2
	err, panicked error
}

func (c *concurrentCalls[K, V, V2]) Finish(t *core.Task) {
	calls, current := c.calls, t.Origin
	c.calls = nil // Resume may call Finish again
	t.Host().Parallel(len(calls), func(i int) { c.run(t.Context(), &calls[i]) })
	for _, call := range calls {
		t.Resume(call.origin)
		switch {
		case call.panicked != nil:
			t.Fail(call.panicked)
		case call.err != nil:
			t.Reject(call.err)
		default:
			c.out.send(t, event[K, V2]{call.key, call.result, call.attributes})
		}
	}
	t.Origin = current
}

func (c *concurrentCalls[K, V, V2]) run(ctx context.Context, call *call[K, V, V2]) {
	defer func() {
		if p := recover(); p != nil {
			call.panicked = core.PanicError(p)
		}
	}()
	if !call.deleted {
		call.result, call.err = c.f(ctx, call.record())
	}
}
