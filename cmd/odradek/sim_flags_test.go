package main

import (
	"fmt"
	"math"
	"slices"
	"testing"

	"pgregory.net/rapid"

	_ "odradek/internal/fixedseed"
	"odradek/sim/campaign"
	"odradek/sim/workload"
)

func TestShardsHaveEachSeedOnce(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		first := rapid.Uint64Max(math.MaxUint64-1).Draw(t, "first")
		all := seedRange{first, rapid.Uint64Min(first+1).Draw(t, "end")}
		n := rapid.Uint64Range(1, min(all.count(), 300)).Draw(t, "shards")
		next := all.first
		for i := range n {
			part, err := all.shard(fmt.Sprintf("%d/%d", i, n))
			if err != nil || part.first != next || part.count()-all.count()/n > 1 {
				t.Fatalf("part %d is %v, after seed %d: %v", i, part, next, err)
			}
			next = part.end
		}
		if next != all.end {
			t.Fatalf("the last part ends at %d", next)
		}
	})
}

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
