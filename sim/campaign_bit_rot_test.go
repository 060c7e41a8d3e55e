package sim_test

import (
	"strings"
	"testing"

	"odradek/sim"
	"odradek/sim/campaign"
	"odradek/sim/invariant"
	"odradek/sim/production"
)

// runBitRot runs a seed and adds up how many damaged ranges the nodes have found and repaired.
func runBitRot(t *testing.T, seed uint64, found, repaired, loaded *int) sim.Verdict {
	lines := &strings.Builder{}
	v := sim.Run(seed, sim.RunOptions{
		New:          production.New,
		Campaign:     campaign.BitRot,
		NewInspector: invariant.ForCampaign(campaign.BitRot),
		LogTo:        lines,
	})
	*found += strings.Count(lines.String(), "They are not served until they are repaired")
	*repaired += strings.Count(lines.String(), "were repaired from node")
	*loaded += strings.Count(lines.String(), "DAMAGED")
	if v.Outcome != sim.Passed {
		t.Logf("%s", lines.String())
	}
	return v
}

func TestDamagedRecordsAreRepairedFromAnotherReplica(t *testing.T) {
	var found, repaired, loaded int
	for i := range shortened(*seeds) {
		v := runBitRot(t, *firstSeed+uint64(i), &found, &repaired, &loaded)
		if v.Outcome != sim.Passed {
			t.Errorf("seed %d: %v: %s\nparams %v\n%v", v.Seed, v.Outcome, v.Reason, v.Params, v.Plan)
		}
	}
	t.Logf("%d ranges found by scrubs, %d by loading; %d repaired", found, loaded, repaired)
	if shortened(*seeds) >= 10 && (found == 0 || loaded == 0 || repaired == 0) {
		t.Error("some of that never happened")
	}
}
