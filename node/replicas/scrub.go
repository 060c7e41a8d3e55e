package replicas

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/record"
	"odradek/node/storage"
)

const (
	scrubPeriod     = time.Second
	firstScrubDelay = time.Minute // after the start
	minScrubCost    = 4096        // bytes that count for a log, however little of it is read
	scrubAhead      = 64          // closed logs that are opened in advance
)

// scrubber reads all logs of a shard periodically, at a limited rate, to find damaged records.
type scrubber struct {
	s         *Set
	queue     []*Replica    // replicas that are left in this round
	nextRound time.Duration // when the next round begins
	busy      bool          // a task is reading
}

// interval returns the time between the beginnings of two rounds.
func (c *scrubber) interval() time.Duration {
	return c.s.staticConfig.Duration(config.LogScrubIntervalMs)
}

// scrub reads as much as the rate allows for one period.
func (c *scrubber) scrub() {
	rate := c.s.staticConfig.Int(config.LogScrubBytesPerSecond)
	if rate == 0 || c.busy || c.s.stopping {
		return
	}
	if len(c.queue) == 0 && c.s.Now.Mono >= c.nextRound {
		c.queue, c.nextRound = slices.Clone(c.s.All()), c.s.Now.Mono+c.interval()
	}
	if len(c.queue) == 0 {
		return
	}
	for _, r := range c.queue[1:min(len(c.queue), cmp.Or(c.s.Out.Knobs.ScrubAhead, scrubAhead))] {
		if r.isClosed() {
			r.reopen()
		}
	}
	c.busy = true
	c.s.withReplica(c.queue[0].key, func(*Replica, error) {
		c.s.Start(func(t *env.Task) error { return c.read(t, rate) }, func(error) { c.busy = false })
	})
}

// read reads the next logs of the queue, up to a number of bytes. It stops at a log that is not
// open.
func (c *scrubber) read(t *env.Task, left int64) error {
	for left > 0 && len(c.queue) > 0 {
		r := c.queue[0]
		read, ended := int64(0), true
		if r.removalReason == nil && r.failure == nil {
			if r.log == nil {
				return nil
			}
			var found []record.Range
			var err error
			r.activeReads++
			read, found, ended, err = r.log.Scrub(t, left)
			r.activeReads--
			r.lastUsed = t.Now().Mono
			r.reportDamaged(t.Out(), found)
			r.scrubFailed(err)
		}
		if left -= max(read, minScrubCost); ended {
			c.queue = c.queue[1:]
		}
		if err := t.Yield(); err != nil {
			return err
		}
	}
	return nil
}

// Verify checks the records at an offset, because a reader could not use or find them.
func (r *Replica) Verify(offset int64) {
	if r.verifying || r.log == nil {
		return
	}
	r.verifying = true
	r.s.Start(func(t *env.Task) error {
		found, err := r.log.ScrubAt(t, offset)
		r.reportDamaged(t.Out(), found)
		r.scrubFailed(err)
		return nil
	}, func(error) { r.s.After(scrubPeriod, func() { r.verifying = false }) })
}

// scrubFailed handles the error with which a scrub ended, or nil. A missing file makes the log fail,
// because nothing else can repair it.
func (r *Replica) scrubFailed(err error) {
	switch {
	case err == nil || r.removalReason != nil || r.failure != nil || r.s.stopping || errors.Is(err, env.ErrCancelled):
	case storage.IsDamage(err) && !mutant.On("H11"): // H11: the missing file is only logged
		r.handleLogFailure(err)
		r.s.owner.ReplicaChanged(r)
	default:
		r.s.Out.Logf(env.Warn, "%s: checking the records failed: %v. They are checked again in the next round", r.Path(), err)
	}
}

// reportDamaged logs damaged ranges that were found. The next repair fetches them from other
// replicas.
func (r *Replica) reportDamaged(out *env.Outbox, found []record.Range) {
	for _, d := range found {
		r.markActive()
		r.s.repairs.found++
		out.Logf(env.Error, "%s: records %d to %d are damaged. They are not served until they are repaired from another replica (%d ranges found, %d repaired)",
			r.Path(), d.From, d.To-1, r.s.repairs.found, r.s.repairs.repaired)
	}
}
