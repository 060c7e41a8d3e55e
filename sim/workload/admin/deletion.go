package admin

import (
	"slices"

	"odradek/node/logdir"
	"odradek/node/meta"
	"odradek/node/storage/checkpoint"
	"odradek/sim/exemption"
	"odradek/sim/workload/kafka"
)

// checkDeleted reports an error if a replica that can be elected has records whose deletion a node has just
// acknowledged. They would come back with its election. was is the partition at the time of the request.
func (a *Workload) checkDeleted(t kafka.Partition, node int, was *meta.Partition, lowWatermark int64) {
	p := a.NewestPartition(t)
	if was == nil || p == nil || a.LosesMetadata() || p.LeaderEpoch != was.LeaderEpoch || int(p.Leader) != node+1 {
		return
	}
	if p.PartitionEpoch != was.PartitionEpoch && a.params.ChangesMinISR() {
		return // the ELR may have been cleared and restored
	}
	for _, id := range slices.Concat(p.ISR, p.ELR) {
		if !slices.Contains(was.ISR, id) && !slices.Contains(was.ELR, id) {
			continue
		}
		start, hasFiles := int64(0), false
		a.EachReplicaFile(t, p, id, func(file string, data []byte) {
			hasFiles = true
			if file == checkpoint.PointFile {
				start, _ = checkpoint.SyncedOffsets(data)
			}
		})
		if l := a.World.NewestImage().TopicByID(t.TopicID).RemoteLog(t.Index); l.Kind == meta.Tiered {
			start = max(start, l.Start) // no leader serves records before it
		}
		if hasFiles && start < lowWatermark &&
			!a.Exempts(exemption.DamagedReplica, a.Nodes[kafka.NodeIndex(id, 0)].WasDamaged()) {
			a.ReportError("deleted-records-kept: %s: the records below %d were deleted, but the log of node %d starts "+
				"at %d; the ISR is %v, the ELR %v",
				logdir.DirName(t.Topic, t.Index), lowWatermark, id, start, p.ISR, p.ELR)
		}
	}
}
