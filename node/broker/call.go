package broker

import (
	"errors"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/wire"
)

// call is one request of a client. It is finished exactly once: by a response, without one
// (acks=0), or by closing the connection.
type call struct {
	conns        *connections // of the shard
	conn         *conn
	req          wire.Request
	cause        *env.Cause // nil: the request is invalid
	finished     bool
	closesConn   bool // the call ends by closing the connection
	closeReason  string
	produce      *produceCall // the produceCall that it belongs to, or nil
	replyPieces  []env.Part   // response in several pieces
	singleReply  *singleReply // response in one piece
	frame        []byte       // bytes of the request
	frameFree    bool         // the bytes of frame are not needed any more
	edits        *wire.Edits  // of the access rules, for the response; nil: none
	onDisconnect []func()     // called if the client disconnects before the response
	endWait      func()       // ends a long wait because another request is behind this one; nil: there is no such wait

	memory, description claim // see allowances
	describedBytes      int   // estimated size of a description; 0: not known
	heldBytes           int   // its part of conn.runningBytes

	received, started time.Duration // see requestMetrics
}

// newCall returns the call for a frame.
func newCall(frame []byte) *call {
	if wire.FrameKey(frame) == wire.Produce {
		return newProduceCall()
	}
	return new(call)
}

// startCall parses a frame and dispatches the request.
func (cs *connections) startCall(c *conn, frame []byte, received time.Duration) {
	k := newCall(frame)
	c.runningKey = wire.FrameKey(frame)
	k.conns, k.conn, k.frame = cs, c, frame
	k.received, k.started = received, cs.machine.Now.Mono
	c.calls.push(k)
	c.running++
	var err error
	k.req, err = cs.parser.Parse(frame)
	switch {
	case err == nil:
		cs.identifyNode(k)
		cs.claimAllowances(k)
		k.cause = c.causeOf(&k.req.Header)
		cs.machine.Out.For(k.cause, func() { cs.dispatch(k) })
	case k.req.Key == wire.APIVersions && errors.Is(err, wire.ErrUnsupportedVersion):
		k.replyUnknownVersion()
	default:
		k.closeConnection(err.Error())
	}
}

// causeOf returns the cause for a request. Consecutive requests mostly have the same, which saves an allocation.
func (c *conn) causeOf(h *wire.Header) *env.Cause {
	cause := env.Cause{Key: h.Key, Principal: c.principal, ClientID: h.ClientID}
	cause.IsBroker = c.throttle != nil && c.throttle.isBroker
	if c.cause == nil || *c.cause != cause {
		c.cause = new(cause)
	}
	return c.cause
}

// singleReply is a response in one piece. Its buffer is large enough for most responses to Produce.
type singleReply struct {
	env.Reply
	part   [1]env.Part
	buffer [128]byte
}

// reply finishes the call with a response, perhaps in a later turn.
func (k *call) reply(resp kmsg.Response) {
	m := k.conns.machine
	if k.conns.hasTooManyUnread() && mayBeLarge(k.req.Key) {
		m.TakeTurn(k.req.Key, func() { m.Out.For(k.cause, func() { k.encodeReply(resp) }) })
		return
	}
	m.Out.For(k.cause, func() { k.encodeReply(resp) })
}

// encodeReply is reply without the cause.
func (k *call) encodeReply(resp kmsg.Response) {
	if k.finished || k.conn.closed {
		k.finish()
		return
	}
	resp.SetVersion(k.req.Version)
	k.editResponse(resp)
	if isDescription(k.req.Key) {
		resp = k.limitDescription(resp)
	}
	k.conns.errors.add(resp)
	if t := k.conn.throttle; t != nil {
		t.report(resp)
	}
	k.singleReply = k.newSingleReply()
	// A buffer that grows would take five times the size.
	buffer := slices.Grow(k.singleReply.buffer[:0], k.describedBytes+k.describedBytes/16)
	k.singleReply.part[0].Bytes = wire.AppendResponse(buffer, k.req.CorrelationID, resp)
	k.singleReply.Parts = k.singleReply.part[:]
	k.finish()
}

// newSingleReply returns the memory for a response in one piece.
func (k *call) newSingleReply() *singleReply {
	if k.produce != nil {
		return &k.produce.replyBuffer
	}
	return new(singleReply)
}

// replyParts finishes the call with a response in several pieces.
func (k *call) replyParts(parts []env.Part) {
	k.replyPieces = parts
	k.finish()
}

// replyNothing finishes a call that has no response.
func (k *call) replyNothing() { k.finish() }

// makeReply returns the effect that sends the response, or nil if there is none.
func (k *call) makeReply() *env.Reply {
	var r *env.Reply
	switch {
	case k.singleReply != nil:
		r = &k.singleReply.Reply
	case len(k.replyPieces) > 0:
		r = &env.Reply{Parts: k.replyPieces}
	default:
		return nil
	}
	r.Conn = k.conn.id
	if k.frameFree {
		r.Frame = k.frame
	}
	return r
}

// closeConnection finishes the call by closing its connection.
func (k *call) closeConnection(reason string) {
	k.closesConn, k.closeReason = true, reason
	k.finish()
}

// finish sends the responses that are ready, and starts the next requests.
func (k *call) finish() {
	if k.finished {
		return
	}
	k.finished = true
	k.conn.running--
	if k.conn.closed {
		k.conns.releaseAllowances(k)
		return
	}
	k.conns.sendReplies(k.conn)
	k.conns.startCalls(k.conn)
}

// disconnected is called when the client has disconnected.
func (k *call) disconnected() {
	if k.finished {
		k.conns.releaseAllowances(k)
	}
	cancel := k.onDisconnect
	k.onDisconnect = nil
	for _, f := range cancel {
		f()
	}
}
