package controller

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/wire"
)

// testNode is the controller of node 1, which has started, and whose peers read nothing.
type testNode struct {
	*Controller
	now     time.Duration
	out     *env.Outbox
	mailbox []env.Event
	effects []env.Effect
}

// newTestNode returns a node whose active controller is node 2.
func newTestNode(t *testing.T, properties string) *testNode {
	const listeners = "listeners=PLAINTEXT://:9092,CONTROLLER://:9093\ncontroller.listener.names=CONTROLLER\n"
	settings := settingsOf(t, listeners+"node.id=1\ncontroller.quorum.voters=1@localhost:9093,2@b:9093\n"+properties)
	n := &testNode{Controller: New(settings, 0, rand.New(rand.NewPCG(0, 0))), out: env.NewOutbox(0)}
	n.leader, n.shardsStarted = 2, true
	n.image.MustReplay(0, meta.BootstrapRecords(1)...)
	return n
}

// action is a message that calls a function within a step.
type action func()

func (a action) Receive(*Controller, int) { a() }

// do calls a function in a step, and handles the events that follow.
func (n *testNode) do(f func()) { n.deliver(env.Message{Body: action(f)}) }

// deliver handles events, and those that follow: messages to the node itself, and connections that it has dialed.
func (n *testNode) deliver(events ...env.Event) {
	n.mailbox = append(n.mailbox, events...)
	for len(n.mailbox) > 0 {
		ev := n.mailbox[0]
		n.mailbox = n.mailbox[1:]
		n.Step(env.Time{Mono: n.now}, ev, n.out)
		for _, e := range n.out.Take() {
			n.effects = append(n.effects, e)
			switch e := e.(type) {
			case env.Send:
				n.mailbox = append(n.mailbox, env.Message{Body: e.Body})
			case env.Dial:
				n.mailbox = append(n.mailbox, env.Dialed{Conn: e.Conn})
			}
		}
	}
}

// effectsOf returns the effects of a type so far.
func effectsOf[E env.Effect](n *testNode) (all []E) {
	for _, e := range n.effects {
		if e, ok := e.(E); ok {
			all = append(all, e)
		}
	}
	return all
}

// requestOn returns the event for a request on a connection.
func requestOn(conn env.ConnID, req kmsg.Request) *env.Request {
	return &env.Request{Conn: conn, Frame: wire.AppendRequest(nil, 1, "test", req)[4:]}
}
