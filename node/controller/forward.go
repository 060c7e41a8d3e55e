package controller

import (
	"cmp"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/controller/active"
	"odradek/node/local"
	"odradek/node/machine"
	"odradek/node/message"
	"odradek/node/wire"
)

// forwarder brings the requests of the shards to the active controller. It repeats a request while no node is active,
// until the request is decided or its timeout has passed.
type forwarder struct {
	node    *local.Node
	router  router
	api     localAPI
	backlog *backlog
}

// forwardTimeout limits the attempts to reach the active controller, forwardRetryDelay is the time
// between two of them.
const (
	forwardTimeout    = 30 * time.Second // longer than Kafka's controller.quorum.request.timeout.ms
	forwardRetryDelay = 50 * time.Millisecond

	// clientLinkTimeout closes the link for clients. It does not depend on the timeout that a client has chosen, and
	// is longer than the active controller waits for anything.
	clientLinkTimeout = active.MaxWait + 5*time.Second
)

// forward starts a request. That of a client takes a turn, and needs room in the backlog.
func (w *forwarder) forward(q message.ForwardRequest, reply func(kmsg.Response)) {
	req := q.Req
	if wire.APIForKey(req.Key()).IsExpired(req) {
		reply(wire.ErrorResponse(req, kerr.RequestTimedOut.Code))
		return
	}
	limit := cmp.Or(w.node.Out.Knobs.ForwardTimeout, forwardTimeout)
	if r, ok := req.(kmsg.TimeoutRequest); ok && r.Timeout() > 0 {
		limit = min(limit, time.Duration(r.Timeout())*time.Millisecond)
	}
	f := &forwardedRequest{
		node: w.node, router: w.router, backlog: w.backlog,
		from: q.From, deadline: w.node.Now.Mono + limit,
	}
	if q.From == nil {
		f.start(req, reply)
		return
	}
	f.entry = &backlogEntry{from: *q.From, size: q.Size, mayWait: w.router.access.isTenant(*q.From)}
	w.backlog.admit(f.entry, req, reply, func(req kmsg.Request, reply func(kmsg.Response)) {
		if w.node.Now.Mono > f.deadline { // it has waited in the backlog
			reply(wire.ErrorResponse(req, kerr.RequestTimedOut.Code))
			return
		}
		w.node.TakeTurn(req.Key(), func() { w.api.takeLoggers(q.From, req, reply, f.start) })
	})
}

// withBroker adds the id and the epoch of a broker to the requests that it sends on its own behalf.
func withBroker(req kmsg.Request, id int32, epoch int64) kmsg.Request {
	switch req := req.(type) {
	case *kmsg.AllocateProducerIDsRequest:
		own := *req
		own.BrokerID, own.BrokerEpoch = id, epoch
		return &own
	case *kmsg.AlterPartitionRequest:
		own := *req
		own.BrokerID, own.BrokerEpoch = id, epoch
		return &own
	case *kmsg.AssignReplicasToDirsRequest:
		own := *req
		own.BrokerID, own.BrokerEpoch = id, epoch
		return &own
	case *wire.AlterRemoteLogRequest:
		own := *req
		own.BrokerID, own.BrokerEpoch = id, epoch
		return &own
	case *wire.PrefixSizesRequest:
		own := *req
		own.BrokerID, own.BrokerEpoch = id, epoch
		return &own
	case *wire.ReplicaLostRequest:
		own := *req
		own.BrokerID, own.BrokerEpoch = id, epoch
		return &own
	}
	return req
}

// forwardedRequest is a request for the active controller.
type forwardedRequest struct {
	node    *local.Node
	router  router
	backlog *backlog

	from     *wire.Sender
	entry    *backlogEntry // nil: the request is this node's own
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
	node := f.node
	timeout := max(f.deadline-node.Now.Mono, forwardRetryDelay)
	if !f.router.active.IsActive() && !wire.IsOnlyForNodes(f.req.Key()) {
		node.SetTimer(f, timeout)
		timeout = clientLinkTimeout
	}
	f.router.request(f.from, f.req, timeout, func(resp kmsg.Response, err error) {
		node.Timers.Cancel(f)
		nothingDone := err == machine.ErrUnreachable || err == kerr.NotController
		switch {
		case f.reply == nil && f.entry != nil:
			f.backlog.release(f.entry)
		case f.reply == nil:
		case err == nil:
			f.reply(resp)
		case err == machine.ErrTooLarge:
			f.fail(kerr.InvalidRequest)
		case err == kerr.RecordListTooLarge:
			f.fail(kerr.RecordListTooLarge)
		case nothingDone && f.req.Key() == int16(kmsg.AlterPartition): // its sender repeats it
			f.fail(kerr.NotController)
		case nothingDone && node.Now.Mono < f.deadline && !node.HasStopped():
			node.After(cmp.Or(node.Out.Knobs.ForwardRetry, forwardRetryDelay), f.attempt)
		default:
			f.fail(kerr.RequestTimedOut)
		}
	})
}

// Fired responds when the timeout of the request is over. The link stays open for other clients, and keeps the
// request until its response.
func (f *forwardedRequest) Fired() {
	if f.entry != nil {
		f.entry.holders++
	}
	f.fail(kerr.RequestTimedOut)
}

// fail responds with an error.
func (f *forwardedRequest) fail(err *kerr.Error) {
	reply := f.reply
	f.reply = nil
	reply(wire.ErrorResponse(f.req, err.Code))
}
