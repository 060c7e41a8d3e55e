package streams

import "odradek/streams/internal/core"

// closeClock is the watermark minus windowFold.margin, when a window last closed. Storing this
// difference keeps windows closed when the grace period is raised.
var closeClock = newClock(0)

// windowKind is what differs between time windows and sessions. closed is a value of the closeClock.
type windowKind[K, V, A any] interface {
	// update adds a record to its open windows, and reports whether it was late for none.
	update(t *core.Task, e event[K, V], key []byte, closed int64) bool
	// nextClose returns the value of the closeClock at which the first window closes, or core.Never.
	nextClose(*core.State) int64
	// closeFirst sends and deletes the first window if it is closed, and reports whether it was.
	closeFirst(t *core.Task, closed int64) bool
	// stored returns the open windows of a key, oldest first.
	stored(v core.View, key []byte) ([]storedWindow, error)
	// preview is update for the windows that a query returns.
	preview(windows []windowed[A], time int64, value V, closed int64) []windowed[A]
}

// windowFold is what all folds of windows share. Times are in milliseconds.
type windowFold[K, V, A any] struct {
	*binding[K, A]
	WindowTable[K, A]
	in       *node[K, V]
	kind     windowKind[K, V, A]
	margin   int64 // the grace period, plus the gap of sessions
	pending  sortBuffer[K, V]
	isSorted bool // records pass the pending buffer
}

func newWindowFold[K, V, A any](in *node[K, V], store Store[K, A], kind string, grace Grace) *windowFold[K, V, A] {
	in = separate(in, store.name)
	out := withSameKeys[windowed[A]](in, "Fold")
	f := &windowFold[K, V, A]{binding: bind(store, out, kind), in: in, margin: out.gracePeriod(grace)}
	f.WindowTable = WindowTable[K, A]{out, new(*out)}
	f.pending = sortBuffer[K, V]{f.spec, f.keys, in.values.orDefault(), in.lag, f.margin}
	f.windows = f.query
	return f
}

// start connects the fold. It sorts its records if they may be out of order, and only final results
// are used, which that does not delay.
func (f *windowFold[K, V, A]) start(kind windowKind[K, V, A], isUnsorted bool) WindowTable[K, A] {
	f.kind = kind
	f.in.subscribe(f.changes.op, f.take)
	f.changes.addTimer(core.Timer{Store: f.spec, Next: f.next, Fire: f.fire})
	a := f.in.app
	a.topology().Finishers = append(a.topology().Finishers, func() {
		mayBeDisordered := f.pending.grace+f.in.lag.most() > 0
		f.isSorted = mayBeDisordered && !isUnsorted && len(f.finals.subscribers) > 0 && len(f.changes.subscribers) == 0
		if problem := f.pending.values.problem; f.isSorted && problem != "" {
			a.mistake(f.changes.op, "records are stored during the grace period, unless the windows are Unsorted: %s",
				problem)
		}
	})
	return f.WindowTable
}

func (f *windowFold[K, V, A]) take(t *core.Task, e event[K, V]) {
	if dropNull(t, e.noKey || e.deleted) {
		return
	}
	watermark := f.in.lag.watermark(t.Watermark())
	if f.isSorted && f.pending.hold(t, e) {
		return
	}
	f.add(t, e, watermark-f.margin)
}

func (f *windowFold[K, V, A]) add(t *core.Task, e event[K, V], closed int64) {
	key := f.keys.encode(t, e.key)
	if key == nil {
		return
	}
	isOnTime := f.kind.update(t, e, key, max(closed, closeClock.read(t.State(f.spec))))
	if !isOnTime {
		f.in.sendLate(t, e)
	}
}

func (f *windowFold[K, V, A]) next(t *core.Task) int64 {
	return min(f.pending.next(t), f.in.lag.due(f.kind.nextClose(t.State(f.spec)), f.margin))
}

func (f *windowFold[K, V, A]) fire(t *core.Task, due int64) {
	if f.pending.next(t) <= due {
		f.pending.release(t, due, func(t *core.Task, e event[K, V]) { f.add(t, e, 0) })
		return
	}
	closed := closeClock.advance(t.State(f.spec), f.in.lag.watermark(due)-f.margin)
	for range firedAtOnce {
		found := f.kind.closeFirst(t, closed)
		if !found {
			return
		}
	}
}

func (f *windowFold[K, V, A]) sendFinal(t *core.Task, key []byte, w storedWindow) {
	if len(f.finals.subscribers) > 0 {
		r := f.decodeRow(t, w.aggregate)
		f.finals.send(t,
			event[K, windowed[A]]{
				decodeStored(t, f.spec, &f.keys, key), windowed[A]{w.start, w.end, r.value}, attributes{time: r.time},
			})
	}
}

// query returns the open windows of a key, with the records that wait in the buffer.
func (f *windowFold[K, V, A]) query(v core.View, key []byte) (windows []windowed[A], err error) {
	stored, err := f.kind.stored(v, key)
	if err != nil {
		return nil, err
	}
	for _, w := range stored {
		r, err := f.parseRow(w.aggregate)
		if err != nil {
			return nil, err
		}
		windows = append(windows, windowed[A]{w.start, w.end, r.value})
	}
	clock, err := v.Get(closeClock)
	if err != nil {
		return nil, err
	}
	err = f.pending.scan(v, key, func(time int64, value V) {
		windows = f.kind.preview(windows, time, value, parseClock(clock))
	})
	return windows, err
}
