package sim_test

import (
	"testing"
	"time"

	"odradek/faults"
	"odradek/sim"
	"odradek/sim/campaign"
	"odradek/sim/production"
)

// Seed 106 with groups and journals: the coordinator restarted between two heartbeats of a slow member, which
// took the new rebalance timeout for an error.
func TestARestartOfTheCoordinatorGivesASlowMemberMoreTime(t *testing.T) {
	plan, err := faults.Parse("at 1ms on revoke node 0 crash 5ms")
	if err != nil {
		t.Fatal(err)
	}
	for at := 400 * time.Millisecond; at < 2500*time.Millisecond; at += 400 * time.Millisecond {
		plan = append(plan, faults.Fault{Kind: faults.Crash, At: at, Delay: 5 * time.Millisecond})
	}
	params := sim.Run(106, sim.RunOptions{
		New: production.New, Forced: campaign.Forced{Workloads: []string{"groups"}, Journal: true},
	}).Params
	for _, seed := range []uint64{11, 15, 17} {
		v := sim.Run(seed, sim.RunOptions{New: production.New, Params: &params, Plan: plan})
		if v.Outcome != sim.Passed {
			t.Errorf("seed %d: %s", seed, v.Reason)
		}
	}
}
