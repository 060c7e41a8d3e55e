package controller

import (
	"cmp"

	"odradek/node/env"
	"odradek/node/wire"
)

// Limits of one connection. Above them no further request starts.
const (
	maxUnsentToClient = 64 << 10 // bytes of responses; a client has one request in progress
	maxUnsentToNode   = 8 << 20
	maxNodeRequests   = 128     // in progress
	maxWaitingOfNode  = 4 << 20 // bytes of requests above which the connection of a node is not read
)

// heavyNodeRequest is the size in bytes above which a request of a node takes a turn. Real ones are smaller.
const heavyNodeRequest = 256 << 10

// peerConn is a connection of another node, or of a client, to this controller. Its requests start in order and are
// answered in order. Messages of Raft have no response and never wait. Other requests that only nodes send start at
// once, and all others take turns:
//
//	waiting: not started | started: in the order of their responses | unsent
type peerConn struct {
	id        env.ConnID
	listener  string
	peer      string // "host:port"
	host      string // IP address of peer
	principal string // for instance "User:alice"
	budget    env.Budget

	waiting      []*peerRequest
	waitingBytes int
	heldBytes    int // waitingBytes as the host knows it
	started      []*peerRequest
	unsent       int  // bytes of complete responses that are not sent yet
	isStarting   bool // startRequests is running, or the next request waits for its turn
	isPaused     bool
	isClosed     bool

	brokerID    int32 // the broker that sent heartbeats over it; noNode: none
	brokerEpoch int64 // epoch in the last heartbeat
}

// peerRequest is a request whose response was not sent yet.
type peerRequest struct {
	frame []byte // nil: it has started, or the host has handled it
	resp  []byte // nil: not complete yet
}

// connEvent handles the events of connections to this controller.
func (c *Controller) connEvent(ev env.Event) {
	switch ev := ev.(type) {
	case env.ConnOpened:
		c.conns[ev.Conn] = &peerConn{id: ev.Conn, listener: ev.Listener, peer: ev.Peer, host: wire.HostOf(ev.Peer),
			principal: cmp.Or(ev.Principal, wire.Anonymous), brokerID: noNode}
	case *env.Request:
		if p := c.conns[ev.Conn]; p != nil {
			c.receiveFrame(p, ev.Frame)
		}
	case env.SASLStep:
		if p := c.conns[ev.Conn]; p != nil {
			p.principal = cmp.Or(ev.Principal, p.principal)
			p.waiting = append(p.waiting, &peerRequest{resp: ev.Response})
			c.startRequests(p)
		}
	case env.Sent:
		if p := c.conns[ev.Conn]; p != nil {
			p.unsent -= ev.Size
			c.startRequests(p)
		}
	case env.ConnClosed:
		if p := c.conns[ev.Conn]; p != nil {
			c.forgetConn(p)
			c.brokerDisconnected(p)
		}
	}
}

// receiveFrame takes a request from a connection.
func (c *Controller) receiveFrame(p *peerConn, frame []byte) {
	key, k := wire.FrameKey(frame), &peerRequest{frame: frame}
	c.identifyNode(p, key)
	if key == wire.Raft && p.budget == env.NodeBudget {
		c.startRequest(p, k)
		return
	}
	p.waiting = append(p.waiting, k)
	p.waitingBytes += len(frame)
	c.startRequests(p)
}

// identifyNode moves a connection out of the budget of clients when it carries the request of a node, and its
// principal may send that.
func (c *Controller) identifyNode(p *peerConn, key int16) {
	budget := env.ClientBudget
	if key == wire.Forwarded {
		budget = env.ForwardingBudget
	} else if isOnlyForNodes(key) {
		budget = env.NodeBudget
	}
	if budget > p.budget && c.authorizer.IsNode(wire.Sender{Principal: p.principal, Host: p.host}) {
		p.budget = budget
		c.Out.Emit(env.SetBudget{Conn: p.id, Budget: budget})
	}
}

// startRequests starts the requests of a connection that may start now.
func (c *Controller) startRequests(p *peerConn) {
	for !p.isStarting && p.canStart(&c.Out.Knobs) {
		p.isStarting = true
		if frame := p.waiting[0].frame; p.needsTurn(frame, &c.Out.Knobs) {
			c.TakeTurn(wire.FrameKey(frame), func() {
				c.startNext(p)
				c.startRequests(p)
			})
		} else {
			c.startNext(p)
		}
	}
	c.limitReading(p)
}

// canStart reports whether a request waits and is within the limits of the connection.
func (p *peerConn) canStart(knobs *env.Knobs) bool {
	switch {
	case len(p.waiting) == 0:
		return false
	case p.budget == env.ClientBudget:
		return len(p.started) == 0 && p.unsent <= maxUnsentToClient
	}
	return len(p.started) < cmp.Or(knobs.NodeRequests, maxNodeRequests) &&
		p.unsent <= cmp.Or(knobs.NodeUnsentBytes, maxUnsentToNode)
}

// needsTurn reports whether a request has to let the events of other connections pass.
func (p *peerConn) needsTurn(frame []byte, knobs *env.Knobs) bool {
	isOfNode := p.budget == env.NodeBudget && isOnlyForNodes(wire.FrameKey(frame))
	return frame != nil && (!isOfNode || len(frame) > cmp.Or(knobs.NodeHeavyBytes, heavyNodeRequest))
}

// startNext starts the first waiting request, unless the connection was closed.
func (c *Controller) startNext(p *peerConn) {
	if p.isClosed {
		return
	}
	k := p.waiting[0]
	p.waiting[0] = nil
	p.waiting = p.waiting[1:]
	p.waitingBytes -= len(k.frame)
	if k.resp != nil {
		p.started = append(p.started, k)
		c.respond(p, k, k.resp)
	} else {
		c.startRequest(p, k)
	}
	p.isStarting = false
}

// limitReading stops reading from a connection while too much of it waits, and resumes it later. Brokers of older
// versions forward requests over the connection of Raft, so only the host's limit for memory stops that one.
func (c *Controller) limitReading(p *peerConn) {
	if p.isClosed {
		return
	}
	if p.heldBytes != p.waitingBytes {
		p.heldBytes = p.waitingBytes
		c.Out.Emit(env.Holding{Conn: p.id, Bytes: p.heldBytes})
	}
	pause := (p.budget == env.ClientBudget && len(p.waiting) > 1) ||
		(p.budget == env.ForwardingBudget && p.waitingBytes > maxWaitingOfNode)
	if pause && !p.isPaused {
		c.Out.Emit(env.Pause{Conn: p.id})
	} else if !pause && p.isPaused {
		c.Out.Emit(env.Resume{Conn: p.id})
	}
	p.isPaused = pause
}

// respond completes a request that has started, and sends the responses that are next in order.
func (c *Controller) respond(p *peerConn, k *peerRequest, resp []byte) {
	k.resp = resp
	p.unsent += len(resp)
	for len(p.started) > 0 && p.started[0].resp != nil {
		c.Out.Emit(&env.Reply{Conn: p.id, Parts: []env.Part{{Bytes: p.started[0].resp}}})
		p.started[0] = nil
		p.started = p.started[1:]
	}
	c.startRequests(p)
}

// closeConn closes a connection after the responses that were sent.
func (c *Controller) closeConn(p *peerConn, reason string) {
	if !p.isClosed {
		c.Out.Emit(env.CloseConn{Conn: p.id, Reason: reason})
		c.forgetConn(p)
	}
}

// forgetConn drops the requests of a connection that is closed.
func (c *Controller) forgetConn(p *peerConn) {
	delete(c.conns, p.id)
	p.isClosed, p.waiting, p.started = true, nil, nil
}
