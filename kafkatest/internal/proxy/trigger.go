package proxy

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// AnyNode stands for all nodes where a node is selected.
const AnyNode = -1

// Event is a point in the work of a client.
type Event struct {
	api   kmsg.Key
	point point
}

type point int

const (
	beforeRequest point = iota
	beforeAck
	inRebalance
)

// RequestEvent returns the event at which a request has left its client, and has not reached its node.
func RequestEvent(api kmsg.Key) Event { return Event{api, beforeRequest} }

// AckEvent returns the event at which a response without an error has left its node, and has not reached its client.
// A Produce with acks=0 has it when the request is sent to the node.
func AckEvent(api kmsg.Key) Event { return Event{api, beforeAck} }

// RebalanceEvent is the event at which a member of a group is about to learn of a new generation or assignment.
var RebalanceEvent = Event{point: inRebalance}

// Trigger waits for one event.
type Trigger struct {
	Event Event
	Node  int           // at which the event has to happen, or AnyNode
	Fire  func(Request) // the request or response is held until it returns; the request has no Topics
}

// Arm adds a trigger. An event fires only the oldest one that waits for it.
func (p *Proxy) Arm(t *Trigger) (disarm func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.triggers = append(p.triggers, t)
	return func() { p.takeTrigger(func(other *Trigger) bool { return other == t }) }
}

// takeTrigger removes and returns the oldest trigger that is selected, or nil.
func (p *Proxy) takeTrigger(selects func(*Trigger) bool) *Trigger {
	p.mu.Lock()
	defer p.mu.Unlock()
	i := slices.IndexFunc(p.triggers, selects)
	if i < 0 {
		return nil
	}
	t := p.triggers[i]
	p.triggers = slices.Delete(p.triggers, i, i+1)
	return t
}

func (p *Proxy) fire(event Event, r Request) {
	t := p.takeTrigger(func(t *Trigger) bool { return t.Event == event && (t.Node == AnyNode || t.Node == r.Node) })
	if t != nil {
		t.Fire(r)
	}
}

// awaitsResponse reports whether the response to a request may fire a trigger.
func (p *Proxy) awaitsResponse(r Request) bool {
	if p.isExempt(r) {
		return false
	}
	if r.api() == kmsg.JoinGroup || r.api() == kmsg.ConsumerGroupHeartbeat {
		return true
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.ContainsFunc(p.triggers, func(t *Trigger) bool { return t.Event == AckEvent(r.api()) })
}

// isRebalancing reports whether a response without an error is a step of a rebalance.
func isRebalancing(resp kmsg.Response) bool {
	switch resp := resp.(type) {
	case *kmsg.JoinGroupResponse:
		return true
	case *kmsg.ConsumerGroupHeartbeatResponse:
		return resp.Assignment != nil
	}
	return false
}
