package host

import (
	"context"
	"errors"
	"fmt"
	"net"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"odradek/node/env"
)

// host is a running node.
type host struct {
	cfg         Config
	start       time.Time
	listeners   []boundListener
	runners     []*runner
	dirs        []*logDir
	otherFiles  FileSystem // for paths outside of dirs
	conns       *connections
	rates       connectionRates
	nodeRates   connectionRates // for the addresses of nodes, see acceptQueues
	memory      *memoryPools
	buffers     bufferPool
	requests    requestPool
	lastConn    atomic.Uint64
	nextMachine atomic.Uint64 // selects the shard for the next client
	acceptLog   rareLog       // errors of Accept
	refuseLog   rareLog       // connections that were closed at once
	memoryLog   rareLog       // connections that were closed to free memory
	closeLog    rareLog       // connections that were closed for another reason
	loginLog    rareLog       // clients that failed to authenticate
	dialLog     rareLog       // failed handshakes with other nodes

	loginBytes     atomic.Int64             // see loginReader
	handshakeSlots map[string]chan struct{} // by listener: one for each TLS handshake that may compute at a time

	closed    chan struct{}  // closed when no more connections are accepted
	result    chan error     // error of the effect Stopped
	listenMu  sync.Mutex     // protects closing and the start of acceptors
	closing   bool           // no more listeners are opened
	acceptors sync.WaitGroup // goroutines of listeners
	machines  sync.WaitGroup // goroutines of runners

	dialContext context.Context // cancelled when the node stops
	cancelDials context.CancelFunc
	dialers     sync.WaitGroup // goroutines that dial, wait for the object store, or reload certificates

	dialFailures dialFailures
	advertised   advertisedWatch
}

// errNoMachine means that Run was called without machines.
var errNoMachine = errors.New("a node needs at least one machine")

// Run runs the machines of a node until machine 0 emits Stopped, and returns the error of this
// effect. When ctx is done, machine 0 gets the event Shutdown. If it does not stop within
// Config.ShutdownTimeout, Run stops the node by force and returns an error.
//
// The listeners are bound at once. Connections of other controllers are accepted at once, too;
// those of clients after the effect Ready.
//
// If an address cannot be bound, the error is a *net.OpError.
func Run(ctx context.Context, cfg Config, machines []env.Machine) error {
	if len(machines) == 0 {
		return errNoMachine
	}
	cfg = cfg.withDefaults()
	listeners, err := bind(ctx, cfg.Network, cfg.Listeners)
	if err != nil {
		return err
	}
	h := newHost(cfg, listeners, machines)
	if cfg.Monitor != nil {
		cfg.Monitor.host.Store(h)
	}
	defer h.keepLocks()
	defer h.watchSteps()()
	for _, r := range h.runners {
		h.machines.Go(r.runLabelled)
	}
	h.dialers.Go(func() { cfg.Security.Watch(h.dialContext) })
	h.open(true)
	err = h.wait(ctx)
	return errors.Join(err, h.end())
}

func newHost(cfg Config, listeners []boundListener, machines []env.Machine) *host {
	h := &host{
		cfg: cfg, start: time.Now(), listeners: listeners,
		conns:  newConnections(cfg),
		closed: make(chan struct{}), result: make(chan error, 1),
		acceptLog: rareLog{log: cfg.Log}, refuseLog: rareLog{log: cfg.Log}, memoryLog: rareLog{log: cfg.Log},
		loginLog: rareLog{log: cfg.Log, burst: 100}, dialLog: rareLog{log: cfg.Log},
		closeLog:       rareLog{log: cfg.Log, burst: 100},
		handshakeSlots: map[string]chan struct{}{},
		memory:         newMemoryPools(int64(cfg.ClientMemory)),
		advertised: advertisedWatch{
			delay: cfg.ConnectHintDelay, log: rareLog{log: cfg.Log, burst: 2}, clients: map[clientHost]*bootstrap{},
		},
		dialFailures: dialFailures{log: cfg.Log, delay: unreachableDelay, since: map[string]time.Time{}},
	}
	for _, l := range listeners {
		h.handshakeSlots[l.Name] = make(chan struct{}, max(1, runtime.GOMAXPROCS(0)/2))
	}
	h.dirs, h.otherFiles = newLogDirs(cfg)
	h.dialContext, h.cancelDials = context.WithCancel(context.Background())
	for i, m := range machines {
		h.runners = append(h.runners, newRunner(h, i, m))
	}
	return h
}

// uptime returns env.Time.Mono.
func (h *host) uptime() time.Duration { return time.Since(h.start) }

// ready carries out the effect Ready: clients are accepted.
func (h *host) ready() {
	if !h.open(false) {
		return
	}
	addrs := make([]net.Addr, 0, len(h.listeners))
	for _, d := range h.listeners {
		addrs = append(addrs, d.socket.Addr())
	}
	h.cfg.OnReady(addrs)
}

// open starts to accept connections, on the listeners of controllers or on all others. It returns
// false if the node is stopping.
func (h *host) open(controllers bool) bool {
	h.listenMu.Lock()
	defer h.listenMu.Unlock()
	for _, d := range h.listeners {
		if d.Controller == controllers && !h.closing {
			h.acceptors.Go(func() { h.accept(d) })
		}
	}
	return !h.closing
}

// stopped carries out the effect Stopped. Only the first one counts.
func (h *host) stopped(err error) {
	select {
	case h.result <- err:
	default:
	}
}

// closeListeners closes all listeners and waits for their goroutines.
func (h *host) closeListeners() {
	h.listenMu.Lock()
	first := !h.closing
	h.closing = true
	h.listenMu.Unlock()
	if first {
		close(h.closed)
		closeAll(h.listeners)
		h.acceptors.Wait()
	}
}

// wait returns when machine 0 has stopped, or did not stop in time.
func (h *host) wait(ctx context.Context) error {
	select {
	case err := <-h.result:
		return err
	case <-ctx.Done():
	}
	h.closeListeners()
	h.runners[0].mailbox.put(env.Shutdown{})
	timer := time.NewTimer(h.cfg.ShutdownTimeout)
	defer timer.Stop()
	select {
	case err := <-h.result:
		return err
	case <-timer.C:
		return fmt.Errorf("the node did not stop within %v and was stopped by force", h.cfg.ShutdownTimeout)
	}
}

// end stops the machines, then the connections after their last replies, then the disks. Data that
// is not synced by then was not acknowledged.
func (h *host) end() error {
	h.closeListeners()
	for _, r := range h.runners {
		r.mailbox.close()
	}
	ended := returnsWithin(h.cfg.ShutdownTimeout, h.machines.Wait)
	h.advertised.stop()
	h.cancelDials()
	h.dialers.Wait()
	if !ended {
		h.conns.closeAll(h.cfg.ShutdownTimeout)
		return errors.New("a machine does not finish its step")
	}
	if !h.conns.closeAll(h.cfg.ShutdownTimeout) {
		return errors.New("a connection cannot be closed: the disk of a file that is being sent does not respond")
	}
	for _, r := range h.runners {
		if !r.disk.stop(h.cfg.ShutdownTimeout) {
			return errors.New("a disk operation does not return")
		}
	}
	if !returnsWithin(h.cfg.ShutdownTimeout, finishReleases) {
		return errors.New("a removed file cannot be closed: its disk does not respond")
	}
	return nil
}

// pin keeps an open file open (see disk.pin). The id contains the machine that opened it.
func (h *host) pin(id env.FileID) *openFile {
	machine := int(id >> 48)
	if machine >= len(h.runners) {
		return nil
	}
	return h.runners[machine].disk.pin(id)
}
