//go:build mutants

package storage_test

import (
	"fmt"
	"testing"

	"odradek/node/mutant"
)

// findFailure runs random seeds until a check fails.
func findFailure(maxSeeds uint64) (seed uint64, err error) {
	for seed = range maxSeeds {
		if err := runSeed(seed); err != nil {
			return seed, err
		}
	}
	return maxSeeds, nil
}

// runSeed runs the random driver with a seed.
func runSeed(seed uint64) (err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("panic: %v", r)
		}
	}()
	return newDriver(seed).runSteps(randomSteps)
}

func TestRandomClustersFindMutants(t *testing.T) {
	for _, id := range []string{
		"A24", "B1", "B3", "B5", "B9", "B10", "B25", "B26", "B28", "B29", "B31", "B32", "B34", "B35", "B36", "D5",
		"E1", "E32", "I6", "I7",
	} {
		t.Run(id, func(t *testing.T) {
			if err := mutant.Enable(id); err != nil {
				t.Fatal(err)
			}
			defer mutant.Enable("")
			seed, err := findFailure(4 * randomSeeds)
			if err == nil {
				t.Fatalf("%d lives show nothing", 4*randomSeeds)
			}
			t.Logf("seed %d: %.200v", seed, err)
		})
	}
}

func TestMutantB27RestoresDeletedRecords(t *testing.T) {
	enableMutant(t, "B27")
	_, deleted := newRecreatedLog(t)
	if deleted.log.End() == 1 {
		t.Fatal("nothing of it comes back")
	}
	t.Logf("it ends at %d, and one record was appended", deleted.log.End())
}
