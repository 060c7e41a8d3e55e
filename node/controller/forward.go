package controller

import (
	"cmp"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/machine"
	"odradek/node/message"
	"odradek/node/wire"
)

// A request that changes metadata, for instance CreateTopics, goes to the active controller:
//
//	shard -- ForwardRequest --> Forward --> requestActive -- this node is active -------> active.handle
//	                              ^            '-- another node -- startRequest ---------> active.handle (there)
//	                              '--- no node is active yet, or no longer: retry
//
// Requests of clients have a link of their own. The other one carries Raft and the requests that only nodes send,
// such as heartbeats, so nothing that a client does can delay these or close their connection.

// forwardTimeout limits the attempts to reach the active controller, forwardRetryDelay is the time
// between two of them.
const (
	forwardTimeout    = 30 * time.Second // longer than Kafka's controller.quorum.request.timeout.ms
	forwardRetryDelay = 50 * time.Millisecond

	// clientLinkTimeout closes the link for clients. It does not depend on the timeout that a client has chosen, and
	// is longer than the active controller waits for anything.
	clientLinkTimeout = voterChangeTimeout + 5*time.Second
)

// Forward sends a request to the active controller. It retries until the request is decided or the
// timeout has passed.
func (c *Controller) Forward(q message.ForwardRequest, reply func(kmsg.Response)) {
	req := c.withBrokerEpoch(q.Req)
	if wire.APIForKey(req.Key()).IsExpired(req) {
		reply(wire.ErrorResponse(req, kerr.RequestTimedOut.Code))
		return
	}
	limit := cmp.Or(c.Out.Knobs.ForwardTimeout, forwardTimeout)
	if r, ok := req.(kmsg.TimeoutRequest); ok && r.Timeout() > 0 {
		limit = min(limit, time.Duration(r.Timeout())*time.Millisecond)
	}
	f := &forwardedRequest{c: c, from: q.From, size: q.Size, deadline: c.Now.Mono + limit}
	if q.From == nil {
		f.start(req, reply)
		return
	}
	c.withinBacklog(q.From, q.Size, req, reply, func(req kmsg.Request, reply func(kmsg.Response)) {
		c.TakeTurn(req.Key(), func() { c.takeLoggers(q.From, req, reply, f.start) })
	})
}

// withBrokerEpoch adds this broker's epoch to requests that it sends on its own behalf.
func (c *Controller) withBrokerEpoch(req kmsg.Request) kmsg.Request {
	switch req := req.(type) {
	case *kmsg.AllocateProducerIDsRequest:
		own := *req
		own.BrokerID, own.BrokerEpoch = c.config.NodeID, c.registration.epoch
		return &own
	case *kmsg.AlterPartitionRequest:
		own := *req
		own.BrokerID, own.BrokerEpoch = c.config.NodeID, c.registration.epoch
		return &own
	case *kmsg.AssignReplicasToDirsRequest:
		own := *req
		own.BrokerID, own.BrokerEpoch = c.config.NodeID, c.registration.epoch
		return &own
	case *wire.ReplicaLostRequest:
		own := *req
		own.BrokerID, own.BrokerEpoch = c.config.NodeID, c.registration.epoch
		return &own
	}
	return req
}

// forwardedRequest is a request for the active controller.
type forwardedRequest struct {
	c        *Controller
	from     *wire.Sender
	size     int // in the backlog
	req      kmsg.Request
	reply    func(kmsg.Response) // nil: it was called
	deadline time.Duration
}

// start makes the first attempt.
func (f *forwardedRequest) start(req kmsg.Request, reply func(kmsg.Response)) {
	f.req, f.reply = req, reply
	f.attempt()
}

// attempt sends the request once. It retries only if the request certainly had no effect.
func (f *forwardedRequest) attempt() {
	c := f.c
	timeout := max(f.deadline-c.Now.Mono, forwardRetryDelay)
	if c.active == nil && !isOnlyForNodes(f.req.Key()) {
		c.SetTimer(f, timeout)
		timeout = clientLinkTimeout
	}
	c.requestActive(f.from, f.req, timeout, func(resp kmsg.Response, err error) {
		c.Timers.Cancel(f)
		nothingDone := err == machine.ErrUnreachable || err == kerr.NotController
		switch {
		case f.reply == nil:
			f.countInBacklog(-1)
		case err == nil:
			f.reply(resp)
		case err == machine.ErrTooLarge:
			f.fail(kerr.InvalidRequest)
		case err == kerr.RecordListTooLarge:
			f.fail(kerr.RecordListTooLarge)
		case nothingDone && retriedBySender(f.req):
			f.fail(kerr.NotController)
		case nothingDone && c.Now.Mono < f.deadline && !c.hasStopped:
			c.After(cmp.Or(c.Out.Knobs.ForwardRetry, forwardRetryDelay), f.attempt)
		default:
			f.fail(kerr.RequestTimedOut)
		}
	})
}

// Fired responds when the timeout of the request is over. The link stays open for other clients, and keeps the
// request until its response.
func (f *forwardedRequest) Fired() {
	f.countInBacklog(1)
	f.fail(kerr.RequestTimedOut)
}

// countInBacklog adds the request to the backlog (1) or removes it (-1), if it is a client's.
func (f *forwardedRequest) countInBacklog(sign int) {
	if f.from != nil {
		f.c.backlog.add(*f.from, sign*f.size)
	}
}

// fail responds with an error.
func (f *forwardedRequest) fail(err *kerr.Error) {
	reply := f.reply
	f.reply = nil
	reply(wire.ErrorResponse(f.req, err.Code))
}

// isOnlyForNodes reports whether an API is one that nodes send on their own behalf, and clients never.
func isOnlyForNodes(key int16) bool {
	api := wire.APIForKey(key)
	return api != nil && api.Listener == wire.OnController && key != wire.Forwarded
}

// retriedBySender reports whether the sender repeats a request that had no effect.
func retriedBySender(req kmsg.Request) bool {
	_, alters := req.(*kmsg.AlterPartitionRequest)
	return alters
}

// requestActive sends one request to the active controller. After the errors NOT_CONTROLLER and
// ErrUnreachable the request had no effect; after others this is unknown.
func (c *Controller) requestActive(from *wire.Sender, req kmsg.Request, timeout time.Duration, done func(kmsg.Response, error)) {
	if c.active != nil {
		c.active.serve(from, req, func(resp kmsg.Response, err *kerr.Error) {
			if err != nil {
				done(nil, err)
				return
			}
			done(resp, nil)
		})
		return
	}
	l := c.linkTo(c.leader)
	if c.leader == noNode || l == nil {
		c.After(0, func() { done(nil, machine.ErrUnreachable) })
		return
	}
	leader, isForNodes := c.leader, isOnlyForNodes(req.Key())
	if !isForNodes {
		l = c.ensureClientLink()
	}
	if c.authorizer == nil && !c.image.SupportsAccessControl() {
		from = nil // during an upgrade the active controller may not know wire.ForwardedRequest
	}
	l.Forward(from, req, timeout, func(resp kmsg.Response, err error) {
		if err == nil && wire.ErrorCode(resp) == kerr.NotController.Code {
			resp, err = nil, kerr.NotController
		}
		if isForNodes && err == machine.ErrDisconnected {
			c.closeClientLink(leader)
		}
		done(resp, err)
	})
}

// ensureClientLink returns the link to the active controller for the requests of clients.
func (c *Controller) ensureClientLink() *machine.Link {
	if c.clientLink == nil {
		leader := c.leader
		c.clientLink = c.newControllerLink(func() string { return c.addressOf(leader) })
	}
	return c.clientLink
}

// closeClientLink is called when the other link to a node has failed. The link for clients has no heartbeats, so it
// would notice the same failure only after clientLinkTimeout.
func (c *Controller) closeClientLink(node int32) {
	if c.clientLink != nil && node == c.leader {
		c.clientLink.Close()
	}
}
