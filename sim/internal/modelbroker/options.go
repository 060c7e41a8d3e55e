package modelbroker

import (
	"odradek/node/env"
	"odradek/sim"
	"odradek/sim/campaign"
	"odradek/sim/cluster"
	"odradek/sim/workload"
	"odradek/sim/world"
)

// Options returns options for a run with the model: one node, one partition, no idempotent producers. With
// repliesBeforeSync the model has its bug.
func Options(seed uint64, repliesBeforeSync bool) sim.RunOptions {
	k := campaign.Default.DrawBase(seed)
	k.Cluster = cluster.Params{Brokers: 1, Shards: []int{1}, Replicas: 1, MinISR: 1}
	w := &k.Workload
	w.Topics, w.Partitions = 1, 1
	w.Admin = workload.AdminParams{Interval: w.Admin.Interval}
	w.RemoveGroups()
	for i := range w.Log.Producers {
		w.Log.Producers[i].Idempotent = false
	}
	return sim.RunOptions{Params: &k, New: func(campaign.Params, world.Boot) []env.Machine {
		return []env.Machine{&modelBroker{repliesBeforeSync: repliesBeforeSync}}
	}}
}
