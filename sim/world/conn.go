package world

import (
	"time"

	"odradek/faults"
)

// Conn is a client's connection to a node. Bytes travel in order, in pieces of random size,
// each with its own delay.
type Conn struct {
	w       *World
	number  int       // in the order of dialing, over all connections of the world
	remote  *endpoint // nil: not connected
	toNode  *pipe     // carries requests
	frames  frameSplitter
	closed  bool
	OnFrame func(frame []byte)
	OnClose func()
}

// dialTimeout is how long a dial tries to reach a node that does not answer; it is the same as
// in node/host.
const dialTimeout = 10 * time.Second

// Dial connects to a node. If the connection is refused, or the node does not answer in time,
// onClose is called and nothing else.
func (w *World) Dial(n *Node, onFrame func([]byte), onClose func()) *Conn {
	return w.DialAs(Origin{Host: "client", Listener: Plaintext}, n, onFrame, onClose)
}

// Origin is what a node knows about a client's connection.
type Origin struct {
	Host      string
	Principal string // "": anonymous
	Listener  string
}

// DialAs is Dial for a client with a given address and principal.
func (w *World) DialAs(from Origin, n *Node, onFrame func([]byte), onClose func()) *Conn {
	c := &Conn{w: w, number: w.countDial(), OnFrame: onFrame, OnClose: onClose}
	if w.net.unreachable(faults.Clients, n.index) {
		w.After(dialTimeout, c.disconnected)
		return c
	}
	if !n.Up() {
		w.After(w.RandomDuration(50*time.Microsecond, time.Millisecond), c.disconnected)
		return c
	}
	c.remote = n.process.accept(from, c.number)
	c.toNode, c.remote.out = w.connect(c, faults.Clients, c.remote, n.index)
	c.remote.in = c.toNode
	if w.SlowReaders > 0 && w.Rand.IntN(w.SlowReaders) == 0 {
		c.remote.readDelay = w.RandomDuration(100*time.Microsecond, 3*time.Millisecond)
	}
	w.scheduleResets(c.number, c.remote)
	return c
}

// countDial returns the number of the next connection.
func (w *World) countDial() (number int) {
	w.dialed++
	return w.dialed - 1
}

// scheduleResets schedules the reset faults that name this connection.
func (w *World) scheduleResets(number int, e *endpoint) {
	for _, at := range w.resets[number] {
		w.afterUnlessHealed(at-w.now, func() {
			w.recordFault(faults.Fault{Kind: faults.Reset, On: number, At: at})
			e.reset()
		})
	}
}

// Send sends bytes to the node. A Recorder expects exactly one frame in each call.
func (c *Conn) Send(b []byte) {
	if c.toNode != nil {
		c.toNode.recordSend()
	}
	for len(b) > 0 && !c.closed && c.remote != nil {
		n := len(b)
		if c.w.Rand.IntN(4) == 0 {
			n = 1 + c.w.Rand.IntN(len(b))
		}
		c.toNode.send(b[:n:n])
		b = b[n:]
	}
}

// receive handles a piece that the node sent; nil means that the node closed the connection.
func (c *Conn) receive(piece []byte) {
	if piece == nil {
		c.disconnected()
		return
	}
	c.remote.out.consumed(len(piece))
	c.frames.feed(piece, func(frame []byte) {
		c.remote.out.recordArrival(frame, false, c.toNode)
		if !c.closed {
			c.OnFrame(frame)
		}
	})
}

// spaceFreed does nothing: clients are not subject to flow control.
func (c *Conn) spaceFreed() {}

// disconnected calls OnClose, once.
func (c *Conn) disconnected() {
	if !c.closed {
		c.closed = true
		c.OnClose()
	}
}

// Close closes the connection from the client's side. OnClose is not called.
func (c *Conn) Close() {
	if c.closed {
		return
	}
	c.closed = true
	if c.remote != nil {
		c.w.After(c.w.linkDelay(), func() { c.toNode.arrive(nil) })
	}
}

// Reset breaks the connection. Data in flight is lost, and both ends are notified.
func (c *Conn) Reset() {
	if c.remote != nil {
		c.remote.reset()
	}
}

// WasAccepted reports whether the connection was ever established.
func (c *Conn) WasAccepted() bool { return c.remote != nil }
