package group

import "time"

// fitsBatch reports whether the records are readable, and can be added to the step's batch without
// exceeding Config.MaxBatchBytes.
func (c *Coordinator) fitsBatch(records []Record) bool {
	room := c.room
	return room.Take(records...)
}

// mayFitLater reports whether records that do not fit into the step's batch may fit into the next one.
func (c *Coordinator) mayFitLater() bool { return len(c.out.Records) > 0 }

// minRetryPause is the least pause before a timer fires again that could not do its work, unless the
// reason is a full batch.
const minRetryPause = time.Second

// writeRetryPause returns the pause for a timer whose records did not fit into the batch.
func (c *Coordinator) writeRetryPause() time.Duration {
	if c.mayFitLater() {
		return nextBatchDelay
	}
	return minRetryPause
}

// tryWrite writes records if all of them fit into the batch of this step, and reports whether they did.
func (c *Coordinator) tryWrite(records ...Record) bool {
	if !c.fitsBatch(records) {
		return false
	}
	for _, r := range records {
		c.write(r)
	}
	return true
}
