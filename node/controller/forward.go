package controller

import (
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/machine"
	"odradek/node/wire"
)

// A request that changes metadata, for instance CreateTopics, goes to the active controller:
//
//	shard -- ForwardRequest --> Forward --> requestActive -- this node is active -------> active.handle
//	                              ^            '-- another node -- receiveFrame ---------> active.handle (there)
//	                              '--- no node is active yet, or no longer: retry

// forwardTimeout limits the attempts to reach the active controller, forwardRetryDelay is the time
// between two of them.
const (
	forwardTimeout    = 30 * time.Second // longer than Kafka's controller.quorum.request.timeout.ms
	forwardRetryDelay = 50 * time.Millisecond
)

// Forward sends a request to the active controller. It retries until the request is decided or the
// timeout has passed. from is the client, or nil for a request of this node itself.
func (c *Controller) Forward(from *wire.Sender, req kmsg.Request, reply func(kmsg.Response)) {
	req = c.withBrokerEpoch(req)
	if wire.APIForKey(req.Key()).IsExpired(req) {
		reply(wire.ErrorResponse(req, kerr.RequestTimedOut.Code))
		return
	}
	limit := forwardTimeout
	if r, ok := req.(kmsg.TimeoutRequest); ok && r.Timeout() > 0 {
		limit = min(limit, time.Duration(r.Timeout())*time.Millisecond)
	}
	c.takeLoggers(from, req, reply, func(req kmsg.Request, reply func(kmsg.Response)) {
		f := &forwardedRequest{c: c, from: from, req: req, reply: reply, deadline: c.Now.Mono + limit}
		f.attempt()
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
	req      kmsg.Request
	reply    func(kmsg.Response)
	deadline time.Duration
}

// attempt sends the request once. It retries only if the request certainly had no effect.
func (f *forwardedRequest) attempt() {
	c := f.c
	c.requestActive(f.from, f.req, max(f.deadline-c.Now.Mono, forwardRetryDelay), func(resp kmsg.Response, err error) {
		nothingDone := err == machine.ErrUnreachable || err == kerr.NotController
		switch {
		case err == nil:
			f.reply(resp)
		case nothingDone && retriedBySender(f.req):
			f.reply(wire.ErrorResponse(f.req, kerr.NotController.Code))
		case nothingDone && c.Now.Mono < f.deadline && !c.hasStopped:
			c.After(forwardRetryDelay, f.attempt)
		default:
			f.reply(wire.ErrorResponse(f.req, kerr.RequestTimedOut.Code))
		}
	})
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
	if c.authorizer == nil && !c.image.SupportsAccessControl() {
		from = nil // during an upgrade the active controller may not know wire.ForwardedRequest
	}
	l.Forward(from, req, timeout, func(resp kmsg.Response, err error) {
		if err == nil && wire.ErrorCode(resp) == kerr.NotController.Code {
			resp, err = nil, kerr.NotController
		}
		done(resp, err)
	})
}
