package partition_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"pgregory.net/rapid"

	"odradek/node/env"
	"odradek/node/partition"
	"odradek/node/storage"
)

// waitersModel is a replica with random events, and the waiters and watchers that it has to call.
type waitersModel struct {
	*world
	t             *rapid.T
	state         partition.State
	highWatermark int64
	waiting       []*ackWaiter
	watching      []*watcher
	released      bool // the last event ends all waits with an error
}

func TestWaitersGetOneCorrectResult(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		config := storage.DefaultConfig()
		config.SegmentBytes = rapid.SampledFrom([]int64{100, 300, 1 << 20}).Draw(t, "segment bytes")
		config.FlushMessages = rapid.SampledFrom([]int64{1, 1, 5}).Draw(t, "flush messages")
		l := &waitersModel{world: newWorld(rapid.Uint64().Draw(t, "seed")), t: t, state: soleLeaderState(0)}
		l.p.Apply(env.Time{}, l.state, l.out)
		l.open(&config)
		t.Repeat(map[string]func(*rapid.T){
			"append": l.append,
			"pump":   func(*rapid.T) { l.step() },
			"drain":  func(*rapid.T) { l.p.Log().Drained(env.Time{}, l.out) },
			"watch":  l.watch,
			"role":   l.changeRole,
			"full":   func(t *rapid.T) { l.disk.SetFull(rapid.Bool().Draw(t, "full")) },
			"":       l.check,
		})
	})
}

// append appends a batch and waits for its acknowledgement.
func (l *waitersModel) append(t *rapid.T) {
	acks := rapid.SampledFrom([]int16{partition.AcksAll, 1}).Draw(t, "acks")
	a, err := l.p.Append(env.Time{}, newBatch(t, -1), acks, l.out)
	switch {
	case err == nil:
	case err == kerr.NotLeaderForPartition && !l.p.Leads(), err == kerr.KafkaStorageError &&
		l.p.Log().CheckAppendable() != nil:
		return
	case err == kerr.NotEnoughReplicas && len(l.state.ISR) < l.state.MinISR:
		return
	default:
		t.Fatal(err)
	}
	x := &ackWaiter{last: a.LastOffset, acks: acks}
	l.waiting = append(l.waiting, x)
	l.p.AwaitAcks(a.LastOffset, acks, x)
}

func (l *waitersModel) watch(t *rapid.T) {
	if n := len(l.watching); n > 0 && rapid.Bool().Draw(t, "take back") {
		l.p.Unwatch(l.watching[n-1])
		l.watching = l.watching[:n-1]
		return
	}
	w := &watcher{}
	l.watching = append(l.watching, w)
	l.p.Watch(w)
	l.p.Watch(w) // once is enough
}

func (l *waitersModel) changeRole(t *rapid.T) {
	s := l.state
	if rapid.Bool().Draw(t, "moves") {
		s.LeaderEpoch++
		s.Leader = rapid.Int32Range(1, 2).Draw(t, "leader")
	}
	s.MinISR = rapid.IntRange(1, 2).Draw(t, "min.insync.replicas")
	l.released = s.LeaderEpoch != l.state.LeaderEpoch
	l.state = s
	l.p.Apply(env.Time{}, s, l.out)
}

// check compares the replica with its log.
func (l *waitersModel) check(t *rapid.T) {
	high, acked, short := l.p.HighWatermark(), l.p.Log().AckLimit(), len(l.state.ISR) < l.state.MinISR
	if high < l.highWatermark || high > acked || (l.p.Leads() && !short && high != acked) ||
		(short && high != l.highWatermark) {
		t.Fatalf("high watermark %d after %d, acknowledged %d", high, l.highWatermark, acked)
	}
	if l.p.Leads() && l.p.Log().CheckAppendable() == nil && l.p.Log().Epochs().Latest() != l.state.LeaderEpoch {
		t.Fatalf("the leader of epoch %d has begun %d", l.state.LeaderEpoch, l.p.Log().Epochs().Latest())
	}
	l.checkWatchers(t, high)
	l.checkWaiting(t, high, acked)
	l.highWatermark, l.released = high, false
}

// checkWatchers checks that each watcher is called once, when something has changed.
func (l *waitersModel) checkWatchers(t *rapid.T, high int64) {
	var left []*watcher
	notified := 0
	for _, w := range l.watching {
		if w.calls > 1 {
			t.Fatal("a watcher was notified twice")
		}
		notified += w.calls
		if w.calls == 0 {
			left = append(left, w)
		}
	}
	if due := high > l.highWatermark || l.released; due && len(left) > 0 {
		t.Fatal("a watcher was not notified")
	} else if !due && notified > 0 && l.p.Log().CheckAppendable() == nil {
		t.Fatal("a watcher was notified, but nothing has changed")
	}
	l.watching = left
}

// checkWaiting checks that waiters are called without an error when their records are acknowledged,
// with an error when they never will be, and otherwise not at all.
func (l *waitersModel) checkWaiting(t *rapid.T, high, acked int64) {
	var left []*ackWaiter
	for _, x := range l.waiting {
		reached := acked
		if x.acks == partition.AcksAll {
			reached = high
		}
		switch {
		case x.calls > 1:
			t.Fatal("a waiter was called twice")
		case x.calls == 0 && (x.last < reached || l.released || l.p.Log().CheckAppendable() != nil):
			t.Fatalf("the waiter for offset %d was not called, although all below %d is acknowledged", x.last, reached)
		case x.calls == 1 && x.err == nil && x.last >= reached:
			t.Fatalf("%d is acknowledged, %d is reached", x.last, reached)
		case x.calls == 0:
			left = append(left, x)
		}
	}
	l.waiting = left
}
