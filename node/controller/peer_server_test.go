package controller

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/controller/active"
	"odradek/node/env"
	"odradek/node/meta"
)

// After a network failure, the end of a connection may be noticed long after the broker has opened
// a new one.
func TestTheLateEndOfAConnectionThatABrokerHasGivenUpSaysNothing(t *testing.T) {
	n := newTestNode(t, "")
	n.node.Image.MustReplay(n.node.Image.Version()+1, &meta.RegisterBrokerRecord{BrokerID: 2, BrokerEpoch: 7})
	n.activate()
	expiry := func() time.Duration {
		at, _ := n.decisions.NextExpiry()
		return at
	}
	heartbeat := &kmsg.BrokerHeartbeatRequest{BrokerID: 2, BrokerEpoch: 7}
	const previous, current = 1, 2
	for id := env.ConnID(previous); id <= current; id++ {
		n.Deliver(env.ConnOpened{Conn: id})
		n.server.recordHeartbeat(n.server.conns[id], heartbeat)
	}
	fullSession := expiry()
	n.Deliver(env.ConnClosed{Conn: previous})
	if expiry() != fullSession {
		t.Errorf("the session ends after %v and not %v", expiry(), fullSession)
	}
	n.Deliver(env.ConnClosed{Conn: current})
	if expiry() != active.DisconnectGrace {
		t.Errorf("the session ends %v after the connection broke", expiry())
	}
}
