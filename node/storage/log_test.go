package storage_test

import (
	"flag"
	"fmt"
	"testing"
)

var randomSeeds = flag.Uint64("seeds", 400, "number of runs in TestAcknowledgedRecordsSurviveFaults")

// randomSteps is the number of steps in a random run.
const randomSteps = 400

// seedCount returns how many of n seeds a test runs: all, or an eighth of them with -short.
func seedCount(n uint64) uint64 {
	if testing.Short() {
		return n / 8
	}
	return n
}

func TestAcknowledgedRecordsSurviveFaults(t *testing.T) {
	for seed := range seedCount(*randomSeeds) {
		if err := newDriver(seed).runSteps(randomSteps); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
}

func TestOneSeedIsAlwaysTheSameRun(t *testing.T) {
	a, b := newDriver(7), newDriver(7)
	if err := a.runSteps(randomSteps); err != nil {
		t.Fatal(err)
	}
	if err := b.runSteps(randomSteps); err != nil {
		t.Fatal(err)
	}
	if x, y := fmt.Sprint(a.trace, a.disk.Summary()), fmt.Sprint(b.trace, b.disk.Summary()); x != y {
		t.Fatal("the two differ")
	}
}
