package sim_test

import (
	"slices"
	"testing"

	"odradek/sim"
	"odradek/sim/campaign"
	"odradek/sim/production"
)

// runForced runs a seed with forced features.
func runForced(t *testing.T, seed uint64, a campaign.Forced) sim.Verdict {
	v := sim.Run(seed, sim.RunOptions{New: production.New, Forced: a})
	if v.Outcome != sim.Passed {
		t.Fatalf("seed %d: %v: %s", seed, v.Outcome, v.Reason)
	}
	return v
}

func TestForcedParametersApplyToAllSeeds(t *testing.T) {
	lacked := 0
	for seed := range uint64(6) {
		plain := runForced(t, seed, campaign.Forced{})
		full := runForced(t, seed, campaign.Forced{Workloads: []string{"groups"}, Journal: true})
		if !full.Params.Workload.HasGroups() || full.Params.Cluster.Journal.Bytes == 0 {
			t.Errorf("seed %d: %v", seed, full.Params)
		}
		if !plain.Params.Workload.HasGroups() {
			lacked++
			full.Params.Workload.RemoveGroups()
		}
		full.Params.Cluster.Journal = plain.Params.Cluster.Journal
		if full.Params.String() != plain.Params.String() || !slices.Equal(full.Plan, plain.Plan) {
			t.Errorf("seed %d: its other draws are\n%v\n%v and not\n%v\n%v",
				seed, full.Params, full.Plan, plain.Params, plain.Plan)
		}
	}
	if lacked == 0 {
		t.Error("every seed had groups")
	}
}
