package controller

import (
	"errors"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/wire"
)

// startRequest parses and handles one request.
func (c *Controller) startRequest(p *peerConn, k *peerRequest) {
	req, from, sender, err := c.parseRequest(p, k.frame)
	isAdmitted := err == nil && c.admitRequest(sender, req.Body)
	size := wire.DefaultLimits.MemoryOf(len(k.frame))
	cause := &env.Cause{Key: req.Key, Principal: from.Principal, ClientID: from.ClientID}
	if r, ok := req.Body.(*wire.RaftRequest); ok && err == nil {
		if isAdmitted {
			c.Out.For(cause, func() { c.receiveRaft(r, sender) })
		}
		return
	}
	if err != nil {
		c.refuse(p, k, req.Header, err)
		return
	}
	if r, ok := req.Body.(*kmsg.BrokerHeartbeatRequest); ok && isAdmitted && c.authorizer.IsNode(from) {
		c.recordHeartbeat(p, r)
	}
	k.frame, p.started = nil, append(p.started, k)
	done := func(resp kmsg.Response) {
		if resp == nil {
			c.closeConn(p, "this node cannot handle "+wire.KeyName(req.Key)+" now")
		} else if !p.isClosed {
			c.respond(p, k, encodeResponse(req, resp))
		}
	}
	if !isAdmitted {
		c.refuseOtherLog(req.Body, done)
		return
	}
	handle := func(req kmsg.Request, done func(kmsg.Response)) { c.handlePeerRequest(p, &from, req, done) }
	c.Out.For(cause, func() { c.withinBacklog(&from, size, req.Body, done, handle) })
}

// parseRequest returns a request and its sender. Of a forwarded request these are the client's. node is the
// position of the node that has sent or forwarded it, or nil.
func (c *Controller) parseRequest(
	p *peerConn, frame []byte,
) (req wire.Request, from wire.Sender, node *peerPosition, err error) {
	req, err = wire.ParseControllerRequest(frame, wire.DefaultLimits)
	from = wire.Sender{Principal: p.principal, Host: p.host, ClientID: req.ClientID}
	if err == nil {
		err = c.checkPeer(from, req.Body)
	}
	if err == nil {
		node = c.senderOf(from, req.Body)
	}
	if r, ok := req.Body.(*wire.ForwardedRequest); ok && err == nil {
		req, from, err = r.Unwrap(wire.DefaultLimits)
	}
	return req, from, node, err
}

// refuse ends a request that cannot be handled. It closes the connection, unless the client has to be told which
// versions exist, or the request was forwarded: then other clients share the connection.
func (c *Controller) refuse(p *peerConn, k *peerRequest, h wire.Header, err error) {
	var resp []byte
	refusal := wire.RefusalOf(h, kerr.InvalidRequest.Code)
	if h.Key == wire.APIVersions && errors.Is(err, wire.ErrUnsupportedVersion) {
		resp = wire.UnknownAPIVersions(h.CorrelationID)
	} else if refusal != nil && wire.FrameKey(k.frame) == wire.Forwarded {
		resp = wire.AppendResponse(nil, h.CorrelationID, refusal)
	}
	if resp == nil {
		c.closeConn(p, err.Error())
		return
	}
	k.frame, p.started = nil, append(p.started, k)
	c.respond(p, k, resp)
}

// encodeResponse returns the bytes of a response, or of an error if another node would not read so many.
func encodeResponse(req wire.Request, resp kmsg.Response) []byte {
	resp.SetVersion(req.Version)
	encoded := wire.AppendResponse(nil, req.CorrelationID, resp)
	if len(encoded) > wire.MaxResponse {
		return wire.AppendResponse(nil, req.CorrelationID, wire.ErrorResponse(req.Body, kerr.MessageTooLarge.Code))
	}
	return encoded
}

// receiveRaft passes a message to the quorum.
func (c *Controller) receiveRaft(r *wire.RaftRequest, sender *peerPosition) {
	if c.quorum == nil || !c.acceptsRaft(r) {
		return
	}
	c.counters.received++
	c.counters.receivedBytes += int64(len(r.Frame))
	err := c.quorum.Receive(c.Now, r.Frame, c.Out)
	if err != nil && sender != nil {
		c.noteConflict(*sender, err)
	}
}

// handlePeerRequest handles a request of another node or a tool. It is not forwarded: the sender
// has to find the active controller.
func (c *Controller) handlePeerRequest(p *peerConn, from *wire.Sender, req kmsg.Request, done func(kmsg.Response)) {
	if wire.APIForKey(req.Key()).Destination != wire.Controller {
		c.serveLocally(p, from, req, done)
		return
	}
	c.takeLoggers(from, req, done, func(req kmsg.Request, done func(kmsg.Response)) { c.serveIfActive(from, req, done) })
}

// serveIfActive handles a request that only the active controller may decide.
func (c *Controller) serveIfActive(from *wire.Sender, req kmsg.Request, done func(kmsg.Response)) {
	if c.active == nil && req.Key() == int16(kmsg.DescribeQuorum) { // the error has a message for each partition
		if result := c.authorize(from, req); result.Request == nil {
			done(result.Refusal)
			return
		}
	}
	if c.active == nil {
		done(wire.ErrorResponse(req, kerr.NotController.Code))
		return
	}
	c.active.serve(from, req, func(resp kmsg.Response, err *kerr.Error) {
		if err != nil {
			resp = wire.ErrorResponse(req, err.Code)
		}
		done(resp)
	})
}

// recordHeartbeat notes over which connection a broker sends its heartbeats.
func (c *Controller) recordHeartbeat(p *peerConn, r *kmsg.BrokerHeartbeatRequest) {
	p.brokerID, p.brokerEpoch = r.BrokerID, r.BrokerEpoch
	c.heartbeatConns[p.brokerID] = p
}

// brokerDisconnected is called when a connection was closed. Only the connection of the last
// heartbeat matters: the end of an older one may be noticed much later, for instance after a
// network failure.
func (c *Controller) brokerDisconnected(p *peerConn) {
	if c.heartbeatConns[p.brokerID] != p {
		return
	}
	delete(c.heartbeatConns, p.brokerID)
	if c.active != nil {
		c.decisions.Suspect(c.Now.Mono, p.brokerID, p.brokerEpoch, disconnectGrace)
	}
}
