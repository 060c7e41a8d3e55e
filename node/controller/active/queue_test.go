package active

import (
	"fmt"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/internal/nodetest"
	"odradek/node/assert"
	"odradek/node/controller/metalog"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/wire"
)

// newTestController returns an active controller without a quorum. It can decide what needs no records.
func newTestController(t *testing.T) (*Controller, *nodetest.Driver) {
	node, driver := nodetest.NewNode(t)
	return &Controller{
		node: node, decisions: meta.NewController(node.Image, node.Config, node.Rand),
		queue: &queue{node: node, guard: &metalog.Guard{}, scope: node.NewScope()},
	}, driver
}

func TestOnlyTheActiveControllerDecidesAndOneChangeAtATime(t *testing.T) {
	c, _ := newTestController(t)
	for _, q := range []*queue{{scope: nil}, {scope: c.Scope(), current: &proposal{}}} {
		if assert.Catch(func() { q.decide(&proposal{}) }) == "" {
			t.Errorf("%+v: no assertion fails", q)
		}
	}
	if assert.Catch(func() { c.Activate(2) }) == "" {
		t.Error("a controller is active in two epochs")
	}
}

func TestHeartbeatsAreDecidedBeforeTheRequestsOfClients(t *testing.T) {
	c, driver := newTestController(t)
	c.node.Image.MustReplay(c.node.Image.Version()+1, &meta.RegisterBrokerRecord{BrokerID: 2})
	c.queue.current = &proposal{}
	var order []string
	driver.Do(func() {
		list := kmsg.NewPtrListPartitionReassignmentsRequest()
		for _, req := range []kmsg.Request{list, list, kmsg.NewPtrBrokerHeartbeatRequest()} {
			c.Handle(&wire.Sender{}, req, func(kmsg.Response, *kerr.Error) {
				order = append(order, fmt.Sprint(req.Key(), " in turn ", len(nodetest.EffectsOf[env.Send](driver))))
			})
		}
		c.queue.current = nil
		c.queue.decideQueued()
	})
	if want := []string{"63 in turn 0", "46 in turn 1", "46 in turn 2"}; !slices.Equal(order, want) {
		t.Error(order)
	}
}
