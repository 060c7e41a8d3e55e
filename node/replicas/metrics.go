package replicas

import (
	"slices"
	"strconv"

	"odradek/node/machine"
	"odradek/node/meta"
	"odradek/node/metrics"
)

// replicaCounts are the metrics that count replicas.
var replicaCounts = [...]struct {
	family  *metrics.Family
	matches func(*Replica) bool
}{
	{metrics.Leaders, (*Replica).Leads},
	{metrics.UnderReplicated, (*Replica).isUnderReplicated},
	{metrics.AtMinISR, (*Replica).isAtMinISR},
	{metrics.UnderMinISR, (*Replica).isUnderMinISR},
	{metrics.OfflineReplicas, (*Replica).Failed},
	{metrics.LateTransactions, (*Replica).hasLateTransaction},
	{metrics.UncleanablePartitions, (*Replica).isUncleanable},
}

// AddMetrics adds the metrics of the shard's replicas.
func (s *Set) AddMetrics(out *machine.Scrape) {
	out.Add(metrics.Replicas, int64(len(s.replicas)))
	out.Add(metrics.ISRShrinks, s.isrShrinks)
	out.Add(metrics.ISRExpands, s.isrExpands)
	s.cleaner.addMetrics(out)
	s.addTraffic(out)
	s.addCounts(out)
	for _, r := range s.selectForMetrics(out) {
		before := len(out.Samples)
		r.addMetrics(out)
		out.Visited(len(out.Samples) - before)
	}
}

// addCounts adds the sums over all replicas, whatever the limit for series is.
func (s *Set) addCounts(out *machine.Scrape) {
	var counts [len(replicaCounts)]int64
	var uncleanable int64
	for _, r := range s.All() {
		if out.Visited(1); r.IsRemoved() {
			continue
		}
		for i, c := range replicaCounts {
			counts[i] += metrics.One(c.matches(r))
		}
		uncleanable += r.uncleanableBytes()
	}
	for i, c := range replicaCounts {
		out.Add(c.family, counts[i])
	}
	out.Add(metrics.UncleanableBytes, uncleanable)
}

// selectForMetrics returns the replicas that get series of their own: first the leaders of under-replicated
// partitions, and last those that are idle.
func (s *Set) selectForMetrics(out *machine.Scrape) []*Replica {
	var unhealthy, open, idle []*Replica
	all := s.All()
	for _, r := range all {
		list := &idle
		if r.isUnderReplicated() {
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
	add := func(f *metrics.Family, value int64) { out.Add(f, value, r.topic.name, index) }
	add(metrics.LogSize, r.partition.Log().Size())
	add(metrics.PartitionAtMinISR, metrics.One(r.isAtMinISR()))
	add(metrics.PartitionUnderMinISR, metrics.One(r.isUnderMinISR()))
	if p == nil {
		add(metrics.PartitionReplicas, 0)
		return
	}
	add(metrics.PartitionReplicas, int64(len(p.Replicas)))
	add(metrics.AssignedReplicas, int64(len(p.Replicas)))
	add(metrics.InSyncReplicas, int64(len(p.ISR)))
	add(metrics.IsUnderReplicated, metrics.One(r.isUnderReplicated()))
	add(metrics.IsPreferredLeader, metrics.One(p.Leader == p.Replicas[0]))
	add(metrics.OldestOffset, r.partition.Log().Start())
	add(metrics.CurrentOffset, r.partition.HighWatermark())
	add(metrics.StableOffsetLag, r.partition.HighWatermark()-r.partition.LastStable())
}

// ledPartition returns the metadata of the partition, or nil if the replica does not lead it.
func (r *Replica) ledPartition() *meta.Partition {
	if !r.Leads() {
		return nil
	}
	return r.s.image.Partition(r.key)
}

// isUnderReplicated reports whether the replica leads and other replicas are not in the ISR.
// Replicas that a reassignment is adding do not count.
func (r *Replica) isUnderReplicated() bool {
	p := r.ledPartition()
	return p != nil && len(p.ISR) < len(p.Replicas)-len(p.Adding)
}

func (r *Replica) isAtMinISR() bool {
	p := r.ledPartition()
	return p != nil && len(p.ISR) == minISR(r.topic, p)
}

func (r *Replica) isUnderMinISR() bool {
	p := r.ledPartition()
	return p != nil && len(p.ISR) < minISR(r.topic, p)
}

// countISRChange counts the change from an ISR with a number of replicas to the current one.
func (r *Replica) countISRChange(before int) {
	if now := len(r.partition.State().ISR); before > 0 && r.partition.Leads() {
		r.s.isrShrinks += metrics.One(now < before)
		r.s.isrExpands += metrics.One(now > before)
	}
}
