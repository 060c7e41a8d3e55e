//go:build streams_mutants

package verify

import (
	"errors"
	"testing"

	"odradek/streams/internal/mutant"
)

func TestTheSimulationFindsEachMutant(t *testing.T) {
	defer func() { mutant.Active = "" }()
	for _, mutant.Active = range []string{mutant.EarlyOffsets, mutant.ShortRestore, mutant.WallClock, mutant.OneSidedJoin, mutant.EarlyApply} {
		t.Run(mutant.Active, func(t *testing.T) {
			for seed := range uint64(40) {
				if _, err := simulate(seed, map[string]int{}); errors.Is(err, errWrongOutput) {
					t.Logf("seed %d: %v", seed, err)
					return
				}
			}
			t.Error("no seed had wrong output")
		})
	}
}
