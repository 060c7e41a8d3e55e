package partition_test

import (
	"fmt"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/env"
	"odradek/node/partition"
)

// cluster is a few replicas of one partition with a small controller, and a network that delays,
// reorders and drops messages:
//
//	          proposals            fetches
//	controller <----- net -----> replica <----- net -----> replica
//	    |    responses              ^ disk        responses
//	    +-- metadata, in order -----+
//
// All that happens is drawn, by rapid or from a seed.
type cluster struct {
	draw              func(n int, name string) int // returns a number from 0 to n-1
	controller        *controller
	nodes             []*node
	network           []*message // messages that have not arrived
	now               env.Time
	committed         committedLog    // the committed records
	leaders           map[int32]int32 // leader of each leader epoch
	pid               int64           // producer id, and its next sequence number
	seq               int32
	events            []string       // what has happened so far, for error messages
	healing           bool           // no more faults happen
	skipMessageChecks bool           // only the outcome is checked, not the messages between replicas
	coverage          map[string]int // how often interesting events have happened
}

const maxLag = 30 * time.Second

// message is a message in the network.
type message struct {
	text    string
	deliver func() // called when the message arrives
	lost    func() // called when it is lost; nil: the loss has no effect
}

// failure is the panic value of a failed check.
type failure string

// fail ends the test with a message and the events so far.
func (c *cluster) fail(format string, args ...any) {
	panic(failure(fmt.Sprintf(format, args...) + "\n" + strings.Join(c.events, "\n")))
}

// logf adds an event.
func (c *cluster) logf(format string, args ...any) {
	c.events = append(c.events, fmt.Sprintf(format, args...))
}

// newCluster returns a cluster of n running nodes.
func newCluster(n, minISR int, seed uint64, draw func(int, string) int) *cluster {
	c := &cluster{
		draw: draw, leaders: map[int32]int32{}, coverage: map[string]int{}, pid: 1, now: env.Time{Mono: time.Hour},
	}
	c.controller = newController(c, n, minISR)
	for id := range int32(n) {
		c.nodes = append(c.nodes, newNode(c, id+1, seed))
	}
	for _, n := range c.nodes {
		n.start(c.controller.register(n.id, false))
		n.runDisk()
		n.replay(len(c.controller.log))
		c.controller.unfence(n.id)
	}
	return c
}

func (c *cluster) node(id int32) *node { return c.nodes[id-1] }

// send adds a message to the network.
func (c *cluster) send(m *message) { c.network = append(c.network, m) }

// deliver delivers or loses the i-th message.
func (c *cluster) deliver(i int, lose bool) {
	m := c.network[i]
	c.network = append(c.network[:i:i], c.network[i+1:]...)
	if !lose {
		c.logf("arrives: %s", m.text)
		m.deliver()
		return
	}
	c.logf("lost: %s", m.text)
	if m.lost != nil {
		m.lost()
	}
}

// advanceClock advances the clock.
func (c *cluster) advanceClock(d time.Duration) {
	c.now.Mono += d
	c.now.Wall += d.Milliseconds()
}

// anyNode draws a node.
func (c *cluster) anyNode() *node { return c.nodes[c.draw(len(c.nodes), "node")] }

// anyRunning draws a node that runs and has opened its log, or returns nil if there is none.
func (c *cluster) anyRunning() *node {
	var up []*node
	for _, n := range c.nodes {
		if n.ready() {
			up = append(up, n)
		}
	}
	if len(up) == 0 {
		return nil
	}
	return up[c.draw(len(up), "node that runs")]
}

// leader returns the node that leads according to its own metadata, or the one with the latest
// epoch if there are several, or nil.
func (c *cluster) leader() *node {
	var best *node
	for _, n := range c.nodes {
		if n.ready() && n.p.Leads() && (best == nil || n.p.State().LeaderEpoch > best.p.State().LeaderEpoch) {
			best = n
		}
	}
	return best
}

// errNoResponse is the error for a proposal without a response.
var errNoResponse = fmt.Errorf("no response")

// propose sends a proposal to the controller, and its response back. Either may be lost, and the
// node may give up waiting before the proposal arrives.
func (c *cluster) propose(n *node, p partition.Proposal) {
	incarnation, epoch := n.incarnation, n.epoch
	responded := false
	respond := func(err error) {
		if responded {
			return
		}
		responded = true
		if err == errNoResponse || err == kerr.NotController {
			c.coverage["no response to a proposal"]++
		}
		c.send(&message{text: fmt.Sprintf("answer %v to proposal %d of %d", err, p.Attempt, n.id), deliver: func() {
			if n.incarnation == incarnation && n.ready() {
				n.p.Leader().HandleProposalResponse(c.now, p, err)
			}
		}, lost: func() {
			if n.incarnation == incarnation && n.ready() {
				n.p.Leader().HandleProposalResponse(c.now, p, errNoResponse)
			}
		}})
	}
	request := &message{text: fmt.Sprintf("proposal %d of %d: %+v", p.Attempt, n.id, p), lost: func() {
		respond(errNoResponse)
	}}
	request.deliver = func() {
		if !c.healing && !responded && c.draw(4, "given up") == 0 {
			respond(errNoResponse)
			c.send(request) // the proposal still arrives later
			return
		}
		respond(c.controller.alterPartition(n.id, epoch, p))
	}
	c.send(request)
}
