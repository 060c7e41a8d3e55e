package world

import (
	"fmt"
	"time"

	"odradek/node/env"
	"odradek/node/wire"
)

// The listeners of every node.
const (
	Plaintext  = "PLAINTEXT"  // port 9092: clients, and followers that fetch from leaders
	Controller = "CONTROLLER" // port 9093: controllers; open from the start of the process
)

// address is a listener of a node.
type address struct {
	n        *Node
	listener string
}

// Addr returns the address of a listener for other nodes, for example "node0:9092" for the
// first node's Plaintext listener.
func (n *Node) Addr(listener string) string {
	if addr, isMoved := n.movedAddrs[listener]; isMoved {
		return addr
	}
	return Addr(n.index, listener)
}

// Addr returns the address that a listener of the node with an index has, or will have.
func Addr(node int, listener string) string {
	port := 9092
	if listener == Controller {
		port = 9093
	}
	return fmt.Sprintf("node%d:%d", node, port)
}

// accept creates the node's end of a new connection and assigns it to a machine: round robin to
// the shards, or to machine 0 if there are no shards or the connection is for the controller.
func (p *process) accept(from Origin, port int) *endpoint {
	listener, caller := from.Listener, fmt.Sprintf("%s:%d", from.Host, port)
	p.lastConn++
	caps := wire.DefaultFrameLimits
	if listener == Controller {
		caps = wire.ControllerFrameLimits
	}
	e := &endpoint{process: p, id: p.lastConn, mailbox: p.mailboxes[0], splitter: wire.NewSplitter(caps)}
	p.conns[e.id] = e
	if shards := len(p.mailboxes) - 1; shards > 0 && listener != Controller {
		e.mailbox = p.mailboxes[1+p.nextShard%shards]
		p.nextShard++
	}
	e.mailbox.post(env.ConnOpened{
		Conn: e.id, Listener: listener, Local: p.node.Addr(listener), Peer: caller, Principal: from.Principal,
	})
	return e
}

// accepts reports whether a process accepts connections at a listener.
func (p *process) accepts(listener string) bool {
	return p != nil && (p.ready || listener == Controller)
}

// dialAttempt is a dial that is not complete. If the node does not answer, it tries again after
// 1, 2 and 4 s, as TCP does.
type dialAttempt struct {
	caller *endpoint
	number int
	to     address
	until  time.Duration
}

// dial carries out env.Dial.
func (p *process) dial(b *mailbox, d env.Dial) {
	w := p.node.w
	if !d.Conn.Dialed() || p.conns[d.Conn] != nil {
		w.fail("machine %d dials with connection id %d, which is not new", b.index, d.Conn)
		return
	}
	e := &endpoint{
		process: p, id: d.Conn, mailbox: b, splitter: wire.NewResponseSplitter(), isPeer: true, dialing: true,
	}
	p.conns[e.id] = e
	c := &dialAttempt{caller: e, number: w.countDial(), to: w.addrs[d.Addr], until: w.now + dialTimeout}
	wait := w.linkDelay()
	if c.to.n != nil {
		wait += w.net.delays[link{p.node.index, c.to.n.index}]
	}
	w.After(wait, func() { c.try(time.Second) })
}

// try connects if the node is reachable. Otherwise it tries again after the given pause, or
// gives up.
func (c *dialAttempt) try(again time.Duration) {
	w, n := c.caller.process.node.w, c.to.n
	switch {
	case c.caller.isClosed():
	case n == nil:
		c.caller.disconnected()
	case n.withoutPower || w.net.unreachable(c.caller.process.node.index, n.index):
		if w.now+again >= c.until {
			w.After(c.until-w.now, c.caller.disconnected)
			return
		}
		w.After(again, func() { c.try(2 * again) })
	case !n.process.accepts(c.to.listener):
		w.After(w.linkDelay(), c.caller.disconnected)
	default:
		c.connect()
	}
}

// connect joins the two ends. The machine gets env.Dialed before any data from the other side.
func (c *dialAttempt) connect() {
	near, n := c.caller, c.to.n
	w, from := n.w, near.process.node
	far := n.process.accept(Origin{Host: fmt.Sprintf("node%d", from.index), Listener: c.to.listener}, c.number)
	far.isPeer = true
	near.out, near.in = w.connect(near, from.index, far, n.index)
	far.out, far.in = near.in, near.out
	wait := w.linkDelay() + w.net.delays[far.out.link]
	far.out.lastArrival = w.runningTime() + wait
	w.After(wait, near.connected)
	w.scheduleResets(c.number, far)
}

// connected notifies the machine that the connection is established.
func (e *endpoint) connected() {
	if !e.isClosed() {
		e.dialing = false
		e.mailbox.post(env.Dialed{Conn: e.id})
	}
}
