package state

import (
	"time"

	"odradek/node/coordinator"
	"odradek/node/env"
)

// cleanup keeps the log short. A scan visits all share partitions: it removes those of deleted topics, and writes
// snapshots of the cold ones. Without requests the scans soon write nothing more.
type cleanup struct {
	nextScan, nextPrune time.Duration

	lastChange int64 // offset of the last record that was loaded, or that a request has caused
	endAtScan  int64 // end of the log when the last scan began
	coldBefore int64 // the scan replaces the snapshots before this offset
	unvisited  []*sharePartition
}

// scanBytes bounds a step of a scan: it visits share partitions whose snapshots have about this size together.
const scanBytes = 128 << 10

// Loaded starts the timers.
func (c *Coordinator) Loaded(now env.Time, _ *coordinator.Outcome) {
	x := &c.cleanup
	x.nextScan, x.nextPrune = now.Mono+c.config.ColdInterval, now.Mono+c.config.PruneInterval
	x.endAtScan = c.cluster.LogEnd()
}

// NextTimer returns the time for the next call of HandleTimer.
func (c *Coordinator) NextTimer() (at time.Duration, any bool) {
	return min(c.cleanup.nextScan, c.cleanup.nextPrune), true
}

// HandleTimer begins or continues a scan, and prunes the log, as far as these are due.
func (c *Coordinator) HandleTimer(now env.Time, out *coordinator.Outcome) {
	c.beginStep(now, out)
	x := &c.cleanup
	if now.Mono >= x.nextScan {
		x.nextScan = now.Mono + c.config.ColdInterval
		c.beginScan()
	}
	c.continueScan()
	if now.Mono >= x.nextPrune {
		x.nextPrune = now.Mono + c.config.PruneInterval
		out.PruneBefore = x.lastChange // an empty log would not replace its backup in the object store
		if oldest := c.bySnapshot.Front(); oldest != nil {
			out.PruneBefore = oldest.Value.(*sharePartition).snapshotOffset
		}
	}
}

// beginScan begins a scan, unless one is in progress.
func (c *Coordinator) beginScan() {
	x := &c.cleanup
	if len(x.unvisited) > 0 {
		return
	}
	x.coldBefore, x.endAtScan = min(x.endAtScan, x.lastChange), c.cluster.LogEnd()
	for e := c.bySnapshot.Front(); e != nil; e = e.Next() {
		x.unvisited = append(x.unvisited, e.Value.(*sharePartition))
	}
}

// continueScan visits some share partitions. One whose record has become too large for the log stays as it is.
func (c *Coordinator) continueScan() {
	x := &c.cleanup
	for size := 0; size < scanBytes && len(x.unvisited) > 0; {
		p := x.unvisited[0]
		x.unvisited[0], x.unvisited = nil, x.unvisited[1:]
		size += maxFixedBytes + len(p.key.group) + batchBytes*len(p.batches)
		switch {
		case c.partitions[p.key] != p: // it has a newer snapshot, or is deleted
		case !c.cluster.HasPartition(p.key.Partition):
			c.store(entry{snapshotType, p.key, nil})
		case p.snapshotOffset < x.coldBefore:
			snapshot := p.value
			snapshot.snapshotEpoch++
			snapshot.written = c.now.Wall
			c.store(entry{snapshotType, p.key, &snapshot})
		}
	}
	c.out.HasMore = len(x.unvisited) > 0
}
