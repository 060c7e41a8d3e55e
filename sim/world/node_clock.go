package world

import (
	"time"

	"odradek/node/env"
)

// clockBase is the point from which a process's monotonic clock is computed. It is renewed when
// the drift changes.
type clockBase struct {
	since time.Duration // virtual time of this point
	at    time.Duration // what the clock showed at this point
}

// clockTime returns the time that the machines of the process see.
func (p *process) clockTime() env.Time {
	return env.Time{Mono: p.monotonic(), Wall: WallStart + (p.node.w.now + p.node.wallSkew).Milliseconds()}
}

// ClockError returns by how much the wall clock of the node is ahead; negative: behind.
func (n *Node) ClockError() time.Duration { return n.wallSkew }

// ResetClock sets the wall clock of the node right.
func (n *Node) ResetClock() { n.wallSkew = 0 }

// monotonic returns the monotonic clock of the process.
func (p *process) monotonic() time.Duration {
	d := p.node.w.now - p.clockBase.since
	return p.clockBase.at + d + mulDiv(d, p.node.clampedDrift(), time.Second)
}

// clampedDrift returns the drift, limited so that the clock always moves forward.
func (n *Node) clampedDrift() time.Duration { return max(n.drift, -999*time.Millisecond) }

// mulDiv returns d * by / of without overflow.
func mulDiv(d, factor, divisor time.Duration) time.Duration {
	return d/divisor*factor + d%divisor*factor/divisor
}

// setDrift changes the speed of the node's monotonic clock. A pending alarm is scheduled again.
func (n *Node) setDrift(drift time.Duration) {
	p := n.process
	if p == nil || drift == n.drift {
		n.drift = drift
		return
	}
	p.clockBase = clockBase{since: n.w.now, at: p.monotonic()}
	n.drift = drift
	p.renewAlarms()
}

// renewAlarms schedules the pending alarms again, after a change of the clock.
func (p *process) renewAlarms() {
	for _, b := range p.mailboxes {
		if b.alarmSet {
			b.setAlarm(b.alarm)
		}
	}
}

// setAlarm carries out env.WakeAt.
func (b *mailbox) setAlarm(at time.Duration) {
	b.alarmID++
	b.alarm, b.alarmSet = at, true
	mine, wait := b.alarmID, at-b.process.monotonic()
	if rate := b.process.node.clampedDrift(); rate != 0 && wait > 0 {
		wait = mulDiv(wait, time.Second, time.Second+rate) + 1
	}
	b.process.node.w.After(wait, func() {
		if b.alarmID == mine {
			b.alarmSet = false
			b.post(env.Wake{})
		}
	})
}
