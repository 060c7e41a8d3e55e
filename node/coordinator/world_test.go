package coordinator_test

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/coordinator"
	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/record"
)

// world is the node and the partition of a Runtime that runs a tally. The test decides what is
// committed, when disk operations complete, and how other nodes respond.
type world struct {
	t       tester
	m       machine.Machine
	log     fakeLog
	tally   *tally
	runtime *coordinator.Runtime
	epochs  int // number of Runtimes so far

	sent      []sent // messages without a response
	responses map[uint64]response
	lastID    uint64
	rejected  int // number of calls of AppendRejected
}

// tester is a *testing.T or a *rapid.T.
type tester interface {
	Helper()
	Fatal(args ...any)
	Fatalf(format string, args ...any)
}

// sent is a message without a response yet.
type sent struct {
	coordinator.Message
	done func(kmsg.Response, error)
}

// response is what the sender of a request got.
type response struct {
	*result
	reason *kerr.Error
}

const timeout = 5 * time.Second

func newWorld(t tester) *world {
	w := &world{t: t, responses: map[uint64]response{}}
	w.m.Now, w.m.Out = env.Time{Mono: time.Hour, Wall: 1e12}, env.NewOutbox(1)
	w.log.w = w
	w.startEpoch()
	return w
}

// startEpoch begins a leader epoch with a new Runtime.
func (w *world) startEpoch() {
	w.epochs++
	w.tally = newTally()
	w.runtime = coordinator.New(&w.m, w.tally, &w.log, w)
	w.runtime.Load()
}

// changeLeader begins a new leader epoch, and drops the uncommitted records from an offset on.
func (w *world) changeLeader(from int64) {
	w.runtime.End(kerr.NotCoordinator)
	w.log.truncate(from)
	w.startEpoch()
}

func (w *world) Settings() coordinator.Settings {
	return coordinator.Settings{LoadBuffer: 200, Timeout: timeout}
}

func (w *world) AppendRejected(error) { w.rejected++ }
func (w *world) LoadFailed(offset int64, err error) {
	if err != w.log.readError {
		w.t.Fatalf("load at offset %d: %v", offset, err)
	}
	w.log.readError = nil
}

func (w *world) NewState() coordinator.StateMachine { return newTally() }

func (w *world) Failed() { w.startEpoch() }

func (w *world) Send(m coordinator.Message, done func(kmsg.Response, error)) {
	w.checkCommitted(m.Body.(*confirm).seenState)
	w.sent = append(w.sent, sent{m, done})
}

// checkCommitted fails if a response or message is sent before the records that it depends on are
// committed.
func (w *world) checkCommitted(s seenState) {
	w.t.Helper()
	if s.entries > w.log.highWatermark {
		w.t.Fatalf("a response or message depends on %d records, but only %d are committed",
			s.entries, w.log.highWatermark)
	}
}

// receive returns the function that gets the response to a request. There must be only one.
func (w *world) receive(id uint64) coordinator.Done {
	return func(resp kmsg.Response, reason *kerr.Error) {
		if _, twice := w.responses[id]; twice {
			w.t.Fatalf("request %d is answered again", id)
		}
		a := response{reason: reason}
		if reason == nil {
			a.result = resp.(*result)
			w.checkCommitted(a.seenState)
		}
		w.responses[id] = a
	}
}

func (w *world) request(body kmsg.Request) (id uint64) {
	if _, isRead := body.(*read); isRead {
		return w.requestWith(coordinator.Reads, body)
	}
	return w.requestWith(coordinator.Writes, body)
}

func (w *world) requestWith(access coordinator.Access, body kmsg.Request) (id uint64) {
	w.lastID++
	req := coordinator.Request{Body: body, Access: access}
	w.runtime.Handle(coordinator.RequestID{Number: w.lastID}, req, w.receive(w.lastID))
	return w.lastID
}

// completeDiskOp completes one disk operation. It returns false if there is none.
func (w *world) completeDiskOp() bool {
	for i, e := range w.m.Out.Effects {
		if d, is := e.(*env.Disk); is {
			w.m.Out.Effects = slices.Delete(w.m.Out.Effects, i, i+1)
			d.OnDone.Completed(w.m.Now, &env.DiskDone{Op: d.Op, Kind: d.Kind}, w.m.Out)
			return true
		}
	}
	return false
}

func (w *world) advanceClock(d time.Duration) {
	for until := w.m.Now.Mono + d; ; {
		at, any := w.m.Timers.Next()
		if !any || at > until {
			w.m.Now.Mono = until
			return
		}
		w.m.Now.Mono = max(w.m.Now.Mono, at)
		t, _ := w.m.Timers.Pop(w.m.Now.Mono)
		t.Fired()
	}
}

// finishAll commits everything, and lets other nodes confirm all orders.
func (w *world) finishAll() {
	w.log.appendError = nil
	for range 1000 {
		w.advanceClock(100 * time.Millisecond)
		w.log.commit(w.log.end())
		for _, m := range w.sent {
			m.done(&result{}, nil)
		}
		w.sent = nil
		if !w.completeDiskOp() && w.log.highWatermark == w.log.end() && w.tally.remaining == 0 &&
			len(w.tally.orders) == 0 {
			return
		}
	}
	w.t.Fatal("the state machine does not finish")
}

// fakeLog is a log in memory. Each batch is durable at once.
type fakeLog struct {
	prunedBefore int64

	w             *world
	batches       []record.Batch
	highWatermark int64
	appendError   error
	readError     error    // until a load has failed
	waiters       []waiter // ascending
}

// waiter waits until the log is committed up to an offset.
type waiter struct {
	last int64
	coordinator.Waiter
}

func (l *fakeLog) end() int64 {
	if len(l.batches) == 0 {
		return 0
	}
	return l.batches[len(l.batches)-1].NextOffset()
}

func (l *fakeLog) Start() int64       { return 0 }
func (l *fakeLog) End() int64         { return l.end() }
func (l *fakeLog) CheckAppend() error { return l.appendError }

func (l *fakeLog) HighWatermark() int64 { return l.highWatermark }

func (l *fakeLog) Rules() record.Rules {
	r := record.DefaultRules(l.w.m.Now.Wall)
	r.Compacted = true
	return r
}

func (l *fakeLog) Read(t *env.Task, from, end int64, most int) (piece []byte, err error) {
	if err := t.Yield(); err != nil {
		return nil, err
	}
	if l.readError != nil {
		return nil, l.readError
	}
	for _, b := range l.batches {
		if b.BaseOffset() >= from && b.BaseOffset() < end {
			piece = append(piece, b...)
		}
	}
	first, err := record.PeekSize(piece)
	return piece[:min(len(piece), max(first, most))], err
}

func (l *fakeLog) Append(v *record.Validated) (last int64, err error) {
	if l.appendError != nil {
		l.w.t.Fatal("a batch is appended while the log admits none")
	}
	v.Assign(l.end(), 0)
	l.batches = append(l.batches, v.Batch)
	return v.Batch.LastOffset(), nil
}

func (l *fakeLog) AwaitDurable(_ int64, w coordinator.Waiter) { w.Done(nil) }

func (l *fakeLog) Prune(before int64) { l.prunedBefore = before }

func (l *fakeLog) AwaitCommitted(last int64, w coordinator.Waiter) {
	if last < l.highWatermark {
		w.Done(nil)
		return
	}
	l.waiters = append(l.waiters, waiter{last, w})
}

func (l *fakeLog) commit(to int64) {
	l.highWatermark = max(l.highWatermark, to)
	for len(l.waiters) > 0 && l.waiters[0].last < l.highWatermark {
		w := l.waiters[0]
		l.waiters = l.waiters[1:]
		w.Done(nil)
	}
}

// truncate removes the uncommitted batches from an offset on.
func (l *fakeLog) truncate(from int64) {
	l.batches = slices.DeleteFunc(l.batches, func(b record.Batch) bool {
		return b.BaseOffset() >= max(from, l.highWatermark)
	})
	l.release(kerr.NotLeaderForPartition)
}

// release calls all waiters with the reason, or nil.
func (l *fakeLog) release(reason error) {
	waiters := l.waiters
	l.waiters = nil
	for _, w := range waiters {
		w.Done(reason)
	}
}
