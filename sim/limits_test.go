package sim_test

import (
	"testing"
	"time"

	"odradek/faults"
	"odradek/node/env"
	"odradek/sim"
	"odradek/sim/campaign"
	"odradek/sim/cluster"
	"odradek/sim/exemption"
	"odradek/sim/production"
	"odradek/sim/workload"
)

// Seed 64200334. The coordinator often has no producer id, so the tenant adds its ids more slowly than they expire.
func TestATenantWithExpiringIDsNeedNotReachItsLimit(t *testing.T) {
	k := campaign.Params{
		Cluster: cluster.Params{Brokers: 1, Shards: []int{1}, Replicas: 1, MinISR: 1},
		Workload: workload.Params{
			Length: 100 * time.Millisecond, Topics: 1, Partitions: 1, SegmentBytes: 4096, IndexInterval: 512,
		},
		Knobs: env.Knobs{ProducerIDBlock: 1},
	}
	k.Workload.Limits = workload.LimitParams{Records: 10, Partitions: 2, Part: 20}
	k.Workload.Transactions = workload.TxnParams{
		Producers:  []workload.TxnProducerParams{{Processes: 1, Batches: 1, Records: 1, Interval: time.Second}},
		Partitions: 1, StatePartitions: 1, Timeout: time.Second, IDExpiration: 20 * time.Millisecond,
	}
	v := sim.Run(1, sim.RunOptions{New: production.New, Params: &k, Plan: faults.Plan{}})
	if v.Outcome != sim.Passed || !v.Exemptions.Has(exemption.ExpiredState) {
		t.Errorf("%v: %s", v.Outcome, v.Reason)
	}
}
