package core

import "time"

// An idle partition gets the latest time that any related partition has reached. Only the task that
// reads it does that, and only after it has seen that the partition has no further record and no open
// transaction. Receivers know nothing of idleness, so a task that does not run holds them back.

// sharedClock is the event time of stages that are connected by repartition topics.
type sharedClock struct {
	tasks    []TaskID
	newest   int64     // the latest time that one of them has read; -1 before the first record
	lastNews time.Time // when there last was input

	// When input begins after a silence, all partitions get the idle timeout to show their records.
	// Until then idle ones keep the time from before.
	wokeAt     time.Time
	beforeWake int64
}

// observe reads the progress of the tasks. It returns the latest time that is known, and the time that
// idle partitions should have.
func (w *Worker) observe(c *sharedClock) (newest, target int64) {
	now, due := w.Host.Now(), int64(Never)
	newest, target = c.newest, -1
	for _, id := range c.tasks {
		p := w.progressOf(id)
		if p.hasInput {
			newest = max(newest, p.newest)
		}
		if p.hasBacklog {
			c.lastNews = now
		}
		if p.due > 0 {
			due = min(due, p.due)
		}
		// another instance has followed its clock
		if w.Plan.FollowsWallClock && p.position.Time > max(c.newest, p.newest) {
			target = max(target, p.position.Time)
		}
	}
	if newest > c.newest {
		if now.Sub(c.lastNews) >= w.IdleTimeout/2 && now.Sub(c.wokeAt) >= w.IdleTimeout {
			c.wokeAt, c.beforeWake = now, c.newest
		}
		c.newest, c.lastNews = newest, now
	}
	if now.Sub(c.wokeAt) < w.IdleTimeout {
		return newest, max(target, c.beforeWake)
	}
	if wall := now.Add(-w.Plan.WallClockDelay).UnixMilli(); due <= wall && now.Sub(c.lastNews) >= w.IdleTimeout {
		target = max(target, wall)
	}
	return newest, max(target, newest)
}

// quietInput is an input that changes if the broker confirms that it is read to its end.
type quietInput struct {
	task        *Task
	input       *input
	clock       *sharedClock
	bound       Position
	acceptsJump bool
}

func (w *Worker) quietInputs(c *sharedClock) (quiet []quietInput) {
	newest, target := w.observe(c)
	bound := Position{Time: target, Rank: lastRank}
	for _, id := range c.tasks {
		t := w.tasks[id]
		for _, in := range t.inputs {
			isQuiet := in.fetched >= in.end && w.since(in.lastBatch) >= w.IdleTimeout
			if t.phase != Running || in.source.IsInternal() || !isQuiet {
				continue
			}
			acceptsJump := len(in.unconfirmed) > 0 && t.isPlausibleJump(in, newest)
			if l := in.lanes[0]; acceptsJump || (!w.Plan.NeverIdle && len(l.queue) == 0 && l.bound.isBefore(bound)) {
				quiet = append(quiet, quietInput{t, in, c, bound, acceptsJump})
			}
		}
	}
	return quiet
}

// advanceIdleInputs reads the ends of the partitions after the times that it gives them. So a record
// is never overtaken by one that was written later.
func (w *Worker) advanceIdleInputs() error {
	w.refresh()
	var quiet []quietInput
	var partitions []Partition
	for _, c := range w.clocks {
		quiet = append(quiet, w.quietInputs(c)...)
	}
	for _, q := range quiet {
		partitions = append(partitions, q.input.partition)
	}
	if len(quiet) == 0 {
		return nil
	}
	ends, err := w.Client.Ends(partitions)
	if err != nil {
		return err
	}
	for _, q := range quiet {
		in := q.input
		end, isKnown := ends[in.partition]
		in.end = max(in.end, end)
		switch {
		case !isKnown || in.fetched < in.end:
		case q.acceptsJump:
			in.release(true)
			q.task.resolveJumps(in)
			q.clock.lastNews = w.Host.Now()
		default:
			in.lanes[0].bound = q.bound
		}
	}
	return nil
}
