package metalog

import (
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/local"
	"odradek/node/machine"
	"odradek/node/wire"
)

// Peers knows which controller is active, and has the links to the other controllers.
//
// Requests of clients have a link of their own. The other one carries Raft and the requests that only nodes send,
// such as heartbeats, so nothing that a client does can delay these or close their connection.
type Peers struct {
	node         *local.Node
	replica      *Replica
	guard        *Guard
	onLeaderLost func() // the connection to the active controller has ended

	leader     int32                   // node id of the active controller, or NoNode
	links      map[int32]*machine.Link // by node id
	clientLink *machine.Link           // to the leader; nil until it is needed
}

// oldControllerTimeout is how long pending requests may wait for a controller that is no longer
// active. If it is running, it responds at once; if it hangs, the requests would wait for 30 s.
const oldControllerTimeout = time.Second

// Leader returns the node id of the active controller, or NoNode.
func (p *Peers) Leader() int32 { return p.leader }

// setLeader sets the node id of the active controller.
func (p *Peers) setLeader(leader int32) {
	if leader == p.leader {
		return
	}
	if l := p.links[p.leader]; l != nil {
		l.ResetTimeouts(oldControllerTimeout)
	}
	if l := p.clientLink; l != nil {
		p.clientLink = nil
		p.node.After(oldControllerTimeout, l.Close)
	}
	p.leader = leader
}

// IsDisconnected reports whether this node has tried to reach a controller, and has no connection to it.
func (p *Peers) IsDisconnected(id int32) bool { return p.links[id] != nil && !p.links[id].Connected() }

// linkTo returns the link to another controller, or nil if its address is unknown.
func (p *Peers) linkTo(id int32) *machine.Link {
	if p.links[id] == nil && p.replica.addressOf(id) != "" {
		p.links[id] = p.guard.newLink(func() string { return p.replica.addressOf(id) })
		p.links[id].OnDisconnect = func() { p.disconnected(id) }
	}
	return p.links[id]
}

// disconnected is called when the connection to another controller was closed.
func (p *Peers) disconnected(id int32) {
	if id != p.leader || p.node.HasStopped() {
		return
	}
	p.closeClientLink(id)
	if q := p.replica.Voter(); q != nil {
		q.SuspectLeader(p.node.Now, id, p.node.Out)
	}
	p.onLeaderLost()
}

// Forward sends one request to the active controller on another node. from is the client, or nil. After the errors
// kerr.NotController and machine.ErrUnreachable the request had no effect; after others this is unknown.
func (p *Peers) Forward(from *wire.Sender, req kmsg.Request, timeout time.Duration, done func(kmsg.Response, error)) {
	leader, isForNodes := p.leader, wire.IsOnlyForNodes(req.Key())
	l := p.linkTo(leader)
	if leader == NoNode || l == nil {
		p.node.After(0, func() { done(nil, machine.ErrUnreachable) })
		return
	}
	if !isForNodes {
		if p.clientLink == nil {
			p.clientLink = p.guard.newLink(func() string { return p.replica.addressOf(leader) })
		}
		l = p.clientLink
	}
	l.Forward(from, req, timeout, func(resp kmsg.Response, err error) {
		if err == nil && wire.ErrorCode(resp) == kerr.NotController.Code {
			resp, err = nil, kerr.NotController
		}
		if isForNodes && err == machine.ErrDisconnected {
			p.closeClientLink(leader)
		}
		done(resp, err)
	})
}

// closeClientLink is called when the other link to a node has failed. The link for clients has no heartbeats, so it
// would notice the same failure only after the timeout of its requests.
func (p *Peers) closeClientLink(node int32) {
	if p.clientLink != nil && node == p.leader {
		p.clientLink.Close()
	}
}
