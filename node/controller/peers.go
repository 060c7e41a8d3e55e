package controller

import (
	"cmp"
	"errors"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/wire"
)

// peerConn is a connection of another node, or a tool, to this controller. Its requests are
// answered in order.
type peerConn struct {
	id        env.ConnID
	listener  string
	peer      string         // "host:port"
	host      string         // IP address of peer
	principal string         // for instance "User:alice"
	requests  []*peerRequest // not answered yet, in order

	brokerID    int32 // the broker that sent heartbeats over it; noNode: none
	brokerEpoch int64 // epoch in the last heartbeat
}

// peerRequest is a request whose response was not sent yet.
type peerRequest struct {
	req  wire.Request
	resp []byte // nil: not complete yet
}

// connEvent handles the events of connections to this controller.
func (c *Controller) connEvent(ev env.Event) {
	switch ev := ev.(type) {
	case env.ConnOpened:
		c.conns[ev.Conn] = &peerConn{id: ev.Conn, listener: ev.Listener, peer: ev.Peer, host: wire.HostOf(ev.Peer), principal: cmp.Or(ev.Principal, wire.Anonymous), brokerID: noNode}
	case *env.Request:
		if p := c.conns[ev.Conn]; p != nil {
			c.receiveFrame(p, ev.Frame)
		}
	case env.SASLStep:
		if p := c.conns[ev.Conn]; p != nil {
			p.principal, p.requests = cmp.Or(ev.Principal, p.principal), append(p.requests, &peerRequest{resp: ev.Response})
			c.sendResponses(p)
		}
	case env.ConnClosed:
		if p := c.conns[ev.Conn]; p != nil {
			delete(c.conns, ev.Conn)
			c.brokerDisconnected(p)
		}
	}
}

// receiveFrame handles one request.
func (c *Controller) receiveFrame(p *peerConn, frame []byte) {
	req, err := wire.ParseControllerRequest(frame, wire.DefaultLimits)
	if errors.Is(err, wire.ErrUnsupportedVersion) && req.Key == wire.APIVersions {
		p.requests = append(p.requests, &peerRequest{req: req, resp: wire.UnknownAPIVersions(req.CorrelationID)})
		c.sendResponses(p)
		return
	}
	from := wire.Sender{Principal: p.principal, Host: p.host, ClientID: req.ClientID}
	if err == nil {
		err = c.checkPeer(from, req.Body)
	}
	if r, ok := req.Body.(*wire.ForwardedRequest); ok && err == nil {
		req, from, err = r.Unwrap(wire.DefaultLimits)
		if err != nil && c.refuseForwarded(p, req.Header) {
			return
		}
	}
	if err != nil {
		c.Out.Emit(env.CloseConn{Conn: p.id, Reason: err.Error()})
		delete(c.conns, p.id)
		return
	}
	if r, ok := req.Body.(*wire.RaftRequest); ok {
		if c.quorum != nil {
			c.counters.received++
			c.counters.receivedBytes += int64(len(r.Frame))
			c.quorum.Receive(c.Now, r.Frame, c.Out)
		}
		return
	}
	if r, ok := req.Body.(*kmsg.BrokerHeartbeatRequest); ok && c.authorizer.IsNode(from) {
		c.recordHeartbeat(p, r)
	}
	k := &peerRequest{req: req}
	p.requests = append(p.requests, k)
	c.handlePeerRequest(p, &from, req.Body, func(resp kmsg.Response) {
		if resp == nil {
			c.Out.Emit(env.CloseConn{Conn: p.id, Reason: "this node cannot handle " + kmsg.NameForKey(req.Key) + " now"})
			delete(c.conns, p.id)
			return
		}
		resp.SetVersion(req.Version)
		k.resp = wire.AppendResponse(nil, req.CorrelationID, resp)
		if len(k.resp) > wire.MaxResponse { // the other node would close the connection
			k.resp = wire.AppendResponse(nil, req.CorrelationID, wire.ErrorResponse(req.Body, kerr.MessageTooLarge.Code))
		}
		c.sendResponses(p)
	})
}

// refuseForwarded responds to a forwarded request that cannot be decoded, because other clients share its
// connection. It returns false if the request has no response.
func (c *Controller) refuseForwarded(p *peerConn, h wire.Header) bool {
	resp := wire.RefusalOf(h, kerr.InvalidRequest.Code)
	if resp == nil {
		return false
	}
	p.requests = append(p.requests, &peerRequest{resp: wire.AppendResponse(nil, h.CorrelationID, resp)})
	c.sendResponses(p)
	return true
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

// sendResponses sends all complete responses up to the first incomplete one.
func (c *Controller) sendResponses(p *peerConn) {
	for len(p.requests) > 0 && p.requests[0].resp != nil {
		k := p.requests[0]
		p.requests = p.requests[1:]
		if c.conns[p.id] == p {
			c.Out.Emit(&env.Reply{Conn: p.id, Parts: []env.Part{{Bytes: k.resp}}})
		}
	}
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
