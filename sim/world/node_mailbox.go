package world

import (
	"time"

	"odradek/node/env"
)

// mailbox holds a machine and the events that wait for it.
type mailbox struct {
	process   *process
	index     int
	machine   env.Machine
	out       *env.Outbox
	events    []env.Event
	next      int           // index in events of the next event to deliver
	drainFunc func()        // the method drain, stored to avoid an allocation per event
	scheduled bool          // a call of drain is scheduled
	paused    bool          // drain was called while the process was paused
	stalled   bool          // the machine does not finish its step, see Node.Stall
	alarmID   uint64        // counts the WakeAt effects; only the last one is valid
	alarm     time.Duration // when the machine wants env.Wake
	alarmSet  bool          // env.Wake is pending
}

// post adds an event and schedules its delivery.
func (b *mailbox) post(ev env.Event) {
	if b.process.dead {
		return
	}
	b.events = append(b.events, ev)
	if !b.scheduled {
		b.scheduled = true
		b.process.node.w.After(b.process.node.w.RandomDuration(0, 40*time.Microsecond), b.drainFunc)
	}
}

// drain delivers a random number of waiting events, followed by env.Drained.
func (b *mailbox) drain() {
	if b.process.dead || b.stalled {
		return
	}
	b.paused = b.process.pauses > 0
	if b.paused {
		return
	}
	w := b.process.node.w
	for left := 1 + w.Rand.IntN(32); left > 0 && b.next < len(b.events); left-- {
		ev := b.events[b.next]
		b.events[b.next] = nil
		b.next++
		if !b.deliver(ev) {
			return
		}
	}
	if !b.deliver(env.Drained{}) {
		return
	}
	if b.next == len(b.events) {
		b.events, b.next = b.events[:0], 0
		b.confirmFailedSyncs()
	}
	b.scheduled = len(b.events) > 0
	if b.scheduled {
		w.After(w.RandomDuration(0, 20*time.Microsecond), b.drainFunc)
	}
}

// deliver passes one event to the machine and carries out its effects. It returns false if this
// ended the process or the run.
func (b *mailbox) deliver(ev env.Event) bool {
	w := b.process.node.w
	w.trace.record(w.now, b.process.node.index, b.index, ev)
	w.steps++
	b.noteFailedSync(ev)
	w.runMachine(func() { b.machine.Step(b.process.clockTime(), ev, b.out) })
	if w.crash != nil {
		return false
	}
	for _, e := range b.out.Take() {
		w.trace.record(w.now, b.process.node.index, b.index, e)
		if w.trace.tooDeep != nil {
			w.fail("machine %d of node %d sends a %T that contains itself, or is nested more than %d deep",
				b.index, b.process.node.index, w.trace.tooDeep, maxDepth)
			return false
		}
		b.process.execute(b, e)
		if b.process.dead || w.crash != nil {
			return false
		}
	}
	if w.Inspector != nil {
		w.violation = w.Inspector.Stepped(b.process.node, b.machine)
	}
	return w.violation == nil
}
