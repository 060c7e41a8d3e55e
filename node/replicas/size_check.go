package replicas

import (
	"time"

	"odradek/node/env"
)

// sizeCheckDelay leaves the disk to the logs that are being opened.
const sizeCheckDelay = time.Second

// sizeChecker looks at the segments that the opening of a log has skipped, see segment.SummaryFile. It has one disk
// operation in flight. A log with a file of another size fails, and its next opening finds out which records it lacks.
type sizeChecker struct {
	shard *shard
	queue []*Replica // the first one is being checked, or is about to be
}

// add checks a log that was just opened, if it needs that.
func (c *sizeChecker) add(r *Replica) {
	if !r.log.HasUncheckedSizes() {
		return
	}
	c.queue = append(c.queue, r)
	if len(c.queue) == 1 {
		c.shard.After(sizeCheckDelay, func() { c.shard.Start(c.run, func(error) {}) })
	}
}

// run checks logs until the queue is empty.
func (c *sizeChecker) run(t *env.Task) error {
	for len(c.queue) > 0 && !c.shard.stopping {
		if r := c.queue[0]; r.log != nil && r.state.isInService() {
			r.scrubFailed(r.log.CheckSizes(t))
		}
		c.queue[0] = nil
		c.queue = c.queue[1:]
	}
	return nil
}
