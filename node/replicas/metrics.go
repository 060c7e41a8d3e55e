package replicas

import (
	"slices"
	"strconv"

	"odradek/node/machine"
	"odradek/node/meta"
	"odradek/node/metrics"
)

// AddMetrics adds the metrics of the shard's replicas.
func (s *Set) AddMetrics(out *machine.Scrape) {
	out.Add(metrics.Replicas, int64(len(s.replicas.byKey)))
	out.Add(metrics.ISRShrinks, s.isrChanges.shrinks)
	out.Add(metrics.ISRExpands, s.isrChanges.expands)
	s.cleaner.addMetrics(out)
	s.prefixLimits.addMetrics(out)
	s.addTraffic(out)
	s.addTieringMetrics(out)
	s.addCounts(out)
	for _, r := range s.selectForMetrics(out) {
		before := len(out.Samples)
		r.addMetrics(out)
		out.Visited(len(out.Samples) - before)
	}
}

// addCounts adds the sums over all replicas, whatever the limit for series is.
func (s *Set) addCounts(out *machine.Scrape) {
	var leaders, reassigning, underReplicated, atMinISR, underMinISR, offline, late, uncleanable, uncleanableBytes int64
	for _, r := range s.All() {
		out.Visited(1)
		if r.IsRemoved() {
			continue
		}
		p := r.ledPartition()
		h := healthOf(r.topic, p)
		leaders += metrics.One(r.Leads())
		reassigning += metrics.One(p != nil && len(p.Adding)+len(p.Removing) > 0)
		underReplicated += metrics.One(h.underReplicated)
		atMinISR += metrics.One(h.atMinISR)
		underMinISR += metrics.One(h.underMinISR)
		offline += metrics.One(r.Failed())
		late += metrics.One(r.hasLateTransaction())
		isUncleanable := r.cleaning.failures > 0 && r.topic.log.Compact
		uncleanable += metrics.One(isUncleanable)
		if isUncleanable && r.hasLogBounds() {
			uncleanableBytes += r.partition.Log().Backlog(s.Now.Earliest()).DirtyBytes
		}
	}
	out.Add(metrics.Leaders, leaders)
	out.Add(metrics.Reassigning, reassigning)
	out.Add(metrics.UnderReplicated, underReplicated)
	out.Add(metrics.AtMinISR, atMinISR)
	out.Add(metrics.UnderMinISR, underMinISR)
	out.Add(metrics.OfflineReplicas, offline)
	out.Add(metrics.LateTransactions, late)
	out.Add(metrics.UncleanablePartitions, uncleanable)
	out.Add(metrics.UncleanableBytes, uncleanableBytes)
}

// selectForMetrics returns the replicas that get series of their own: first the leaders of under-replicated
// partitions, and last those that are idle.
func (s *Set) selectForMetrics(out *machine.Scrape) []*Replica {
	var unhealthy, open, idle []*Replica
	all := s.All()
	for _, r := range all {
		list := &idle
		if healthOf(r.topic, r.ledPartition()).underReplicated {
			list = &unhealthy
		} else if r.log != nil {
			list = &open
		}
		if len(*list) < out.Limit {
			*list = append(*list, r)
		}
		out.Visited(1)
	}
	out.AddOmitted("partitions", len(all)-out.Limit)
	return slices.Concat(unhealthy, open, idle)[:min(len(all), out.Limit)]
}

// addMetrics adds the series of a replica. It does not open its log.
func (r *Replica) addMetrics(out *machine.Scrape) {
	if r.IsRemoved() || !r.hasLogBounds() {
		return
	}
	index, p := strconv.Itoa(int(r.key.Index)), r.ledPartition()
	h := healthOf(r.topic, p)
	add := func(f *metrics.Family, value int64) { out.Add(f, value, r.topic.name, index) }
	add(metrics.LogSize, r.partition.Log().Size())
	add(metrics.PartitionAtMinISR, metrics.One(h.atMinISR))
	add(metrics.PartitionUnderMinISR, metrics.One(h.underMinISR))
	if p == nil {
		add(metrics.PartitionReplicas, 0)
		return
	}
	add(metrics.PartitionReplicas, int64(len(p.Replicas)))
	add(metrics.AssignedReplicas, int64(len(p.Replicas)))
	add(metrics.InSyncReplicas, int64(len(p.ISR)))
	add(metrics.IsUnderReplicated, metrics.One(h.underReplicated))
	add(metrics.IsPreferredLeader, metrics.One(p.Leader == p.Replicas[0]))
	add(metrics.OldestOffset, r.logStart())
	add(metrics.CurrentOffset, r.partition.HighWatermark())
	add(metrics.StableOffsetLag, r.partition.HighWatermark()-r.partition.LastStable())
}

// ledPartition returns the metadata of the partition, or nil if the replica does not lead it.
func (r *Replica) ledPartition() *meta.Partition {
	if !r.Leads() {
		return nil
	}
	return r.s.shard.image.Partition(r.key)
}

// isrHealth compares the size of an ISR with the number of replicas and with min.insync.replicas.
type isrHealth struct {
	underReplicated       bool // replicas that a reassignment is adding do not count
	atMinISR, underMinISR bool
}

// healthOf returns the health of a partition, or the zero value if p is nil: only the leader reports it.
func healthOf(t *topic, p *meta.Partition) isrHealth {
	if p == nil {
		return isrHealth{}
	}
	size, least := len(p.ISR), minISR(t, p)
	return isrHealth{
		underReplicated: size < len(p.Replicas)-len(p.Adding), atMinISR: size == least, underMinISR: size < least,
	}
}
