package controller

import (
	"cmp"

	"odradek/node/env"
	"odradek/node/machine"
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
	m     *machine.Machine
	serve func(*peerConn, *peerRequest) // starts a request

	id        env.ConnID
	listener  string
	host      string // IP address of the peer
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

	brokerID    int32 // the broker that sent heartbeats over it; metalog.NoNode: none
	brokerEpoch int64 // epoch in the last heartbeat
}

// peerRequest is a request whose response was not sent yet.
type peerRequest struct {
	frame []byte // nil: it has started, or the host has handled it
	resp  []byte // nil: not complete yet
}

// receive takes a request from the connection.
func (p *peerConn) receive(frame []byte) {
	k := &peerRequest{frame: frame}
	if wire.FrameKey(frame) == wire.Raft && p.budget == env.NodeBudget {
		p.serve(p, k)
		return
	}
	p.waiting = append(p.waiting, k)
	p.waitingBytes += len(frame)
	p.startRequests()
}

// receiveSASLStep queues the response to a request that the host has handled.
func (p *peerConn) receiveSASLStep(ev env.SASLStep) {
	p.principal = cmp.Or(ev.Principal, p.principal)
	p.waiting = append(p.waiting, &peerRequest{resp: ev.Response})
	p.startRequests()
}

// sent is called when bytes of responses have left.
func (p *peerConn) sent(size int) {
	p.unsent -= size
	p.startRequests()
}

// startRequests starts the requests that may start now.
func (p *peerConn) startRequests() {
	for !p.isStarting && p.canStart(&p.m.Out.Knobs) {
		p.isStarting = true
		if frame := p.waiting[0].frame; p.needsTurn(frame, &p.m.Out.Knobs) {
			p.m.TakeTurn(wire.FrameKey(frame), func() {
				p.startNext()
				p.startRequests()
			})
		} else {
			p.startNext()
		}
	}
	p.limitReading()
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
	isOfNode := p.budget == env.NodeBudget && wire.IsOnlyForNodes(wire.FrameKey(frame))
	return frame != nil && (!isOfNode || len(frame) > cmp.Or(knobs.NodeHeavyBytes, heavyNodeRequest))
}

// startNext starts the first waiting request, unless the connection was closed.
func (p *peerConn) startNext() {
	if p.isClosed {
		return
	}
	k := p.waiting[0]
	p.waiting[0] = nil
	p.waiting = p.waiting[1:]
	p.waitingBytes -= len(k.frame)
	if k.resp != nil {
		p.expectResponse(k)
		p.respond(k, k.resp)
	} else {
		p.serve(p, k)
	}
	p.isStarting = false
}

// limitReading stops reading from the connection while too much of it waits, and resumes it later. Only the host's
// limit for memory stops the connection of Raft.
func (p *peerConn) limitReading() {
	if p.isClosed {
		return
	}
	if p.heldBytes != p.waitingBytes {
		p.heldBytes = p.waitingBytes
		p.m.Out.Emit(env.Holding{Conn: p.id, Bytes: p.heldBytes})
	}
	pause := (p.budget == env.ClientBudget && len(p.waiting) > 1) ||
		(p.budget == env.ForwardingBudget && p.waitingBytes > maxWaitingOfNode)
	if pause && !p.isPaused {
		p.m.Out.Emit(env.Pause{Conn: p.id})
	} else if !pause && p.isPaused {
		p.m.Out.Emit(env.Resume{Conn: p.id})
	}
	p.isPaused = pause
}

// expectResponse gives a request the next place in the order of responses.
func (p *peerConn) expectResponse(k *peerRequest) { k.frame, p.started = nil, append(p.started, k) }

// respond completes a request that has started, and sends the responses that are next in order.
func (p *peerConn) respond(k *peerRequest, resp []byte) {
	k.resp = resp
	p.unsent += len(resp)
	for len(p.started) > 0 && p.started[0].resp != nil {
		p.m.Out.Emit(&env.Reply{Conn: p.id, Parts: []env.Part{{Bytes: p.started[0].resp}}})
		p.started[0] = nil
		p.started = p.started[1:]
	}
	p.startRequests()
}

// setClosed drops the requests of the connection. No further one starts.
func (p *peerConn) setClosed() { p.isClosed, p.waiting, p.started = true, nil, nil }
