package host

import (
	"strings"
	"testing"
	"time"

	"odradek/node/env"
)

// holdingMachine starts one request of its only client for each Wake, and responds to it.
type holdingMachine struct {
	pause   time.Duration // between two requests
	conn    env.ConnID
	held    []int // sizes of the requests that wait
	started int
	closed  chan int // gets started
}

func (m *holdingMachine) step(now env.Time, ev env.Event, out *env.Outbox) {
	switch ev := ev.(type) {
	case *env.Request:
		m.conn, m.held = ev.Conn, append(m.held, len(ev.Frame))
	case env.Wake:
		if len(m.held) == 0 {
			return
		}
		m.held = m.held[1:]
		m.started++
		sendText(out, m.conn, "done")
	case env.ConnClosed:
		m.closed <- m.started
		return
	default:
		return
	}
	bytes := 0
	for _, size := range m.held {
		bytes += size
	}
	out.Emit(env.Holding{Conn: m.conn, Bytes: bytes})
	out.WakeAt(now.Mono + m.pause)
}

func TestRequestsThatWereReceivedAreCarriedOutAfterTheClientHasClosed(t *testing.T) {
	for name, end := range map[string]func(*client) error{"close": (*client).Close, "half": (*client).CloseWrite} {
		m := &holdingMachine{pause: time.Millisecond, closed: make(chan int, 1)}
		c := startNode(t, Config{}, lifecycle(m.step)).dial(t)
		c.send(make([]string, 40)...)
		if err := end(c); err != nil {
			t.Fatal(err)
		}
		if started := receive(t, m.closed); started != 40 {
			t.Errorf("%s: %d requests were started", name, started)
		}
	}
}

func TestHeldRequestsKeepAConnectionOpenOnlyForTheIdleTimeout(t *testing.T) {
	m := &holdingMachine{pause: time.Hour, closed: make(chan int, 1)}
	c := startNode(t, Config{IdleTimeout: 50 * time.Millisecond}, lifecycle(m.step)).dial(t)
	c.send("request")
	receive(t, m.closed)
}

func TestHeldRequestsCountAsMemory(t *testing.T) {
	closed := make(chan struct{}, 3)
	held := make(chan struct{}, 3)
	n := startNode(t, Config{ClientMemory: 8 << 20}, lifecycle(func(_ env.Time, ev env.Event, out *env.Outbox) {
		switch ev := ev.(type) {
		case *env.Request:
			out.Emit(env.Holding{Conn: ev.Conn, Bytes: len(ev.Frame)})
			held <- struct{}{}
		case env.ConnClosed:
			closed <- struct{}{}
		}
	}))
	for range 2 {
		n.dial(t).send(strings.Repeat("x", 3<<20))
		receive(t, held)
	}
	_, _ = n.dial(t).Write(framed(strings.Repeat("x", 3<<20))) // it may be the one that is closed
	receive(t, closed)
}
