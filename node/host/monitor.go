package host

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"odradek/node/env"
	"odradek/node/metrics"
)

// Monitor lets other goroutines see the state of the node in whose Config it is. The zero value is ready for use.
//
//	caller --probeRequest--> mailbox --env.Probe--> machine --env.ProbeResult--> runner --channel--> caller
type Monitor struct {
	host      atomic.Pointer[host] // nil: Run has not begun
	lastProbe atomic.Uint64
}

var errStarting = errors.New("the node is starting")

// Healthy returns an error if a machine does not finish its step, which only a restart may cure. It never waits.
func (m *Monitor) Healthy() error {
	h := m.host.Load()
	if h == nil {
		return nil
	}
	for _, r := range h.runners {
		if r.isStalled.Load() {
			return fmt.Errorf("machine %d has not finished a step for %v; its stack is in the log",
				r.index, h.cfg.StallTimeout)
		}
	}
	return nil
}

// Ready returns nil if the node is ready (see node/controller/readiness.go), and else the reason.
func (m *Monitor) Ready(ctx context.Context) error {
	h, err := m.running()
	if err != nil {
		return err
	}
	bodies, err := m.probe(ctx, env.ReadinessProbe, h.runners[:1])
	if err == nil {
		err, _ = bodies[0].(error)
	}
	return err
}

// running returns the node if its machines take events.
func (m *Monitor) running() (*host, error) {
	if h := m.host.Load(); h != nil {
		return h, m.Healthy()
	}
	return nil, errStarting
}

// probeRequest is an internal event: a probe with the channel for its result.
type probeRequest struct {
	env.Probe
	results chan<- any
}

// probe sends a probe to machines, and returns the bodies of their results in any order.
func (m *Monitor) probe(ctx context.Context, kind env.ProbeKind, runners []*runner) (bodies []any, err error) {
	results := make(chan any, len(runners))
	for _, r := range runners {
		r.mailbox.put(probeRequest{env.Probe{ID: m.lastProbe.Add(1), Kind: kind}, results})
	}
	for range runners {
		select {
		case body := <-results:
			bodies = append(bodies, body)
		case <-ctx.Done():
			return nil, fmt.Errorf("the node does not respond: %w", ctx.Err())
		}
	}
	return bodies, nil
}

// finishProbe passes a result to the caller of probe.
func (r *runner) finishProbe(e env.ProbeResult) {
	if samples, ok := e.Body.(*metrics.Samples); ok {
		r.addIdleFraction(samples)
	}
	r.probes[e.ID] <- e.Body
	delete(r.probes, e.ID)
}
