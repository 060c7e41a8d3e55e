package inprocess

import (
	"context"
	"fmt"
	"strings"

	"odradek/faults"
	"odradek/kafkatest/internal/proxy"
)

// The triggers of faults. The first two are followed by the name of an API. Package proxy defines their events.
const (
	onRequest   = "request:"
	onAck       = "ack:"
	onRebalance = "rebalance"
)

func parseTrigger(trigger string) (proxy.Event, error) {
	if name, ok := strings.CutPrefix(trigger, onRequest); ok {
		api, err := parseAPI(name)
		return proxy.RequestEvent(api), err
	}
	if name, ok := strings.CutPrefix(trigger, onAck); ok {
		api, err := parseAPI(name)
		return proxy.AckEvent(api), err
	}
	if trigger == onRebalance {
		return proxy.RebalanceEvent, nil
	}
	return proxy.Event{}, fmt.Errorf("%s is not a trigger here; use request:API, ack:API or rebalance", trigger)
}

// arm lets a fault wait for its trigger, until the context of the plan is done.
func (p *player) arm(f faults.Fault, a *attempt) error {
	event, err := parseTrigger(f.Trigger)
	if err != nil {
		return err
	}
	node := f.On
	if f.On < 0 || f.Kind == faults.Lag || f.Kind.IsForApplications() { // a follower lags when its leader has the event
		node = proxy.AnyNode
	}
	disarm := p.proxy.Arm(&proxy.Trigger{Event: event, Node: node, Fire: func(r proxy.Request) { p.fire(f, a, r) }})
	context.AfterFunc(p.ctx, disarm)
	return nil
}

// fire causes a fault whose event has happened. It gets a player of its own, since its plan may be over.
func (p *player) fire(f faults.Fault, a *attempt, r proxy.Request) {
	p.mu.Lock()
	if p.ctx.Err() != nil {
		p.mu.Unlock()
		return
	}
	own := p.newPlayer(p.ctx)
	p.mu.Unlock()
	for _, node := range p.victims(f, r) {
		f.On = node
		own.report(own.cause(f, f.String()+describeRequest(r), a))
	}
	go func() {
		own.active.Wait()
		close(own.over)
	}()
}

// victims returns the nodes that "any" and "all" stand for.
func (p *player) victims(f faults.Fault, r proxy.Request) (nodes []int) {
	switch f.On {
	case faults.AnyNode:
		return []int{r.Node}
	case faults.AllNodes:
		for node := range p.nodes {
			nodes = append(nodes, node)
		}
		return nodes
	}
	return []int{f.On}
}
