package host

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"net"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"odradek/node/env"
)

func TestTheStoppedErrorIsReturnedAndMachinesAreDiscarded(t *testing.T) {
	defer goleak.VerifyNone(t)
	broken := errors.New("no log directory is left")
	first := &funcMachine{step: func(_ env.Time, ev env.Event, out *env.Outbox) {
		if _, ok := ev.(env.Started); ok {
			out.Emit(env.Stopped{Err: broken})
		}
	}}
	second := &funcMachine{step: func(env.Time, env.Event, *env.Outbox) {}}
	err := Run(context.Background(), Config{}, []env.Machine{first, second})
	if !errors.Is(err, broken) || !first.discarded || !second.discarded {
		t.Fatal(err, first.discarded, second.discarded)
	}
}

func TestANodeThatDoesNotEndIsEndedByForce(t *testing.T) {
	defer goleak.VerifyNone(t)
	stuck := &funcMachine{step: func(env.Time, env.Event, *env.Outbox) {}}
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	err := Run(ctx, Config{ShutdownTimeout: 20 * time.Millisecond}, []env.Machine{stuck})
	if err == nil || !stuck.discarded {
		t.Fatal(err)
	}
}

func TestAnAddressInUseIsAnErrorBeforeAnyMachineRuns(t *testing.T) {
	defer goleak.VerifyNone(t)
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	m := &funcMachine{step: func(env.Time, env.Event, *env.Outbox) { t.Error("it runs") }}
	cfg := Config{Listeners: []Listener{{Name: "A", Addr: "127.0.0.1:0"}, {Name: "B", Addr: taken.Addr().String()}}}
	var op *net.OpError
	if err := Run(context.Background(), cfg, []env.Machine{m}); !errors.As(err, &op) {
		t.Fatal(err)
	}
	if err := Run(context.Background(), Config{}, nil); err == nil {
		t.Fatal("a node without machines runs")
	}
}

func TestANodeEndsWhileItIsBusy(t *testing.T) {
	m := newMemoryFileSystem("d")
	started := make(chan struct{}, 1<<20)
	m.onCall = func(call, _ string) error {
		if call == "sync" {
			started <- struct{}{}
		}
		return nil
	}
	n := startNode(t, Config{FileSystem: m}, lifecycle((&appendMachine{path: "d/log"}).step))
	for range 4 {
		c := n.dial(t)
		go func() {
			for err := error(nil); err == nil; {
				_, err = c.Write(framed("more and more"))
			}
		}()
		go func() {
			for err := error(nil); err == nil; {
				_, err = c.Read(make([]byte, 1<<16))
			}
		}()
	}
	for range 20 {
		receive(t, started)
	}
	if err := n.stop(); err != nil {
		t.Fatal(err)
	}
	if _, err := net.Dial("tcp", n.addrs[0]); err == nil {
		t.Fatal("the port is still bound")
	}
}

// blockSyncs makes syncs wait until release is called.
func blockSyncs(m *memoryFileSystem) (started chan struct{}, release func()) {
	started, held := make(chan struct{}, 100), make(chan struct{})
	m.onCall = func(call, _ string) error {
		if call == "sync" {
			started <- struct{}{}
			<-held
		}
		return nil
	}
	return started, func() { close(held) }
}

func TestADiskThatHangsHoldsUpNoEvent(t *testing.T) {
	m := newMemoryFileSystem("d")
	started, release := blockSyncs(m)
	j := &appendMachine{path: "d/log"}
	n := startNode(t, Config{FileSystem: m, DiskWorkers: 1},
		lifecycle(func(now env.Time, ev env.Event, out *env.Outbox) {
			if conn, text, _ := parseRequest(ev); text == "hello" {
				sendText(out, conn, "hello")
				return
			}
			j.step(now, ev, out)
		}))
	waiting, other := n.dial(t), n.dial(t)
	waiting.send("write this")
	receive(t, started)
	expect(t, other.roundTrip("hello"), "hello")
	release()
	expect(t, waiting.receive(), "ok")
}

func TestADiskCallThatDoesNotReturnDoesNotKeepTheNodeFromEnding(t *testing.T) {
	m := newMemoryFileSystem("d")
	started, release := blockSyncs(m)
	n := startNode(t, Config{FileSystem: m, ShutdownTimeout: 50 * time.Millisecond},
		lifecycle((&appendMachine{path: "d/log"}).step))
	n.dial(t).send("write this")
	receive(t, started)
	if err := n.stop(); err == nil {
		t.Fatal("it ended as if nothing were under way")
	}
	release()
}

func TestAClientThatTakesNothingDoesNotKeepTheNodeFromEnding(t *testing.T) {
	n := startNode(t, Config{}, lifecycle(sendLarge(64<<20)))
	c, other := n.dial(t), n.dial(t)
	c.send("much")
	_, _ = c.Read(make([]byte, 1))
	expect(t, other.roundTrip("hello"), "hello")
	if err := n.stop(); err != nil {
		t.Fatal(err)
	}
}

func TestTheLastRepliesLeaveBeforeTheNodeEnds(t *testing.T) {
	const size = 8 << 20
	requested := make(chan struct{})
	var conn env.ConnID
	n := startNode(t, Config{}, &funcMachine{step: func(_ env.Time, ev env.Event, out *env.Outbox) {
		switch ev := ev.(type) {
		case env.Started:
			out.Emit(env.Ready{})
		case *env.Request:
			conn = ev.Conn
			close(requested)
		case env.Shutdown:
			out.Emit(&env.Reply{Conn: conn, Parts: []env.Part{{Bytes: make([]byte, size)}}})
			out.Emit(env.Stopped{})
		}
	}})
	c := n.dial(t)
	c.send("wait for it")
	receive(t, requested)
	n.cancel()
	for left := size; left > 0; {
		got, err := c.Read(make([]byte, 1<<20))
		left -= got
		if err != nil && left > 0 {
			t.Fatalf("%d bytes are missing: %v", left, err)
		}
	}
	c.expectEnd()
}

func TestMessagesOfOneMachineArriveInOrder(t *testing.T) {
	const many = 1000
	order := make(chan string, 1)
	first := lifecycle(func(_ env.Time, ev env.Event, out *env.Outbox) {
		if _, ok := ev.(env.Started); ok {
			for i := range many {
				out.Send(1, i)
			}
		}
	})
	next := 0
	second := &funcMachine{step: func(_ env.Time, ev env.Event, out *env.Outbox) {
		m, ok := ev.(env.Message)
		if ok && (m.From != 0 || m.Body.(int) != next) {
			order <- fmt.Sprintf("%v at place %d", m, next)
		}
		if ok {
			next++
		}
		if next == many {
			order <- "in order"
			next++
		}
	}}
	startNode(t, Config{}, first, second)
	expect(t, receive(t, order), "in order")
}

func TestBothClocksAdvanceWithinABatch(t *testing.T) {
	const work = 3 * time.Millisecond
	steps, before := make(chan env.Time, 2), time.Now().UnixMilli()
	startNode(t, Config{}, lifecycle(func(now env.Time, _ env.Event, _ *env.Outbox) {
		for start := time.Now(); time.Since(start) < work; {
		}
		select {
		case steps <- now:
		default:
		}
	}))
	started, drained := receive(t, steps), receive(t, steps)
	if drained.Mono-started.Mono < work || drained.Wall-started.Wall < work.Milliseconds() {
		t.Errorf("the first step took %v, but the steps began at %+v and %+v", work, started, drained)
	}
	if after := time.Now().UnixMilli(); started.Wall < before || drained.Wall > after {
		t.Errorf("%d and %d are not between %d and %d", started.Wall, drained.Wall, before, after)
	}
}

func TestAMachineIsWokenAtItsLastWakeAt(t *testing.T) {
	woken := make(chan time.Duration)
	const at = 80 * time.Millisecond
	step := 0
	startNode(t, Config{}, lifecycle(func(now env.Time, ev env.Event, out *env.Outbox) {
		switch ev.(type) {
		case env.Started:
			out.WakeAt(time.Hour)
			out.WakeAt(at)
		case env.Wake:
			step++
			if step == 1 {
				out.WakeAt(at) // in the past: wakes at once
				return
			}
			woken <- now.Mono
		}
	}))
	if got := receive(t, woken); got < at {
		t.Fatalf("woken at %v", got)
	}
}

func TestDrainedComesThoughTheMailboxIsNeverEmpty(t *testing.T) {
	events, drained := 0, make(chan int, 1)
	startNode(t, Config{}, lifecycle(func(_ env.Time, ev env.Event, out *env.Outbox) {
		switch ev.(type) {
		case env.Started:
			for range 10 * maxBatchEvents {
				out.Disk(env.Disk{Kind: env.Nop})
			}
		case *env.DiskDone:
			events++
		case env.Drained:
			if events > 0 {
				select {
				case drained <- events:
				default:
				}
			}
		}
	}))
	if n := receive(t, drained); n > maxBatchEvents {
		t.Fatalf("%d events came first", n)
	}
}

func TestALogLineGoesToTheOperator(t *testing.T) {
	n := startNode(t, Config{}, lifecycle(func(_ env.Time, ev env.Event, out *env.Outbox) {
		if _, ok := ev.(env.Started); ok {
			out.Logf(env.Warn, "it is %s", "raining")
		}
	}))
	_ = n.stop()
	if !n.logged("it is raining") {
		t.Fatal(n.lines)
	}
}

// blockInTask blocks in a task, which has a stack of its own.
func blockInTask(until <-chan struct{}) {
	next, stop := iter.Pull(func(yield func(int) bool) {
		<-until
		yield(0)
	})
	next()
	stop()
}

func TestAMachineThatDoesNotFinishItsStepIsReported(t *testing.T) {
	reports, release := make(chan env.Stalled, 10), make(chan struct{})
	first := lifecycle(func(_ env.Time, ev env.Event, _ *env.Outbox) {
		if ev, ok := ev.(env.Stalled); ok {
			reports <- ev
		}
	})
	healthy := &funcMachine{step: func(env.Time, env.Event, *env.Outbox) {}}
	stuck := &funcMachine{step: func(_ env.Time, ev env.Event, _ *env.Outbox) {
		if _, ok := ev.(env.Started); ok {
			blockInTask(release)
		}
	}}
	n := startNode(t, Config{StallTimeout: 20 * time.Millisecond}, first, healthy, stuck)
	if got := receive(t, reports); got != (env.Stalled{Machine: 2, Stalled: true}) {
		t.Errorf("%+v", got)
	}
	close(release)
	if got := receive(t, reports); got != (env.Stalled{Machine: 2}) {
		t.Errorf("%+v", got)
	}
	_ = n.stop()
	all := strings.Join(n.lines, "\n")
	if strings.Count(all, "machine 2 has not finished a step") != 1 || !strings.Contains(all, "host.blockInTask") ||
		strings.Count(all, " @ ") != 2 {
		t.Error(all)
	}
}

func TestAStepThatDoesNotReturnDoesNotKeepTheNodeFromEnding(t *testing.T) {
	started, release := make(chan struct{}), make(chan struct{})
	n := startNode(t, Config{ShutdownTimeout: 50 * time.Millisecond}, lifecycle(echo),
		&funcMachine{step: func(_ env.Time, ev env.Event, _ *env.Outbox) {
			if _, ok := ev.(env.Started); ok {
				close(started)
				<-release
			}
		}})
	receive(t, started)
	if err := n.stop(); err == nil {
		t.Error("it ended as if all machines had ended")
	}
	close(release)
}
