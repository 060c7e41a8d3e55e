package controller

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/wire"
)

// maxBacklog is the memory for the requests of clients that a controller has decoded and not answered, in bytes.
const maxBacklog = 128 << 20

// backlog is that memory. The limits of connections do not bound it: a request remains when its client
// disconnects, and no client waits for the creation of a topic that its Metadata request has caused.
type backlog struct {
	total    int
	byClient map[wire.Sender]int // see clientOf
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
	from = clientOf(from)
	return b.byClient[from]+size <= maxBacklog-b.total
}

// add counts a request, or removes it if the size is negative.
func (b *backlog) add(from wire.Sender, size int) {
	from = clientOf(from)
	b.total += size
	b.byClient[from] += size
	if b.byClient[from] == 0 {
		delete(b.byClient, from)
	}
}

// admit passes a request to next, and counts its memory until the response. If there is no room, the response
// is REQUEST_TIMED_OUT, after which clients try again. Requests of nodes are not counted.
func (b *backlog) admit(from *wire.Sender, size int, req kmsg.Request, done func(kmsg.Response), next handler) {
	switch {
	case from == nil || wire.IsOnlyForNodes(req.Key()) || req.Key() == wire.APIVersions:
		next(req, done)
	case !b.hasRoom(*from, size):
		done(wire.ErrorResponse(req, kerr.RequestTimedOut.Code))
	default:
		b.add(*from, size)
		next(req, func(resp kmsg.Response) {
			b.add(*from, -size)
			done(resp)
		})
	}
}
