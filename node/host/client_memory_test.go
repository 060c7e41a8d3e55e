package host

import (
	"encoding/binary"
	"fmt"
	"io"
	"testing"

	"odradek/node/env"
)

// smallBuffers limits how much the system takes for a connection.
func smallBuffers(cfg Config) Config {
	cfg.SendBuffer = 16 << 10
	return cfg
}

func (n *node) dialWithSmallBuffer(t *testing.T) *client {
	c := n.dial(t)
	if err := c.SetReadBuffer(16 << 10); err != nil {
		t.Fatal(err)
	}
	return c
}

// A client may ask for more than it reads, over many connections.
func TestUnreadResponsesOfAllClientsHaveALimit(t *testing.T) {
	const limit, size = 16 << 20, 3 << 20
	closed := make(chan env.ConnID, 100)
	much := sendLarge(size)
	n := startNode(t, smallBuffers(Config{ClientMemory: limit}),
		lifecycle(func(now env.Time, ev env.Event, out *env.Outbox) {
			if ev, ok := ev.(env.ConnClosed); ok {
				closed <- ev.Conn
			}
			much(now, ev, out)
		}))
	other := n.dial(t)
	const clients = 20
	for i := range clients {
		n.dialWithSmallBuffer(t).send("much")
		expect(t, other.roundTrip(fmt.Sprint("hello ", i)), fmt.Sprint("hello ", i))
	}
	for range clients - limit/size {
		receive(t, closed)
	}
	if len(closed) > 0 || !n.logged("queued.max.request.bytes") {
		t.Fatalf("%d more were closed; %q", len(closed), n.lines)
	}
}

func TestNoMoreIsReadFromAClientAboveItsAllowance(t *testing.T) {
	const size = 3 << 20
	received := 0
	much := sendLarge(size)
	n := startNode(t, smallBuffers(Config{ClientMemory: 4 << 20}),
		lifecycle(func(now env.Time, ev env.Event, out *env.Outbox) {
			if conn, text, ok := parseRequest(ev); ok && text == "count" {
				sendText(out, conn, "%d", received)
				return
			} else if ok {
				received++
			}
			much(now, ev, out)
		}))
	c, other := n.dialWithSmallBuffer(t), n.dial(t)
	c.send("much")
	if _, err := io.ReadFull(c, make([]byte, 1)); err != nil {
		t.Fatal(err)
	}
	c.send("another")
	for range 200 {
		expect(t, other.roundTrip("count"), "1")
	}
	if _, err := io.CopyN(io.Discard, c, size-1); err != nil {
		t.Fatal(err)
	}
	expect(t, c.receive(), "another")
}

func TestIncompleteRequestsOfAllClientsHaveALimit(t *testing.T) {
	n := startNode(t, Config{ClientMemory: 8 << 20}, lifecycle(echo))
	other := n.dial(t)
	ended := make(chan error, 100)
	for range 5 {
		c := n.dial(t)
		go func() { // 3 MiB of a Produce request of 4 MiB
			_, err := c.Write(append(binary.BigEndian.AppendUint32(nil, 4<<20), make([]byte, 3<<20)...))
			if err == nil {
				_, err = c.Read(make([]byte, 1))
			}
			ended <- err
		}()
	}
	for range 3 {
		if err := receive(t, ended); err == nil {
			t.Error("an incomplete request has a response")
		}
	}
	expect(t, other.roundTrip("hello"), "hello")
}

func TestAllMemoryIsReleased(t *testing.T) {
	h := &host{memory: newMemoryPools(1 << 20)}
	c := &conn{host: h, memory: connMemory{pool: &h.memory.clients}}
	c.gate.changed.L = &c.gate.mu
	c.addMemory(10, 10)
	c.addMemory(-4, -10)
	if c.memory.total != 6 || c.memory.incomplete != 0 || h.memory.clients.used.Load() != 6 {
		t.Fatal(c.memory.total, h.memory.clients.used.Load())
	}
	if !c.releaseMemory() || c.releaseMemory() || h.memory.clients.used.Load() != 0 {
		t.Fatal(h.memory.clients.used.Load())
	}
	c.addMemory(5, 0)
	if h.memory.clients.used.Load() != 0 {
		t.Fatal("it counts after the end")
	}
}

// identifying returns a machine that takes the sender of the request "node" for another node.
func identifying(other func(env.Time, env.Event, *env.Outbox)) *funcMachine {
	return lifecycle(func(now env.Time, ev env.Event, out *env.Outbox) {
		if conn, text, ok := parseRequest(ev); ok && text == "node" {
			out.Emit(env.SetBudget{Conn: conn, Budget: env.NodeBudget})
		}
		other(now, ev, out)
	})
}

func TestClientsOfBothKindsOfListenerCannotUseTheMemoryOfNodes(t *testing.T) {
	const size = minControllerMemory + 1<<20
	for _, isController := range []bool{false, true} {
		closed := make(chan env.ConnID, 100)
		listeners := []Listener{{Name: "L", Addr: "127.0.0.1:0", Controller: isController}}
		much := sendLarge(size)
		n := startNode(t, smallBuffers(Config{ClientMemory: 2 << 20, Listeners: listeners}),
			identifying(func(now env.Time, ev env.Event, out *env.Outbox) {
				if ev, ok := ev.(env.ConnClosed); ok {
					closed <- ev.Conn
				}
				much(now, ev, out)
			}))
		peer := n.dialWithSmallBuffer(t)
		expect(t, peer.roundTrip("node"), "node")
		peer.send("much")
		n.dialWithSmallBuffer(t).send("much")
		if id := receive(t, closed); id != 2 {
			t.Errorf("connection %d was closed", id)
		}
		if _, err := io.CopyN(io.Discard, peer, size); err != nil {
			t.Error(err)
		}
	}
}

func TestManySmallConnectionsDoNotProtectTheirClient(t *testing.T) {
	all := []heldMemory{{client: "User:b", bytes: 1 << 20}, {client: "User:a", bytes: 600_000}}
	for range 10 {
		all = append(all, heldMemory{client: "User:a", bytes: 500_000})
	}
	if got := selectLargest(all); got != all[1] {
		t.Errorf("%+v is closed", got)
	}
}
