package sim_test

import (
	"testing"
	"time"

	"odradek/faults"
	"odradek/sim"
	"odradek/sim/campaign"
	"odradek/sim/production"
	"odradek/sim/world"
)

const week = 7 * 24 * time.Hour

// keepsFirstSegment runs one node with a gap, and reports whether the partition still has its first segment.
func keepsFirstSegment(t *testing.T, gap time.Duration) bool {
	var k campaign.Params
	for seed := uint64(0); k.Cluster.Brokers != 1 || k.Cluster.LogDirs > 1 || k.Workload.Retention != week; seed++ {
		k = campaign.Default.Draw(seed, campaign.Forced{Workloads: []string{"long"}})
	}
	k.Workload.Topics, k.Workload.Partitions, k.Workload.Admin.DeleteRecordsEvery = 1, 1, 0
	k.Workload.Long.Rounds = k.Workload.Long.Rounds[:1]
	k.Workload.Long.Rounds[0].Gap = gap
	var disk func() *world.Disk
	v := sim.Run(1, sim.RunOptions{
		New: production.New, Params: &k, Plan: faults.Plan{},
		NewInspector: func(w *world.World) world.Inspector {
			disk = func() *world.Disk { return w.Nodes()[0].Disk() }
			return nil
		},
	})
	if v.Outcome != sim.Passed || v.VirtualTime < gap {
		t.Fatalf("%v after %v: %s", v.Outcome, v.VirtualTime, v.Reason)
	}
	segment, _ := disk().Cached(world.DataDir + "/topic-0-0/00000000000000000000.log")
	return len(segment) > 0
}

func TestTheDefaultRetentionTakesEffectInALongRun(t *testing.T) {
	if !keepsFirstSegment(t, week-5*time.Hour) {
		t.Error("records were deleted before they were a week old")
	}
	if keepsFirstSegment(t, week) {
		t.Error("records are older than a week")
	}
}

func TestSomeDefaultSeedsLastLongerThanAWeek(t *testing.T) {
	const seeds = 1000
	count := 0
	for seed := range uint64(seeds) {
		var total time.Duration
		for _, r := range campaign.Default.Draw(seed, campaign.Forced{}).Workload.Long.Rounds {
			total += r.Gap
		}
		if total > week {
			count++
		}
	}
	if count < seeds/40 {
		t.Errorf("only %d of %d seeds", count, seeds)
	}
}
