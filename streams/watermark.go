package streams

import (
	"time"

	"odradek/streams/internal/core"
)

const defaultIdleTimeout = time.Second

// IdleTimeout sets how long an input partition must be read to its end and quiet before it is idle.
// An idle partition follows the latest time of the others, so records with earlier times that come
// after that may be late. The default is 1 s.
func (a *App) IdleTimeout(d time.Duration) {
	if d <= 0 {
		a.mistake(&core.Operator{Name: "IdleTimeout", Site: callSite()},
			"the timeout must be positive: NeverIdle switches idleness off")
	}
	a.topology().IdleTimeout = d
}

// NeverIdle switches idleness off. Results then never depend on pauses of producers, but a partition
// without records stops all operators with state that it feeds.
func (a *App) NeverIdle() {
	a.topology().NeverIdle = true
	a.checkIdleness("NeverIdle")
}

// FollowWallClock lets event time follow the wall clock minus a delay while all inputs are idle. So
// the last windows close without a newer record. Records that are older than that when they are
// written may be late.
func (a *App) FollowWallClock(delay time.Duration) {
	if delay < 0 {
		a.mistake(&core.Operator{Name: "FollowWallClock", Site: callSite()}, "the delay must not be negative")
	}
	a.topology().FollowsWallClock, a.topology().WallClockDelay = true, delay
	a.checkIdleness("FollowWallClock")
}

func (a *App) checkIdleness(method string) {
	if t := a.topology(); t.NeverIdle && t.FollowsWallClock {
		a.mistake(&core.Operator{Name: method, Site: callSite()},
			"FollowWallClock needs idle inputs: remove it or NeverIdle")
	}
}

// Late returns the records of this stream that are dropped as late by a window or a join of streams
// that reads it directly. A record appears once for each such operator.
func (s Stream[K, V]) Late() Stream[K, V] {
	if s.node.late == nil {
		s.node.late = withSameKeys[V](s.node, "Late")
		s.node.late.op.Parents = []*core.Operator{s.node.op}
	}
	return Stream[K, V]{s.node.late}
}

func (n *node[K, V]) sendLate(t *core.Task, e event[K, V]) {
	if n.late != nil {
		n.late.send(t, e)
	}
}

// lag is how far the watermark of a node is behind that of its task, because operators before it hold
// results back. The node's watermark is the task's minus ms, rounded down to a multiple of step.
type lag struct{ ms, step int64 } // a step of 0 is 1

func (l lag) watermark(ofTask int64) int64 {
	w := max(0, ofTask-l.ms)
	if l.step > 1 {
		return w - w%l.step
	}
	return w
}

// due returns the watermark of the task at which that of the node reaches time plus delay.
func (l lag) due(time, delay int64) int64 {
	if time == core.Never {
		return core.Never
	}
	step := max(l.step, 1)
	return (time+delay+step-1)/step*step + l.ms
}

// most returns the largest distance between the two watermarks.
func (l lag) most() int64 { return l.ms + max(l.step, 1) - 1 }

func (l lag) plus(ms int64) lag { return lag{ms: l.most() + ms} }

// merged returns the lag of a node with two inputs.
func (l lag) merged(other lag) lag {
	switch {
	case l == other || other.most() <= l.ms:
		return l
	case l.most() <= other.ms:
		return other
	}
	return lag{ms: max(l.most(), other.most())}
}

// gracePeriod converts the grace period of the node's operator to milliseconds.
func (n *node[K, V]) gracePeriod(grace ...Grace) (ms int64) {
	for _, g := range grace {
		ms = n.milliseconds("the grace period", time.Duration(g), 0)
	}
	t := n.app.topology()
	t.LongestGrace = max(t.LongestGrace, ms)
	return ms
}

// firedAtOnce is the most entries that a timer handles in one step, so that commits are not delayed.
const firedAtOnce = 256

// addTimer adds work that the node's operator does as time passes.
func (n *node[K, V]) addTimer(timer core.Timer) {
	timer.Operator, timer.Store.UsesTime = n.op, true
	t := n.app.topology()
	t.Timers = append(t.Timers, &timer)
}

// resultSender returns a function that sends what a timer has caused. If a later operator rejects such
// a record, it is the dead letter.
func (n *node[K, V]) resultSender() func(*core.Task, event[K, V]) {
	keys, values := n.keys.orDefault(), n.values.orDefault()
	return func(t *core.Task, e event[K, V]) {
		if t.Origin.Record != nil {
			n.send(t, e)
			return
		}
		outer := t.Origin.Result
		t.Origin.Result = func() core.Record {
			return core.Record{Key: keys.describe(e.key), Value: values.describe(e.value), Headers: e.headers}
		}
		n.send(t, e)
		t.Origin.Result = outer
	}
}
