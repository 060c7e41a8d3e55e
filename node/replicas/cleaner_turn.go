package replicas

import (
	"cmp"
	"time"
)

// cleanerTurn is how long one topic may keep the others waiting in a round of the cleaner, and how long the cleaner
// may work before it has to rest.
const cleanerTurn = 10 * time.Second

// turnLength returns cleanerTurn.
func (c *cleaner) turnLength() time.Duration {
	return cmp.Or(c.shard.Out.Knobs.CleanerTurn, cleanerTurn)
}

// turn is one cleaning of a log. It implements compact.Owner.
type turn struct {
	c           *cleaner
	r           *Replica
	began       time.Duration
	countedAt   time.Duration // its time until then is part of cleaner.restUntil
	resumeAt    time.Duration // its own, so that the other cleaning cannot prolong the pause
	isPreempted bool
}

// Fired is called when the cleaning has taken a whole turn. It continues beside the round, or ends if another one does
// so already. The segments that it has replaced stay compacted.
func (t *turn) Fired() {
	c := t.c
	t.r.cleaning.isLong = true
	c.roundTimes[t.r.topic] += c.turnLength()
	if c.long != nil {
		t.isPreempted = true
		return
	}
	c.long, c.current = t, nil
	c.scheduleNext()
}

// Throttle applies log.cleaner.io.max.bytes.per.second, and lets the cleaner rest for half of the time once it has
// been busy for a turn.
func (t *turn) Throttle(bytes int) bool {
	c, now := t.c, t.c.shard.Now.Mono
	worked := min(now-t.countedAt, c.turnLength()) // more is probably a stall of the disk
	t.countedAt = now
	if bytes == 0 {
		return now < t.resumeAt
	}
	c.busyUntil = max(c.busyUntil, now-minCleanerPause) + time.Duration(float64(bytes)*c.nanosPerByte)
	c.restUntil = max(c.restUntil, now-worked-c.turnLength()) + 2*worked
	pause := max(c.busyUntil, c.restUntil) - now
	if pause < minCleanerPause {
		return false
	}
	t.resumeAt = now + pause
	c.shard.After(pause, func() {}) // the machine takes a step then
	return true
}

// MayPurge reports whether the log may lose expired tombstones and markers.
func (t *turn) MayPurge() bool { return t.r.cleaning.mayPurge(t.c.shard.Now.Mono) }

// IsCancelled reports whether the cleaning has to end.
func (t *turn) IsCancelled() bool {
	return t.isPreempted || !t.c.enabled || t.c.shard.stopping || !t.r.state.isInService() || t.r.moving.isRunning
}
