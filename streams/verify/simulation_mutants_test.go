//go:build streams_mutants

package verify

import (
	"errors"
	"testing"

	"odradek/streams/internal/mutant"
)

func TestTheSimulationFindsEachMutant(t *testing.T) {
	defer func() { mutant.Active = "" }()
	for _, mutant.Active = range []string{
		mutant.EarlyOffsets, mutant.ShortRestore, mutant.WallClock, mutant.OneSidedJoin, mutant.EarlyApply,
	} {
		t.Run(mutant.Active, func(t *testing.T) { findWrongOutput(t, simulate) })
	}
	ofWatermarks := []string{mutant.EarlyWatermark, mutant.AbortedWatermark, mutant.FastestInput, mutant.DeadIsIdle}
	for _, mutant.Active = range ofWatermarks {
		t.Run(mutant.Active, func(t *testing.T) { findWrongOutput(t, simulateGenerated) })
	}
}

func findWrongOutput(t *testing.T, run func(uint64, map[string]int) (uint64, error)) {
	for seed := range uint64(100) {
		if _, err := run(seed, map[string]int{}); errors.Is(err, errWrongOutput) {
			t.Logf("seed %d: %v", seed, err)
			return
		}
	}
	t.Error("no seed had wrong output")
}
