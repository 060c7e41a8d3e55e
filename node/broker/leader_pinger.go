package broker

import (
	"slices"
	"time"

	"odradek/node/machine"
	"odradek/node/wire"
)

// leaderPinger finds out whether a node that leads partitions is alive, for Metadata requests that
// wait for this. A wait is notified by the response to a ping that was sent after the wait began.
// At most one ping is in flight.
type leaderPinger struct {
	machine  *machine.Machine
	node     int32
	link     *machine.Link
	inFlight bool
	waiting  []*metadataWait // notified by the next ping, not by the one in flight
}

const (
	pingTimeout    = time.Second           // for a response
	pingRetryPause = 20 * time.Millisecond // after a failure
)

// pingLeader pings a node until it responds or w has ended, and then calls w.leaderResponded.
func (ws *metadataWaits) pingLeader(node int32, w *metadataWait) {
	p := ws.pingers[node]
	if p == nil {
		p = &leaderPinger{machine: ws.machine, node: node, link: ws.links.to(node, wire.APIVersions)}
		ws.pingers[node] = p
	}
	p.waiting = append(p.waiting, w)
	p.send()
}

// send sends a ping, unless one is in flight or no wait needs it.
func (p *leaderPinger) send() {
	p.waiting = slices.DeleteFunc(p.waiting, func(w *metadataWait) bool { return w.finished })
	if p.inFlight || len(p.waiting) == 0 {
		return
	}
	waits := p.waiting
	p.waiting, p.inFlight = nil, true
	p.link.Ping(pingTimeout, func(err error) {
		if err != nil {
			p.waiting = append(waits, p.waiting...)
			p.machine.After(pingRetryPause, func() {
				p.inFlight = false
				p.send()
			})
			return
		}
		p.inFlight = false
		for _, w := range waits {
			w.leaderResponded(p.node)
		}
		p.send()
	})
}
