package host

import (
	"strings"
	"testing"
	"time"

	"odradek/internal/ports"
	"odradek/node/env"
)

// dialingMachine is a machine that connects to an address and records its events.
type dialingMachine struct {
	addr      string
	onDial    func(conn env.ConnID, out *env.Outbox)              // right after Dial
	onDialed  func(conn env.ConnID, out *env.Outbox)              // at Dialed
	onRequest func(conn env.ConnID, text string, out *env.Outbox) // at Request
	events    chan string
	conn      env.ConnID
}

// startDialingNode starts a node that dials.
func startDialingNode(t testing.TB, cfg Config, c *dialingMachine) *node {
	c.events = make(chan string, 10_000)
	return startNode(t, cfg, lifecycle(c.step))
}

func (c *dialingMachine) step(_ env.Time, ev env.Event, out *env.Outbox) {
	switch ev := ev.(type) {
	case env.Started:
		c.conn = out.Dial(c.addr)
		if c.onDial != nil {
			c.onDial(c.conn, out)
		}
	case env.Dialed:
		c.events <- "dialed"
		if c.onDialed != nil {
			c.onDialed(ev.Conn, out)
		}
	case *env.Request:
		text := strings.TrimRight(string(ev.Frame), " ")
		c.events <- text
		if c.onRequest != nil {
			c.onRequest(ev.Conn, text, out)
		}
	case env.ConnClosed:
		if ev.Conn == c.conn {
			c.events <- "closed"
		}
	}
}

func (c *dialingMachine) expect(t testing.TB, events ...string) {
	t.Helper()
	for _, want := range events {
		if got := receive(t, c.events); got != want {
			t.Fatalf("%.40q came, not %.40q", got, want)
		}
	}
}

// sendTexts sends requests once the connection is open.
func sendTexts(texts ...string) func(env.ConnID, *env.Outbox) {
	return func(conn env.ConnID, out *env.Outbox) {
		for _, text := range texts {
			sendText(out, conn, "%s", text)
		}
	}
}

func TestDialedConnectionsCarryRequests(t *testing.T) {
	large := strings.Repeat("0123456789abcdef", 1<<19)
	server := startNode(t, Config{}, lifecycle(echo))
	c := &dialingMachine{addr: server.addrs[0], onDialed: sendTexts("\x00\x00first", "\x00\x00"+large, "\x00\x00last")}
	startDialingNode(t, Config{}, c)
	c.expect(t, "dialed", "\x00\x00first", "\x00\x00"+large, "\x00\x00last")
}

func TestResponsesMayBeEmpty(t *testing.T) {
	server := startNode(t, Config{}, lifecycle(func(_ env.Time, ev env.Event, out *env.Outbox) {
		if r, ok := ev.(*env.Request); ok {
			out.Emit(&env.Reply{Conn: r.Conn, Parts: []env.Part{{Bytes: []byte{0, 0, 0, 4, 'i', 'd', 'i', 'd'}}}})
		}
	}))
	c := &dialingMachine{addr: server.addrs[0], onDialed: sendTexts("hello")}
	startDialingNode(t, Config{}, c)
	c.expect(t, "dialed", "idid")
}

func TestADialThatIsRefusedEndsWithConnClosedAlone(t *testing.T) {
	const closedPort = "127.0.0.1:1" // a reserved port; one that was just closed could be assigned again
	for _, addr := range []string{closedPort, "no address"} {
		c := &dialingMachine{addr: addr}
		startDialingNode(t, Config{}, c)
		c.expect(t, "closed")
	}
}

func TestADialThatIsGivenUpEndsWithConnClosedAlone(t *testing.T) {
	server := startNode(t, Config{}, lifecycle(echo))
	for range 30 {
		c := &dialingMachine{addr: server.addrs[0], onDial: func(conn env.ConnID, out *env.Outbox) {
			out.Emit(env.CloseConn{Conn: conn})
		}}
		n := startDialingNode(t, Config{}, c)
		c.expect(t, "closed")
		if err := n.stop(); err != nil {
			t.Fatal(err)
		}
	}
}

func TestADialedConnectionEndsWithItsPeer(t *testing.T) {
	server := startNode(t, Config{}, lifecycle(echo))
	c := &dialingMachine{addr: server.addrs[0], onDialed: sendTexts("hello")}
	startDialingNode(t, Config{}, c)
	c.expect(t, "dialed", "hello")
	if err := server.stop(); err != nil {
		t.Fatal(err)
	}
	c.expect(t, "closed")
}

func TestStoppedNodesCloseDialedConnections(t *testing.T) {
	step, closed := recordConnEvents()
	server := startNode(t, Config{}, lifecycle(step))
	c := &dialingMachine{addr: server.addrs[0], onDialed: sendTexts("hello")}
	n := startDialingNode(t, Config{}, c)
	c.expect(t, "dialed", "hello")
	if err := n.stop(); err != nil {
		t.Fatal(err)
	}
	receive(t, closed)
}

func TestPendingDialsEndWithTheNode(t *testing.T) {
	c := &dialingMachine{addr: "192.0.2.1:9092"} // reserved for documentation by RFC 5737
	n := startDialingNode(t, Config{}, c)
	if err := n.stop(); err != nil {
		t.Fatal(err)
	}
}

func TestAPausedDialedConnectionHoldsItsPeerBack(t *testing.T) {
	const frames, size = 128, 256 << 10
	much := framed(strings.Repeat("x", size))
	sent := make(chan int, frames)
	server := startNode(t, Config{}, lifecycle(func(_ env.Time, ev env.Event, out *env.Outbox) {
		switch ev := ev.(type) {
		case *env.Request:
			for range frames {
				out.Emit(&env.Reply{Conn: ev.Conn, Parts: []env.Part{{Bytes: much}}})
			}
		case env.Sent:
			sent <- ev.Size
		}
	}))
	resume := make(chan env.ConnID, 1)
	c := &dialingMachine{addr: server.addrs[0], onDialed: func(conn env.ConnID, out *env.Outbox) {
		out.Emit(env.Pause{Conn: conn})
		sendText(out, conn, "much")
		resume <- conn
	}}
	c.events = make(chan string, 10_000)
	n := startNode(t, Config{}, lifecycle(func(now env.Time, ev env.Event, out *env.Outbox) {
		if o, ok := ev.(env.ConnOpened); ok { // a new client ends the pause
			out.Emit(env.Resume{Conn: receive(t, resume)})
			out.Emit(env.CloseConn{Conn: o.Conn})
		}
		c.step(now, ev, out)
	}))
	c.expect(t, "dialed")
	if got := countUntilQuiet(sent); got == frames {
		t.Fatal("everything was sent to a peer who does not read")
	}
	if n := len(c.events); n > 1 {
		t.Fatalf("%d frames came in spite of the pause", n)
	}
	n.dial(t)
	for i := range frames {
		if got := receive(t, c.events); len(got) != size {
			t.Fatalf("frame %d has %d bytes", i, len(got))
		}
	}
}

// countUntilQuiet counts values until none arrives for a while.
func countUntilQuiet(from <-chan int) (n int) {
	for {
		select {
		case <-from:
			n++
		case <-time.After(200 * time.Millisecond):
			return n
		}
	}
}

func TestControllersAreLetInBeforeTheNodeIsReadyAndSpeakToTheFirstMachine(t *testing.T) {
	free, err := ports.ReserveAddrs(1)
	if err != nil {
		t.Fatal(err)
	}
	cfg := Config{MaxConnections: 1, Listeners: []Listener{
		{Name: "PLAINTEXT", Addr: "127.0.0.1:0"}, {Name: "CONTROLLER", Addr: free[0], Controller: true},
	}}
	stepOf := func(i int) func(env.Time, env.Event, *env.Outbox) {
		return func(_ env.Time, ev env.Event, out *env.Outbox) {
			switch ev := ev.(type) {
			case env.ConnOpened:
				sendText(out, ev.Conn, "machine %d, %s", i, ev.Listener)
			case env.Dialed:
				out.Emit(env.Ready{})
			}
		}
	}
	// The first machine is ready only once it has reached a controller: itself.
	first := &funcMachine{step: func(now env.Time, ev env.Event, out *env.Outbox) {
		switch ev.(type) {
		case env.Started:
			out.Dial(free[0])
		case env.Shutdown:
			out.Emit(env.Stopped{})
		}
		stepOf(0)(now, ev, out)
	}}
	n := startNode(t, cfg, first, &funcMachine{step: stepOf(1)})
	expect(t, n.dial(t).receive(), "machine 1, PLAINTEXT")
	n.addrs[0] = n.addrs[1]
	for range 3 {
		expect(t, n.dial(t).receive(), "machine 0, CONTROLLER")
	}
}
