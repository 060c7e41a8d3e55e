package controller

import (
	"cmp"
	"errors"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/controller/metalog"
	"odradek/node/env"
	"odradek/node/local"
	"odradek/node/wire"
)

// peerServer serves the connections of other nodes and of tools to this controller:
//
//	peerConn: order and limits --> parse, access rules, metalog.Guard --+--> Raft: metalog.Log
//	                                                                    +--> changes of the metadata: router
//	                                                                    '--> all others: localAPI
type peerServer struct {
	node         *local.Node
	access       accessRules
	log          *metalog.Log
	router       router
	api          localAPI
	backlog      *backlog
	onBrokerLost func(id int32, brokerEpoch int64) // the connection of its last heartbeat has ended

	conns      map[env.ConnID]*peerConn
	heartbeats map[int32]*peerConn // the connections of the last heartbeats, by broker id
}

// event handles an event of a connection.
func (s *peerServer) event(ev env.Event) {
	switch ev := ev.(type) {
	case env.ConnOpened:
		s.conns[ev.Conn] = &peerConn{
			m: s.node.Machine, serve: s.serve, id: ev.Conn, listener: ev.Listener, host: wire.HostOf(ev.Peer),
			principal: cmp.Or(ev.Principal, wire.Anonymous), brokerID: metalog.NoNode,
		}
	case *env.Request:
		if p := s.conns[ev.Conn]; p != nil {
			s.identifyNode(p, wire.FrameKey(ev.Frame))
			p.receive(ev.Frame)
		}
	case env.SASLStep:
		if p := s.conns[ev.Conn]; p != nil {
			p.receiveSASLStep(ev)
		}
	case env.Sent:
		if p := s.conns[ev.Conn]; p != nil {
			p.sent(ev.Size)
		}
	case env.ConnClosed:
		if p := s.conns[ev.Conn]; p != nil {
			s.forget(p)
			s.brokerDisconnected(p)
		}
	}
}

// identifyNode moves a connection out of the budget of clients when it carries the request of a node, and its
// principal may send that.
func (s *peerServer) identifyNode(p *peerConn, key int16) {
	budget := env.ClientBudget
	if key == wire.Forwarded {
		budget = env.ForwardingBudget
	} else if wire.IsOnlyForNodes(key) {
		budget = env.NodeBudget
	}
	if budget > p.budget && s.access.authorizer.IsNode(wire.Sender{Principal: p.principal, Host: p.host}) {
		p.budget = budget
		s.node.Out.Emit(env.SetBudget{Conn: p.id, Budget: budget})
	}
}

// serve parses and handles one request.
func (s *peerServer) serve(p *peerConn, k *peerRequest) {
	req, from, sender, err := s.parse(p, k.frame)
	if err != nil {
		s.refuse(p, k, req.Header, err)
		return
	}
	isAdmitted := s.log.Guard.AdmitRequest(sender, req.Body)
	cause := &env.Cause{Key: req.Key, Principal: from.Principal, ClientID: from.ClientID}
	if r, ok := req.Body.(*wire.RaftRequest); ok {
		if isAdmitted {
			s.node.Out.For(cause, func() { s.log.ReceiveRaft(r, sender) })
		}
		return
	}
	if r, ok := req.Body.(*kmsg.BrokerHeartbeatRequest); ok && isAdmitted && s.access.authorizer.IsNode(from) {
		s.recordHeartbeat(p, r)
	}
	entry := &backlogEntry{from: from, size: wire.DefaultLimits.MemoryOf(len(k.frame))}
	// A forwarded request has waited at its broker. Here it would delay the responses to all clients of that broker.
	entry.mayWait = p.budget == env.ClientBudget && s.access.isTenant(from)
	p.expectResponse(k)
	done := func(resp kmsg.Response) {
		if resp == nil {
			s.close(p, "this node cannot handle "+wire.KeyName(req.Key)+" now")
		} else if !p.isClosed {
			p.respond(k, encodeResponse(req, resp))
		}
	}
	if !isAdmitted {
		done(s.log.Guard.Refusal(req.Body))
		return
	}
	handle := func(req kmsg.Request, done func(kmsg.Response)) { s.handle(p, &from, req, done) }
	s.node.Out.For(cause, func() { s.backlog.admit(entry, req.Body, done, handle) })
}

// parse returns a request and its sender. Of a forwarded request these are the client's. node is the
// position of the node that has sent or forwarded it, or nil.
func (s *peerServer) parse(
	p *peerConn, frame []byte,
) (req wire.Request, from wire.Sender, node *metalog.Position, err error) {
	req, err = wire.ParseControllerRequest(frame, wire.DefaultLimits)
	from = wire.Sender{Principal: p.principal, Host: p.host, ClientID: req.ClientID}
	if err == nil {
		err = s.access.checkPeer(from, req.Body)
	}
	if err != nil {
		return req, from, nil, err
	}
	if position, isOfNode := wire.PositionIn(req.Body); isOfNode && s.access.authorizer.IsNode(from) {
		node = s.log.Guard.SenderOf(req.Body, position)
	}
	if r, ok := req.Body.(*wire.ForwardedRequest); ok {
		req, from, err = r.Unwrap(wire.DefaultLimits)
	}
	return req, from, node, err
}

// refuse ends a request that cannot be handled. It closes the connection, unless the client has to learn which
// versions exist, or the request was forwarded: then other clients share the connection.
func (s *peerServer) refuse(p *peerConn, k *peerRequest, h wire.Header, err error) {
	var resp []byte
	refusal := wire.RefusalOf(h, kerr.InvalidRequest.Code)
	switch {
	case h.Key == wire.APIVersions && errors.Is(err, wire.ErrUnsupportedVersion):
		resp = wire.UnknownAPIVersions(h.CorrelationID)
	case refusal != nil && wire.FrameKey(k.frame) == wire.Forwarded:
		resp = wire.AppendResponse(nil, h.CorrelationID, refusal)
	default:
		s.close(p, err.Error())
		return
	}
	p.expectResponse(k)
	p.respond(k, resp)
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

// handle passes a request to the part that responds to it.
func (s *peerServer) handle(p *peerConn, from *wire.Sender, req kmsg.Request, done func(kmsg.Response)) {
	if wire.APIForKey(req.Key()).Destination != wire.Controller {
		s.api.serve(p.listener, from, req, done)
		return
	}
	s.api.takeLoggers(from, req, done, func(req kmsg.Request, done func(kmsg.Response)) {
		s.router.serve(from, req, done)
	})
}

// close closes a connection after the responses that were sent.
func (s *peerServer) close(p *peerConn, reason string) {
	if !p.isClosed {
		s.node.Out.Emit(env.CloseConn{Conn: p.id, Reason: reason})
		s.forget(p)
	}
}

// forget drops a connection that is closed, with its requests.
func (s *peerServer) forget(p *peerConn) {
	delete(s.conns, p.id)
	p.setClosed()
}

// recordHeartbeat notes over which connection a broker sends its heartbeats.
func (s *peerServer) recordHeartbeat(p *peerConn, r *kmsg.BrokerHeartbeatRequest) {
	p.brokerID, p.brokerEpoch = r.BrokerID, r.BrokerEpoch
	s.heartbeats[p.brokerID] = p
}

// brokerDisconnected is called when a connection was closed. Only the connection of the last
// heartbeat matters: the end of an older one may be noticed much later, for instance after a
// network failure.
func (s *peerServer) brokerDisconnected(p *peerConn) {
	if s.heartbeats[p.brokerID] == p {
		delete(s.heartbeats, p.brokerID)
		s.onBrokerLost(p.brokerID, p.brokerEpoch)
	}
}
