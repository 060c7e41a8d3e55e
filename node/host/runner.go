package host

import (
	"context"
	"sync/atomic"
	"time"

	"odradek/node/env"
	"odradek/node/metrics"
)

// maxBatchEvents is the number of events after which a machine gets Drained even if there are
// more: effects, including syncs, are carried out only then.
const maxBatchEvents = 128

// runner is the goroutine that calls a machine.
type runner struct {
	host      *host
	index     int
	machine   env.Machine
	mailbox   *mailbox
	out       *env.Outbox
	disk      *disk
	progress  stepProgress
	clock     stepClock
	conns     map[env.ConnID]*conn
	ended     []*conn                           // whose reader has ended; checked after the effects of the batch
	dialing   map[env.ConnID]context.CancelFunc // cancels the dials in progress
	wakeTimer wakeTimer
	probes    map[uint64]chan<- any // that have no result yet, by id
	busy      metrics.Meter         // time in batches, in ns
	isStalled atomic.Bool           // see watchSteps
}

func newRunner(h *host, index int, m env.Machine) *runner {
	mailbox := newMailbox()
	mailbox.put(env.Started{})
	return &runner{
		host: h, index: index, machine: m, mailbox: mailbox,
		out:       env.NewOutbox(index),
		disk:      newDisk(h.otherFiles, mailbox, h.cfg.DiskWorkers, h.dirs...),
		conns:     map[env.ConnID]*conn{},
		dialing:   map[env.ConnID]context.CancelFunc{},
		probes:    map[uint64]chan<- any{},
		wakeTimer: wakeTimer{mailbox: mailbox},
	}
}

// Internal events. They use the mailbox to keep their order relative to other events.
type (
	// acceptedConn is ConnOpened with the connection.
	acceptedConn struct {
		env.ConnOpened
		conn *conn
	}
	// dialedConn is Dialed with the connection.
	dialedConn struct {
		env.Dialed
		conn *conn
	}
	// readEnded follows the last request of a connection.
	readEnded struct {
		env.ConnClosed
		conn *conn
	}
)

// run calls the machine until the mailbox is closed.
func (r *runner) run() {
	defer r.machine.Discard()
	defer r.wakeTimer.stop()
	var events []env.Event
	for open := true; ; {
		r.progress.wait()
		events, open = r.mailbox.take(events)
		if !open {
			return
		}
		for rest := events; len(rest) > 0; {
			n := min(maxBatchEvents, len(rest))
			r.batch(rest[:n])
			rest = rest[n:]
		}
	}
}

// batch delivers events, then Drained, and carries out the effects.
func (r *runner) batch(events []env.Event) {
	began := r.clock.reset(r.host.start)
	for _, ev := range events {
		if h, ok := ev.(readEnded); ok {
			r.ended = append(r.ended, h.conn)
			continue
		}
		r.deliver(ev)
	}
	r.step(env.Drained{})
	effects := r.out.Take()
	for i, e := range effects {
		r.perform(e)
		effects[i] = nil
	}
	now := r.host.uptime()
	r.busy.Add(now, int64(now-began))
	r.wakeTimer.arm(now)
	for _, c := range r.ended {
		c.finishAfterHeld()
	}
	r.ended = nil
}

// step calls the machine. A step begins when the previous one of its batch has ended.
func (r *runner) step(ev env.Event) {
	r.progress.begin()
	start := r.clock.now()
	r.machine.Step(start, ev, r.out)
	r.clock.mono = r.host.uptime()
	r.host.cfg.StepTimes.add(ev, r.clock.mono-start.Mono)
}

// stepClock is the time of the next step. The system's wall clock is read once for each batch.
type stepClock struct {
	mono   time.Duration // since the start of the host
	offset time.Duration // of the wall clock from mono
}

// reset reads both clocks, and returns the time since start.
func (c *stepClock) reset(start time.Time) time.Duration {
	now := time.Now()
	c.mono = now.Sub(start)
	c.offset = time.Duration(now.UnixNano()) + clockShift() - c.mono
	return c.mono
}

func (c *stepClock) now() env.Time {
	return env.Time{Mono: c.mono, Wall: (c.mono + c.offset).Milliseconds()}
}

// deliver calls the machine with one event, and keeps track of the connections.
func (r *runner) deliver(ev env.Event) {
	switch ev := ev.(type) {
	case acceptedConn:
		r.conns[ev.Conn] = ev.conn
		ev.conn.isWatched = r.host.advertised.opened(ev.conn.listener, ev.conn.advertised, ev.Local, ev.Peer)
		r.step(ev.ConnOpened)
		return
	case probeRequest:
		r.probes[ev.ID] = ev.results
		r.step(ev.Probe)
		return
	case dirAbandoned:
		r.disconnectReaders(ev.dir)
		return
	case dialedConn:
		r.dialSucceeded(ev)
		return
	case *env.Request:
		c := r.conns[ev.Conn]
		if c.isWatched {
			c.isWatched = r.host.advertised.observe(c, ev.Frame)
		}
		c.gate.release(len(ev.Frame))
		c.addMemory(-len(ev.Frame), 0)
		r.step(ev)
		r.host.requests.put(ev)
		return
	case env.ConnClosed:
		if c := r.conns[ev.Conn]; c != nil && c.closeTimer != nil {
			c.closeTimer.Stop()
		}
		delete(r.conns, ev.Conn)
		delete(r.dialing, ev.Conn)
	case env.Wake:
		r.wakeTimer.armed = false
	}
	r.step(ev)
}

// wakeTimer is the timer of a machine.
type wakeTimer struct {
	mailbox *mailbox
	timer   *time.Timer
	at      time.Duration // time of the last WakeAt
	changed bool          // the timer is not set to at yet
	armed   bool          // the timer was set, and its Wake has not arrived
}

// set sets the time of the next Wake. It takes effect when arm is called.
func (a *wakeTimer) set(at time.Duration) {
	a.changed = a.changed || at != a.at || !a.armed
	a.at = at
}

// arm starts the timer if its time has changed.
func (a *wakeTimer) arm(now time.Duration) {
	if !a.changed {
		return
	}
	a.changed, a.armed = false, true
	wait := max(a.at-now, 0)
	if a.timer == nil {
		a.timer = time.AfterFunc(wait, func() { a.mailbox.put(env.Wake{}) })
		return
	}
	a.timer.Reset(wait)
}

// stop stops the timer. A Wake may already be in the mailbox.
func (a *wakeTimer) stop() {
	if a.timer != nil {
		a.timer.Stop()
	}
}
