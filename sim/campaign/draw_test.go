package campaign

import "testing"

func TestSomeDefaultSeedsDamageFiles(t *testing.T) {
	var seeds []uint64
	for seed := range uint64(400) {
		if Default.Draw(seed, Forced{}).Losses.DamagedFiles {
			seeds = append(seeds, seed)
		}
	}
	if len(seeds) < 10 || len(seeds) > 60 {
		t.Errorf("%d of 400 seeds: %v", len(seeds), seeds)
	}
	t.Log(seeds)
}
