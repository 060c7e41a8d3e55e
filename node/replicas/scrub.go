package replicas

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"odradek/node/config"
	"odradek/node/env"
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
	shard     *shard
	replicas  *replicaTable
	loader    *loader
	queue     []*Replica    // replicas that are left in this round
	nextRound time.Duration // when the next round begins
	busy      bool          // a task is reading
}

// interval returns the time between the beginnings of two rounds.
func (c *scrubber) interval() time.Duration {
	return c.shard.staticConfig.Duration(config.LogScrubIntervalMs)
}

// scrub reads as much as the rate allows for one period.
func (c *scrubber) scrub() {
	rate := c.shard.staticConfig.Int(config.LogScrubBytesPerSecond)
	if rate == 0 || c.busy || c.shard.stopping {
		return
	}
	if len(c.queue) == 0 && c.shard.Now.Mono >= c.nextRound {
		hasNoRecords := func(r *Replica) bool { return r.isClosed() && r.partition.Log().End() == 0 }
		c.queue = slices.DeleteFunc(slices.Clone(c.replicas.all()), hasNoRecords)
		c.nextRound = c.shard.Now.Mono + c.interval()
	}
	if len(c.queue) == 0 {
		return
	}
	for _, r := range c.queue[1:min(len(c.queue), cmp.Or(c.shard.Out.Knobs.ScrubAhead, scrubAhead))] {
		if r.isClosed() {
			c.loader.reopen(r)
		}
	}
	c.busy = true
	c.loader.withReplica(c.queue[0].key, func(*Replica, error) {
		c.shard.Start(func(t *env.Task) error { return c.read(t, rate) }, func(error) { c.busy = false })
	})
}

// read reads the next logs of the queue, up to a number of bytes. It stops at a log that is not
// open.
func (c *scrubber) read(t *env.Task, left int64) error {
	for left > 0 && len(c.queue) > 0 {
		r := c.queue[0]
		read, ended := int64(0), true
		if r.state.isInService() {
			if r.log == nil {
				return nil
			}
			var found []record.Range
			var err error
			r.activeReads++
			read, found, ended, err = r.log.Scrubber().Scrub(t, left)
			r.activeReads--
			r.lastUsed = t.Now().Mono
			r.recordDamage(t.Out(), found)
			r.scrubFailed(err)
		}
		left -= max(read, minScrubCost)
		if ended {
			c.queue[0] = nil
			c.queue = c.queue[1:]
		}
		if err := t.Yield(); err != nil {
			return err
		}
	}
	return nil
}

// VerifyFile tells a shard that the range of a response could not be read. It may be in a file of another shard.
type VerifyFile struct {
	File      env.FileID
	DeviceErr error // nil: the file was shorter than the range
}

// Receive checks the end of the segment with that file, or takes its failed disk offline. Otherwise consumers would
// send the same fetch for ever.
func (m VerifyFile) Receive(s *Set, _ int) {
	for r := range s.replicas.openLogs() {
		last, found := r.log.Scrubber().LastOffsetIn(m.File)
		if found && m.DeviceErr != nil {
			s.shard.reportDir(r.files.dir, fmt.Errorf("%s: %w", r.Path(), m.DeviceErr))
		} else if found {
			r.Verify(last)
		}
	}
}

// Verify checks the records at an offset, because a reader could not use or find them.
func (r *Replica) Verify(offset int64) {
	if r.jobs.has(jobVerify) || r.log == nil {
		return
	}
	r.jobs.add(jobVerify)
	r.s.Start(func(t *env.Task) error {
		found, err := r.log.Scrubber().ScrubAt(t, offset)
		r.recordDamage(t.Out(), found)
		r.scrubFailed(err)
		return nil
	}, func(error) { r.s.After(scrubPeriod, func() { r.jobs.remove(jobVerify) }) })
}

// scrubFailed handles the error with which a scrub ended, or nil. A missing file makes the log fail,
// because nothing else can repair it.
func (r *Replica) scrubFailed(err error) {
	switch {
	case err == nil || !r.state.isInService() || r.s.shard.stopping || errors.Is(err, env.ErrCancelled):
	case storage.IsDamage(err):
		r.handleLogFailure(err)
		r.notifyOwner()
	default:
		r.s.Out.Logf(env.Warn, "%s: checking the records failed: %v. They are checked again in the next round",
			r.Path(), err)
	}
}

// recordDamage logs damaged ranges that were found. The next repair fetches them from other
// replicas.
func (r *Replica) recordDamage(out *env.Outbox, found []record.Range) {
	for _, d := range found {
		r.setActive()
		r.s.repairer.found++
		out.Logf(env.Error, "%s: records %d to %d are damaged. They are not served until they are repaired from "+
			"another replica (%d ranges found, %d repaired)",
			r.Path(), d.From, d.To-1, r.s.repairer.found, r.s.repairer.repaired)
	}
}
