package world

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"odradek/faults"
	"odradek/node/env"
)

// testClient is a client connection that records what it receives.
type testClient struct {
	*Conn
	got    []string
	closed bool
}

func dial(w *World, n *Node) *testClient {
	p := &testClient{}
	p.Conn = w.Dial(n, func(f []byte) {
		if p.closed {
			panic("a frame came after the end")
		}
		p.got = append(p.got, string(f))
	}, func() { p.closed = true })
	return p
}

func TestFramesArriveWholeAndInOrderHoweverTheyAreCut(t *testing.T) {
	for seed := range uint64(20) {
		w, n := singleNodeWorld(seed, machinesOf(echo))
		w.SlowReaders = int(seed % 3)
		p := dial(w, n)
		var want []string
		for i := range 60 {
			body := fmt.Sprintf("%08d", i) + strings.Repeat("x", i*37%500)
			want = append(want, body)
			p.Send(prefixed(body))
			if i%10 == 0 {
				w.RunFor(50 * time.Microsecond)
			}
		}
		w.RunFor(10 * time.Second)
		if !slices.Equal(p.got, want) || p.closed {
			t.Fatalf("seed %d: %d frames of %d, closed %v", seed, len(p.got), len(want), p.closed)
		}
	}
}

func TestConnectionsGoToShardsInTurnAndAreRefusedByANodeThatIsNotReady(t *testing.T) {
	opened := make([]int, 3)
	count := func(i int) func(env.Time, env.Event, *env.Outbox) {
		return func(_ env.Time, ev env.Event, out *env.Outbox) {
			if _, ok := ev.(env.ConnOpened); ok {
				opened[i]++
			}
			if m, ok := ev.(env.Message); ok && m.Body == "ready" {
				out.Emit(env.Ready{})
			}
		}
	}
	w, n := singleNodeWorld(1, machinesOf(count(0), count(1), count(2)))
	early := dial(w, n)
	w.RunFor(time.Second)
	n.process.mailboxes[0].post(env.Message{Body: "ready"})
	w.RunFor(time.Second)
	for range 4 {
		dial(w, n)
	}
	w.RunFor(time.Second)
	if !early.closed || !slices.Equal(opened, []int{0, 2, 2}) {
		t.Fatal(early.closed, opened)
	}
}

func TestARangeIsReadAsLateAsItLeavesAndOutlivesItsName(t *testing.T) {
	seen := map[string]bool{}
	for seed := range uint64(40) {
		file := env.FileID(0)
		w, n := singleNodeWorld(seed, machinesOf(func(now env.Time, ev env.Event, out *env.Outbox) {
			dispatchCompletion(now, ev, out)
			switch ev := ev.(type) {
			case env.Started:
				file = out.NewFile()
				out.Disk(env.Disk{Kind: env.Open, File: file, Path: "/d/f", Flags: env.Create})
				out.Disk(env.Disk{Kind: env.Write, File: file, Data: []byte("early")})
				out.Emit(env.Ready{})
			case *env.Request:
				out.Emit(&env.Reply{
					Conn: ev.Conn, Parts: []env.Part{{Bytes: prefixed("early")[:4]}, {File: file, Len: 5}},
				})
				out.Disk(env.Disk{Kind: env.Write, File: file, Data: []byte("later")})
				out.Disk(env.Disk{Kind: env.Close, File: file})
				out.Disk(env.Disk{Kind: env.Remove, Path: "/d/f"})
			}
		}))
		p := dial(w, n)
		p.Send(prefixed("eightbyt"))
		w.RunFor(time.Second)
		if len(p.got) != 1 {
			t.Fatalf("seed %d: %v", seed, p.got)
		}
		seen[p.got[0]] = true
	}
	if !seen["early"] || !seen["later"] {
		t.Fatal(seen)
	}
}

func TestARangeBeyondTheEndCutsTheConnection(t *testing.T) {
	w, n := singleNodeWorld(1, machinesOf(func(_ env.Time, ev env.Event, out *env.Outbox) {
		switch ev := ev.(type) {
		case env.Started:
			out.Disk(env.Disk{Kind: env.Open, File: out.NewFile(), Path: "/d/f", Flags: env.Create})
			out.Emit(env.Ready{})
		case *env.Request:
			out.Emit(&env.Reply{Conn: ev.Conn, Parts: []env.Part{{Bytes: prefixed("12345")[:4]}, {File: 1, Len: 5}}})
		}
	}))
	p := dial(w, n)
	p.Send(prefixed("eightbyt"))
	w.RunFor(time.Second)
	if !p.closed || len(p.got) != 0 {
		t.Fatal(p.closed, p.got)
	}
}

func TestBytesOfAReplyThatChangeBeforeTheyLeaveEndTheWorld(t *testing.T) {
	b := prefixed("hello")
	w, n := singleNodeWorld(1, machinesOf(func(_ env.Time, ev env.Event, out *env.Outbox) {
		switch ev := ev.(type) {
		case env.Started:
			out.Emit(env.Ready{})
		case *env.Request:
			out.Emit(&env.Reply{Conn: ev.Conn, Parts: []env.Part{{Bytes: b}}})
		case env.Drained:
			b[4]++
		}
	}))
	dial(w, n).Send(prefixed("eightbyt"))
	w.RunFor(time.Second)
	if err := w.Crash(); err == nil || !strings.Contains(err.Error(), "reply") {
		t.Fatal(err)
	}
}

func TestAPausedConnectionGivesNothingUntilItResumes(t *testing.T) {
	var at []time.Duration
	w, n := singleNodeWorld(1, machinesOf(func(now env.Time, ev env.Event, out *env.Outbox) {
		switch ev := ev.(type) {
		case env.Started:
			out.Emit(env.Ready{})
		case env.ConnOpened:
			out.Emit(env.Pause{Conn: ev.Conn})
			out.WakeAt(now.Mono + time.Second)
		case env.Wake:
			out.Emit(env.Resume{Conn: 1})
		case *env.Request:
			at = append(at, now.Mono)
		}
	}))
	p := dial(w, n)
	w.RunFor(100 * time.Millisecond)
	p.Send(prefixed("eightbyt"))
	p.Send(prefixed("eightbyt"))
	w.RunFor(5 * time.Second)
	if len(at) != 2 || at[0] < 2*time.Second {
		t.Fatal(at)
	}
}

func TestAConnectionIsClosedAfterTheRepliesBeforeIt(t *testing.T) {
	w, n := singleNodeWorld(1, machinesOf(func(now env.Time, ev env.Event, out *env.Outbox) {
		echo(now, ev, out)
		if r, ok := ev.(*env.Request); ok && string(r.Frame) == "the last" {
			out.Emit(env.CloseConn{Conn: r.Conn})
		}
	}))
	p := dial(w, n)
	p.Send(prefixed("the first"))
	p.Send(prefixed("the last"))
	p.Send(prefixed("too late"))
	w.RunFor(time.Second)
	if !p.closed || !slices.Equal(p.got, []string{"the first", "the last"}) {
		t.Fatal(p.closed, p.got)
	}
}

// The connection may be ended by either side, by a fault or by a crash.
func TestTheEndIsTheLastEventOfAConnection(t *testing.T) {
	ends := map[string]func(w *World, n *Node, p *testClient){
		"the client":  func(_ *World, _ *Node, p *testClient) { p.Close() },
		"a reset":     func(_ *World, _ *Node, p *testClient) { p.Reset() },
		"a bad frame": func(_ *World, _ *Node, p *testClient) { p.Send([]byte{0xff, 0xff, 0xff, 0xff, 0, 0}) },
		"a crash":     func(_ *World, n *Node, _ *testClient) { n.Kill() },
		"a fault later": func(w *World, _ *Node, _ *testClient) {
			w.ScheduleFaults(faults.Plan{{Kind: faults.Reset, At: w.Now()}})
		},
	}
	for name, end := range ends {
		t.Run(name, func(t *testing.T) {
			ended := map[env.ConnID]bool{}
			w, n := singleNodeWorld(3, machinesOf(func(now env.Time, ev env.Event, out *env.Outbox) {
				switch ev := ev.(type) {
				case env.ConnClosed:
					ended[ev.Conn] = true
				case *env.Request:
					if ended[ev.Conn] {
						t.Error("a request came after the end")
					}
				}
				echo(now, ev, out)
			}))
			if name == "a fault later" { // the fault must be scheduled before the dial
				end(w, n, nil)
			}
			p := dial(w, n)
			for range 20 {
				p.Send(prefixed("eightbyt"))
			}
			if name != "a fault later" {
				end(w, n, p)
			}
			w.RunFor(time.Second)
			if name == "a crash" {
				if !p.closed {
					t.Error("the client does not know")
				}
				return
			}
			if len(ended) != 1 || (name != "the client" && !p.closed) {
				t.Errorf("the node knows of %d ends, the client %v", len(ended), p.closed)
			}
		})
	}
}

func TestSomeClientsAreSlowIfThatIsWanted(t *testing.T) {
	took := func(slow int) time.Duration {
		w, n := singleNodeWorld(4, machinesOf(echo))
		w.SlowReaders = slow
		p, began := dial(w, n), w.Now()
		for range 100 {
			p.Send(prefixed("eightbyt"))
		}
		if !w.Run(w.Now()+time.Minute, 1_000_000, func() bool { return len(p.got) == 100 }) {
			t.Fatal("not all answers came")
		}
		return w.Now() - began
	}
	if fast, slow := took(0), took(1); slow < 5*fast {
		t.Fatalf("%v without, %v with a slow client", fast, slow)
	}
}

func TestABufferThatIsGivenBackIsOverwritten(t *testing.T) {
	var frameGiven []byte
	w, n := singleNodeWorld(1, machinesOf(func(_ env.Time, ev env.Event, out *env.Outbox) {
		switch ev := ev.(type) {
		case env.Started:
			out.Emit(env.Ready{})
		case *env.Request:
			frameGiven = ev.Frame
			out.Emit(&env.Reply{Conn: ev.Conn, Parts: []env.Part{{Bytes: prefixed("answered")}}, Frame: ev.Frame})
		}
	}))
	p := dial(w, n)
	p.Send(prefixed("eightbyt"))
	w.RunFor(time.Second)
	if len(p.got) != 1 || string(frameGiven) != strings.Repeat("\xdb", 8) {
		t.Fatalf("the client got %q, the buffer holds %q", p.got, frameGiven)
	}
}
