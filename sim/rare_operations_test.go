package sim_test

import (
	"slices"
	"testing"

	"odradek/sim"
	"odradek/sim/campaign"
	"odradek/sim/invariant"
	"odradek/sim/production"
)

// expectSituations runs small seeds with some workloads until all situations have occurred.
func expectSituations(t *testing.T, workloads []string, situations ...string) {
	o := sim.RunOptions{
		New: production.New, Campaign: campaign.Crashes, NewInspector: invariant.ForCampaign(campaign.Crashes),
		Forced: campaign.Forced{Workloads: workloads, Small: true},
	}
	for seed := uint64(0); seed < 60 && len(situations) > 0; seed++ {
		v := sim.Run(seed, o)
		if v.Outcome != sim.Passed {
			t.Fatalf("seed %d: %v: %s", seed, v.Outcome, v.Reason)
		}
		situations = slices.DeleteFunc(situations, func(name string) bool { return v.Coverage[name] > 0 })
	}
	if len(situations) > 0 {
		t.Errorf("no seed has reached %q", situations)
	}
}

func TestAdoptedLogsHaveUncommittedAndDivergingEndsAndOpenTransactions(t *testing.T) {
	expectSituations(t, []string{"adoption", "transactions"},
		invariant.AdoptedUncommitted, invariant.AdoptedDiverging, invariant.AdoptedOpen)
}

func TestOtherOperationsRunDuringARestore(t *testing.T) {
	expectSituations(t, []string{"restores", "moves", "upgrade"},
		"runs with an overlap: restore, move", "runs with an overlap: restore, upgrade")
}
