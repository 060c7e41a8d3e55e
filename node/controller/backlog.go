package controller

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/local"
	"odradek/node/wire"
)

const (
	// maxBacklog is the memory for the requests of clients that a controller has decoded and not answered, in bytes.
	maxBacklog = 128 << 20
	// maxTenantRequests is the number of requests that a tenant may have in progress through one node.
	maxTenantRequests = 2
)

// backlog has the requests of clients from their decoding to their response. The limits of connections do not bound
// them: a request remains when its client disconnects, and no client waits for the creation of a topic that its
// Metadata request has caused.
//
// The link to the active controller and its queue of changes keep the order of the requests. So a tenant's requests
// wait here, at the node that gets them, and other clients find only a few of them ahead of their own:
//
//	tenant:  | waiting ... | --> at most maxTenantRequests --.
//	others:  ------------------------------------------------+--> link --> queue of the active controller
type backlog struct {
	node     *local.Node
	total    int                            // bytes
	byClient map[wire.Sender]*clientBacklog // see clientOf
}

// clientBacklog is the part of one client.
//
// Invariant: waiting is empty unless started is at least maxTenantRequests.
type clientBacklog struct {
	bytes   int
	started int // requests of a tenant
	waiting []func()
}

// backlogEntry is a request in the backlog.
type backlogEntry struct {
	from    wire.Sender
	size    int
	mayWait bool // it is a tenant's, and no other node has forwarded it
	holders int  // it is removed when each of them has called release
}

// clientOf returns a sender without its client id, which it chooses. A principal that has logged in is one client on
// all its hosts.
func clientOf(from wire.Sender) wire.Sender {
	if from.Principal != wire.Anonymous {
		from.Host = ""
	}
	return wire.Sender{Principal: from.Principal, Host: from.Host}
}

// hasRoom reports whether a request may be added. A client gets as much as is left for all others.
func (b *backlog) hasRoom(from wire.Sender, size int) bool {
	if own := b.byClient[clientOf(from)]; own != nil {
		size += own.bytes
	}
	return size <= maxBacklog-b.total
}

// admit passes a request to next, at once or in a later turn, and counts it until the response. If there is no room,
// the response is REQUEST_TIMED_OUT, after which clients try again. Requests of nodes are not counted.
func (b *backlog) admit(e *backlogEntry, req kmsg.Request, done func(kmsg.Response), next handler) {
	if wire.IsOnlyForNodes(req.Key()) || req.Key() == wire.APIVersions {
		next(req, done)
		return
	}
	if !b.hasRoom(e.from, e.size) {
		done(wire.ErrorResponse(req, kerr.RequestTimedOut.Code))
		return
	}
	own := b.add(e)
	start := func() {
		next(req, func(resp kmsg.Response) {
			b.release(e)
			done(resp)
		})
	}
	switch {
	case !e.mayWait:
		start()
	case own.started < maxTenantRequests:
		own.started++
		start()
	default:
		cause := b.node.Out.Cause
		own.waiting = append(own.waiting, func() {
			b.node.Out.For(cause, func() { b.node.TakeTurn(req.Key(), start) })
		})
	}
}

// add counts a request, and returns the part of its client.
func (b *backlog) add(e *backlogEntry) *clientBacklog {
	own := b.byClient[clientOf(e.from)]
	if own == nil {
		own = &clientBacklog{}
		b.byClient[clientOf(e.from)] = own
	}
	e.holders++
	own.bytes += e.size
	b.total += e.size
	return own
}

// release removes a request unless it has another holder, and lets the next one of its tenant start.
func (b *backlog) release(e *backlogEntry) {
	e.holders--
	own := b.byClient[clientOf(e.from)]
	if e.holders > 0 || own == nil {
		return
	}
	own.bytes -= e.size
	b.total -= e.size
	switch {
	case e.mayWait && len(own.waiting) > 0:
		own.waiting[0]()
		own.waiting[0] = nil
		own.waiting = own.waiting[1:]
	case e.mayWait:
		own.started--
	}
	if own.bytes == 0 && own.started == 0 {
		delete(b.byClient, clientOf(e.from))
	}
}
