package controller

import (
	"math/rand/v2"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/internal/nodetest"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/wire"
)

// testNode is the controller of node 1, which has started, and whose peers read nothing.
type testNode struct {
	*Controller
	*nodetest.Driver
}

// newTestNode returns a node whose active controller is node 2.
func newTestNode(t *testing.T, properties string) *testNode {
	c := New(nodetest.Settings(t, nodetest.TwoVoters+properties), 0, rand.New(rand.NewPCG(0, 0)))
	c.node.Image.MustReplay(0, meta.BootstrapRecords(1)...)
	c.node.SetStarted()
	n := &testNode{c, nodetest.NewDriver(c.Step)}
	n.Do(func() { c.log.Following(c.Now, 2, 1, c.Out) })
	return n
}

// activate makes the node the active controller. It can decide what needs no records.
func (n *testNode) activate() { n.Do(func() { n.active.Activate(2) }) }

// effectsOf returns the effects of a type so far.
func effectsOf[E env.Effect](n *testNode) []E { return nodetest.EffectsOf[E](n.Driver) }

// requestOn returns the event for a request on a connection.
func requestOn(conn env.ConnID, req kmsg.Request) *env.Request {
	return &env.Request{Conn: conn, Frame: wire.AppendRequest(nil, 1, "test", req)[4:]}
}
