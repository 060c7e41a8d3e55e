package campaign

import (
	"slices"
	"testing"
)

// The search for a smaller run keeps the removal of a workload, and then tries to simplify it. Found by seed 119 of
// the campaign damage-files with transactions.
func TestSimplificationsApplyInAnyOrder(t *testing.T) {
	for seed := range uint64(50) {
		k := Default.Draw(seed, Forced{Workloads: []string{"transactions"}})
		for _, set := range slices.Backward(k.Workload.Simplifications()) {
			set(&k.Workload)
			if _, err := ParseParams(k.String()); err != nil {
				t.Fatalf("seed %d: %v", seed, err)
			}
		}
		if left := k.Workload.Optional(); len(left) > 0 {
			t.Errorf("seed %d: these workloads are left: %v", seed, left)
		}
	}
}
