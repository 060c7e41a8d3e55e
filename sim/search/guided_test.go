package search_test

import (
	"slices"
	"testing"

	"odradek/sim"
	"odradek/sim/campaign"
	"odradek/sim/invariant"
	"odradek/sim/production"
	"odradek/sim/search"
)

func smallRuns() sim.RunOptions {
	return sim.RunOptions{
		New:          production.New,
		Campaign:     campaign.Crashes,
		Forced:       campaign.Forced{Small: true},
		NewInspector: invariant.ForCampaign(campaign.Crashes),
	}
}

func TestASearchAndEachOfItsRunsAreRepeatable(t *testing.T) {
	first, second := search.NewGuided(300, smallRuns()), search.NewGuided(300, smallRuns())
	for i := range 12 {
		v, o := first.Run(), smallRuns()
		if v.Outcome != sim.Passed {
			t.Fatalf("seed %d: %s\nparams %v\n%v", v.Seed, v.Reason, v.Params, v.Plan)
		}
		o.Params, o.Plan = &v.Params, v.Plan
		if second.Run().Hash != v.Hash || sim.Run(v.Seed, o).Hash != v.Hash {
			t.Fatalf("run %d cannot be repeated", i)
		}
	}
	if first.Reached() < 10 {
		t.Errorf("%d situations", first.Reached())
	}
}

// Runs that pass prove little unless some of them reach these situations.
func TestSmallRunsReachTheSituationsOfReplication(t *testing.T) {
	missing := []string{
		"truncates", "expands the ISR", "shrinks the ISR", "deletes records", "acts in an old leader epoch",
		"appends first while a replica diverges", "begins to lead while an eligible replica diverges",
	}
	o := smallRuns()
	o.OnSituation = func(s sim.Sighting) {
		missing = slices.DeleteFunc(missing, func(name string) bool { return name == s.Name })
	}
	for seed := uint64(0); seed < 200 && len(missing) > 0; seed++ {
		sim.Run(seed, o)
	}
	if len(missing) > 0 {
		t.Errorf("never reached: %q", missing)
	}
}
