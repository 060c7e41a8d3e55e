package main

import (
	"slices"
	"testing"

	"odradek/sim/campaign"
	"odradek/sim/workload"
)

func TestEachWorkloadHasAFlagThatAddsItToEveryRunOrIsRefused(t *testing.T) {
	for _, w := range workload.Options() {
		home := campaign.Default
		if w.Name == "rot" {
			home = campaign.BitRot
		}
		for _, c := range campaign.All {
			parser := newParser()
			parsed, err := parser.Parse([]string{"sim", "--" + w.Name, "--campaign", c.Campaign.String()})
			if err != nil {
				t.Fatal(err)
			}
			spec, err := parsed.Selected().Target.Addr().Interface().(*simCmd).spec(flagsOf(parsed))
			if err != nil && c.Campaign == home {
				t.Fatal(err)
			}
			for seed := uint64(0); seed < 100 && err == nil; seed++ {
				if has := spec.Campaign.Draw(seed, spec.Forced).Workload.Optional(); !slices.Contains(has, w.Name) {
					t.Fatalf("--%s --campaign %v: seed %d has only %v", w.Name, c.Campaign, seed, has)
				}
			}
		}
	}
}
