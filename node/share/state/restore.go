package state

import (
	"slices"

	"odradek/node/coordinator"
)

// Lowered returns snapshots for the share partitions that reach beyond the end of their partition, without these
// offsets. It is for a Coordinator that has replayed a backup, and uses neither its Config nor its Cluster.
func (c *Coordinator) Lowered(endOf func(coordinator.Partition) int64) (snapshots []coordinator.Record) {
	for e := c.bySnapshot.Front(); e != nil; e = e.Next() {
		p := e.Value.(*sharePartition)
		end := endOf(p.key.Partition)
		var kept merger
		kept.pushRange(p.batches, 0, end-1)
		if p.start <= end && slices.Equal(kept.out, p.batches) {
			continue
		}
		v := p.value
		v.snapshotEpoch++
		v.start, v.batches, v.complete = min(v.start, end), kept.out, 0
		for _, b := range v.batches {
			if b.isFinished() {
				v.complete += int32(b.last - b.first + 1)
			}
		}
		snapshots = append(snapshots, entry{snapshotType, p.key, &v}.encode())
	}
	return snapshots
}
