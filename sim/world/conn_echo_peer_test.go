package world

import (
	"encoding/binary"
	"fmt"
	"strings"
	"testing"
	"time"

	"odradek/node/env"
)

// echoPeer is a machine that echoes all frames. If it has an address it also connects to that
// node, sends numbered frames of many sizes, and checks that each comes back unchanged.
type echoPeer struct {
	t         testing.TB
	addr      string // "": do not connect
	pause     time.Duration
	conn      env.ConnID
	connected bool
	next      int // number of the next frame to send
	nextEcho  int // number of the next frame to come back
	open      map[env.ConnID]bool
	stats     *peerStats
}

// peerStats counts what the processes of an echoPeer have seen.
type peerStats struct {
	echoes, dialed, ended, refused int
	pause                          time.Duration // between two series of frames; 0: the default
}

// addEchoPeer adds a node that connects to addr.
func addEchoPeer(t testing.TB, w *World, addr string) (*Node, *peerStats) {
	return addEchoPeerWith(t, w, addr, &peerStats{})
}

func addEchoPeerWith(t testing.TB, w *World, addr string, b *peerStats) (*Node, *peerStats) {
	n := w.AddNode(func(Boot) []env.Machine {
		return []env.Machine{&funcMachine{step: echo}, newEchoPeer(t, addr, b)}
	}, "/d")
	return n, b
}

func newEchoPeer(t testing.TB, addr string, b *peerStats) *funcMachine {
	x := &echoPeer{t: t, addr: addr, pause: max(b.pause, 5*time.Millisecond), open: map[env.ConnID]bool{}, stats: b}
	return &funcMachine{step: func(now env.Time, ev env.Event, out *env.Outbox) { x.step(now, ev, out) }}
}

func (x *echoPeer) step(now env.Time, ev env.Event, out *env.Outbox) {
	switch ev := ev.(type) {
	case env.Started, env.Wake:
		if x.conn == 0 && x.addr != "" {
			x.conn = out.Dial(x.addr)
		}
		x.sendMore(out)
	case env.ConnOpened:
		x.open[ev.Conn] = true
	case env.Dialed:
		x.connected = ev.Conn == x.conn
		x.stats.dialed++
		x.sendMore(out)
	case *env.Request:
		x.frame(now, ev, out)
	case env.ConnClosed:
		x.closed(now, ev, out)
	}
}

func (x *echoPeer) closed(now env.Time, ev env.ConnClosed, out *env.Outbox) {
	if !ev.Conn.Dialed() {
		if !x.open[ev.Conn] {
			x.t.Errorf("connection %d ended twice", ev.Conn)
		}
		delete(x.open, ev.Conn)
		return
	}
	if ev.Conn != x.conn {
		x.t.Errorf("connection %d ended, and %d was dialed", ev.Conn, x.conn)
	}
	x.stats.ended++
	if !x.connected {
		x.stats.refused++
	}
	x.conn, x.connected, x.nextEcho = 0, false, x.next
	out.WakeAt(now.Mono + 20*time.Millisecond)
}

func (x *echoPeer) frame(now env.Time, ev *env.Request, out *env.Outbox) {
	if !ev.Conn.Dialed() {
		if !x.open[ev.Conn] {
			x.t.Errorf("a frame came on connection %d, which is not open", ev.Conn)
		}
		out.Emit(&env.Reply{Conn: ev.Conn, Parts: []env.Part{{Bytes: prefixed(string(ev.Frame))}}})
		return
	}
	if got, want := string(ev.Frame), frameText(x.nextEcho); !x.connected || got != want {
		x.t.Errorf("%.20q came back, %.20q was due (stands: %v)", got, want, x.connected)
	}
	x.nextEcho++
	x.stats.echoes++
	if x.nextEcho == x.next {
		out.WakeAt(now.Mono + x.pause)
	}
}

func (x *echoPeer) sendMore(out *env.Outbox) {
	if !x.connected || x.next > x.nextEcho {
		return
	}
	for range 8 {
		out.Emit(&env.Reply{Conn: x.conn, Parts: []env.Part{{Bytes: prefixed(frameText(x.next))}}})
		x.next++
	}
}

// frameText returns the body of the n-th frame.
func frameText(n int) string {
	return fmt.Sprintf("%08d", n) + strings.Repeat(string(rune('a'+n%26)), n*31%997)
}

// echoesContinue reports whether more than ten answers arrive within a duration.
func echoesContinue(w *World, b *peerStats, within time.Duration) bool {
	was := b.echoes
	return w.Run(w.now+within, 1_000_000, func() bool { return b.echoes > was+10 })
}

// isSilent reports whether no answer arrives for a duration, apart from those in flight at
// first.
func isSilent(w *World, b *peerStats, d time.Duration) bool {
	w.RunFor(50 * time.Millisecond)
	was := b.echoes
	w.RunFor(d)
	return b.echoes == was
}

// talkingNodes returns a world with two nodes, of which node 1 is connected to node 0.
func talkingNodes(t testing.TB, seed uint64) (*World, []*Node, *peerStats) {
	w := NewWorld(seed)
	a, _ := addEchoPeer(t, w, "")
	b, book := addEchoPeer(t, w, "node0:9092")
	if !echoesContinue(w, book, time.Second) {
		t.Fatal("they do not talk")
	}
	return w, []*Node{a, b}, book
}

// frameOfSize returns a frame with a body of n bytes.
func frameOfSize(n int) []byte {
	return append(binary.BigEndian.AppendUint32(nil, uint32(n)), make([]byte, n)...)
}
