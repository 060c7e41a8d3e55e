package search

import (
	"slices"
	"time"

	"odradek/sim/campaign"
	"odradek/sim/cluster"
	"odradek/sim/workload"
)

// simplifyParams sets as many parameters as possible to simple values. It reports whether it
// changed any.
func (s *shrinker) simplifyParams() bool {
	all := simplifications(s.smallest.Params)
	return s.removeChunks(func() int { return len(all) }, func(from, to int) bool {
		k := s.smallest.Params.Clone()
		for _, set := range all[from:to] {
			set(&k)
		}
		return k.String() != s.smallest.Params.String() && s.try(k, s.smallest.Plan)
	})
}

// simplifications returns a function for each parameter that sets it to a simple value.
func simplifications(k campaign.Params) []func(*campaign.Params) {
	all := []func(*campaign.Params){
		func(k *campaign.Params) { k.Ending = "" },
		func(k *campaign.Params) { k.Cluster.SnapshotBytes = 0 },
		func(k *campaign.Params) { k.Cluster.OpenAtStart = 0 },
		func(k *campaign.Params) { k.Cluster.LogDirs = 0 },
		func(k *campaign.Params) { k.Outage = workload.Outage{} },
		func(k *campaign.Params) { k.Cluster.PreferredLeaders = false },
	}
	if !k.Losses.DamagedFiles { // otherwise nodes need both to notice the damage
		all = append(all,
			func(k *campaign.Params) { k.Cluster.Journal = cluster.Journal{} },
			func(k *campaign.Params) { k.Cluster.ScrubInterval = 0 })
	}
	for _, set := range k.Workload.Simplifications() {
		all = append(all, func(k *campaign.Params) { set(&k.Workload) })
	}
	all = append(all, k.KnobSimplifications()...)
	if !k.Losses.AllowLoss() {
		all = append(all, replicationSimplifications...)
	}
	return all
}

// replicationSimplifications change what the limits of losses depend on.
var replicationSimplifications = []func(*campaign.Params){
	func(k *campaign.Params) { k.Cluster.Shards = slices.Repeat([]int{1}, k.Cluster.Brokers) },
	func(k *campaign.Params) { k.Cluster.Replicas = int16(k.Cluster.Brokers) },
	func(k *campaign.Params) {
		if !k.Workload.Admin.ChangesMinISR() { // otherwise the failure would come to depend on that
			k.Cluster.MinISR = 1
		}
	},
	func(k *campaign.Params) { k.Cluster.CheckpointInterval = 0 },
	func(k *campaign.Params) {
		if c := &k.Cluster; c.Brokers > 1 {
			c.SessionTimeout, c.MaxReplicaLag = 2*time.Second, time.Second
			c.MaxFetchWait, c.FetchBackoff = 50*time.Millisecond, 50*time.Millisecond
		}
	},
}
