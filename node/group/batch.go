package group

// fitsBatch reports whether the records are readable, and can be added to the step's batch without
// exceeding Config.MaxBatchBytes.
func (c *Coordinator) fitsBatch(records []Record) bool {
	room := c.room
	return room.Take(records...)
}

// mayFitLater reports whether records that do not fit into the step's batch may fit into the next one.
func (c *Coordinator) mayFitLater() bool { return len(c.out.Records) > 0 }
