package inprocess

import (
	"context"
	"math"
	"math/rand/v2"
	"net"
	"sync"

	"odradek/kafkatest/internal/network"
	"odradek/node/broker"
	"odradek/node/env"
	"odradek/node/host"
)

// process is a node from one start to its end. It is the production code, with signals replaced by a check
// before each step of a machine.
type process struct {
	endpoint *network.Endpoint
	shutdown context.CancelFunc // like SIGTERM
	ready    chan struct{}      // closed when it accepts clients
	exited   chan struct{}      // closed when it no longer uses its disk
	err      error              // the reason of the exit; set before exited is closed

	mu       sync.Mutex
	changed  sync.Cond
	pauses   int
	isKilled bool
}

// startProcess runs a node on its disk.
func (c *Cluster) startProcess(n *node) (*process, error) {
	settings, _, err := c.loadConfig(n.id)
	if err != nil {
		return nil, err
	}
	machines, err := broker.New(settings, rand.New(rand.NewPCG(rand.Uint64(), rand.Uint64())))
	if err != nil {
		return nil, err
	}
	ctx, shutdown := context.WithCancel(context.Background())
	p := &process{
		endpoint: c.network.Attach(n.id), shutdown: shutdown, ready: make(chan struct{}), exited: make(chan struct{}),
	}
	p.changed.L = &p.mu
	for i, m := range machines {
		machines[i] = controlledMachine{m, p}
	}
	cfg := host.ConfigOf(settings)
	cfg.Network, cfg.FileSystem = p.endpoint, n.disk
	cfg.StallTimeout = math.MaxInt64 // a paused process does not notice that it is paused
	cfg.OnReady = func([]net.Addr) { close(p.ready) }
	cfg.Log = func(level env.Level, text string) {
		if _, isKilled := p.state(); !isKilled {
			c.cfg.NodeLog(n.id, level, text)
		}
	}
	c.goroutines.Go(func() {
		p.err = host.Run(ctx, cfg, machines)
		if p.err != nil {
			cfg.Log(env.Error, "exited: "+p.err.Error())
		}
		p.endpoint.Close()
		close(p.exited)
	})
	return p, nil
}

// kill ends the process like SIGKILL. Nothing that it does afterwards reaches the network.
func (p *process) kill() {
	p.update(func() { p.isKilled = true })
	p.endpoint.Close()
	p.shutdown()
}

// addPauses changes the number of faults that pause the process.
func (p *process) addPauses(change int) { p.update(func() { p.pauses = max(p.pauses+change, 0) }) }

// resume ends all pauses.
func (p *process) resume() { p.update(func() { p.pauses = 0 }) }

func (p *process) update(change func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	change()
	p.changed.Broadcast()
}

func (p *process) state() (isPaused, isKilled bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.pauses > 0, p.isKilled
}

// awaitTurn waits while the process is paused. It returns false if it is killed.
func (p *process) awaitTurn() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	for p.pauses > 0 && !p.isKilled {
		p.changed.Wait()
	}
	return !p.isKilled
}

// controlledMachine is a machine that stops with its process.
type controlledMachine struct {
	env.Machine
	process *process
}

// Step passes an event on, unless the process is killed. Then it only lets the host end.
func (m controlledMachine) Step(now env.Time, ev env.Event, out *env.Outbox) {
	if m.process.awaitTurn() {
		m.Machine.Step(now, ev, out)
		return
	}
	out.Emit(env.Stopped{})
}

func isClosed(done <-chan struct{}) bool {
	select {
	case <-done:
		return true
	default:
		return false
	}
}
