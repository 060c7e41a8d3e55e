package machine

import (
	"fmt"
	"time"

	"odradek/node/env"
	"odradek/node/wire"
)

// Machine is embedded in each machine of a node. Its exported fields are for the current step; the
// zero value with an Index is ready for use.
type Machine struct {
	Index  int // of this machine in the node
	Now    env.Time
	Out    *env.Outbox // nil between steps
	Tasks  env.Tasks
	Timers env.Timers[Timer]

	LogLevels env.LogLevels // of the node
	Quotas    Quotas        // nil: the machine has none

	// MetadataVersion returns the version that the owner has replayed. Requests that are based on a
	// newer one wait for DeliverPostponed. nil: no request waits.
	MetadataVersion func() int64

	wakeAt        time.Duration  // time of the next env.Wake event that was requested; 0: none
	pending       map[uint64]any // requests without a response, by number: a func(A) for each
	lastRequest   uint64         // number of the last request
	localMessages []any          // messages of the machine to itself, delivered at the end of the step
	receivers     []receiver     // see AddReceiver
	postponed     []env.Message  // requests based on metadata that is not replayed yet
	links         map[env.ConnID]*Link

	clusterTime ClusterTime
	systemClock int64
	clockLinks  map[string]*Link // by address

	turns           []turn // see TakeTurn
	isTurnScheduled bool   // NextTurn was sent
}

// ControllerIndex is the index of the controller's machine. The shards have the next ones.
const ControllerIndex = 0

// Timer is called when its time has come.
type Timer interface{ Fired() }

// Owner is the type that embeds a Machine.
type Owner interface {
	// Event handles an event that is not for the Machine itself.
	Event(ev env.Event)
}

// Run carries out one step of the owner: the event, messages to itself, and timers that are due.
func (m *Machine) Run(owner Owner, now env.Time, ev env.Event, out *env.Outbox) {
	defer nameCause(out)
	m.Now, m.systemClock, m.Out = m.clusterTime.correct(now), now.Wall, out
	if !m.handle(ev) {
		owner.Event(ev)
	}
	m.deliverLocal()
	for m.runDue() {
		m.deliverLocal()
	}
	m.Out = nil
}

// nameCause adds the request that the machine worked for to a panic. The panic continues and stops the node: the
// state of the machine may be inconsistent.
func nameCause(out *env.Outbox) {
	c := out.Cause
	if c == nil {
		return
	}
	out.Cause = nil
	if reason := recover(); reason != nil {
		panic(fmt.Sprintf("%v (while handling %s of principal %.200q, client id %.200q)",
			reason, wire.KeyName(c.Key), c.Principal, c.ClientID))
	}
}

// Cause returns the request that the current step works for, or nil.
func (m *Machine) Cause() *env.Cause {
	if m.Out == nil {
		return nil
	}
	return m.Out.Cause
}

// handle handles events of tasks, messages, timers and links. It returns false for all others.
func (m *Machine) handle(ev env.Event) bool {
	switch ev := ev.(type) {
	case *env.DiskDone:
		ev.OnDone.Completed(m.Now, ev, m.Out)
	case *env.StoreDone:
		ev.Deliver(m.Now, m.Out)
	case env.Message:
		m.deliver(ev)
	case env.Wake:
		m.wakeAt = 0
	case env.Dialed:
		m.dialed(ev)
	case *env.Request:
		if !ev.Conn.Dialed() {
			return false
		}
		m.received(ev)
	case env.ConnClosed:
		if !ev.Conn.Dialed() {
			return false
		}
		m.disconnected(ev)
	default:
		return false
	}
	return true
}

// Discard ends the tasks of a machine that will not be stepped again. Their effects are dropped.
func (m *Machine) Discard() {
	m.Out = env.NewOutbox(m.Index)
	m.Tasks.Discard()
	m.Out = nil
}

// Start runs a task. done is called in the step in which the task ends.
func (m *Machine) Start(run func(*env.Task) error, done func(error)) *env.Task {
	return m.Tasks.Start(m.Now, m.Out, run, func(_ env.Time, err error, _ *env.Outbox) { done(err) })
}

// runDue calls the timers that are due, continues tasks whose wait is over, and requests an event
// for the next timer. It reports whether any timer or task has run.
func (m *Machine) runDue() (any bool) {
	for {
		t, due := m.Timers.Pop(m.Now.Mono)
		if !due {
			break
		}
		any = true
		t.Fired()
	}
	any = m.Tasks.Poll(m.Now, m.Out) || any
	if at, set := m.Timers.Next(); set && (m.wakeAt == 0 || at < m.wakeAt) {
		m.wakeAt = at
		m.Out.WakeAt(at)
	}
	return any
}

// SetTimer sets a timer that fires after a duration. It replaces an earlier time of the same timer.
func (m *Machine) SetTimer(t Timer, wait time.Duration) { m.Timers.Set(t, m.Now.Mono+wait) }

// After calls do once, after a duration, in a later step.
func (m *Machine) After(wait time.Duration, do func()) { m.SetTimer(&once{m, m.Cause(), do}, wait) }

// Sleep suspends a task for a duration. The only possible error is env.ErrCancelled.
func (m *Machine) Sleep(t *env.Task, wait time.Duration) error {
	isOver := false
	m.After(wait, func() { isOver = true })
	return t.Await(func() bool { return isOver })
}

// once is the timer of After.
type once struct {
	m     *Machine
	cause *env.Cause
	do    func()
}

func (o *once) Fired() { o.m.Out.For(o.cause, o.do) }

// Every calls do periodically, first after one period.
func (m *Machine) Every(period time.Duration, do func()) {
	m.SetTimer(&periodic{m, period, do}, period)
}

// periodic is the timer of Every.
type periodic struct {
	m      *Machine
	period time.Duration
	do     func()
}

// Fired calls the function, and sets the timer again.
func (p *periodic) Fired() {
	p.do()
	p.m.SetTimer(p, p.period)
}
