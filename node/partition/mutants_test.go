//go:build mutants

package partition_test

import (
	"fmt"
	"testing"

	"odradek/node/mutant"
)

// foundByClusters are the mutants that random clusters find.
var foundByClusters = []string{
	"A1", "A2", "A3", "A4", "A6", "A8", "A10", "A11", "A13", "A15", "A16", "A18", "A19", "A22", "A25", "A30", "A31",
	"A32", "A33", "A35", "B5", "B33", "D4", "G7",
}

// firstFailingSeed runs clusters until one fails.
func firstFailingSeed(most uint64) (seed uint64, err error) {
	for seed = range most {
		if err := runSeed(seed); err != nil {
			return seed, err
		}
	}
	return most, nil
}

func runSeed(seed uint64) (err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("panic: %v", r)
		}
	}()
	return runCluster(400, seed, seededDraw(seed), map[string]int{})
}

func TestScriptsFindMutants(t *testing.T) {
	for id, script := range scripts {
		t.Run(id, func(t *testing.T) {
			if err := mutant.Enable(id); err != nil {
				t.Fatal(err)
			}
			defer mutant.Enable("")
			err := runScript(script)
			if err == nil {
				t.Fatal("the script shows nothing")
			}
			t.Logf("%.150v", err)
		})
	}
}

func TestRandomClustersFindMutants(t *testing.T) {
	for _, id := range foundByClusters {
		t.Run(id, func(t *testing.T) {
			if err := mutant.Enable(id); err != nil {
				t.Fatal(err)
			}
			defer mutant.Enable("")
			seed, err := firstFailingSeed(3000)
			if err == nil {
				t.Fatalf("no cluster shows the bug")
			}
			t.Logf("seed %d: %.150v", seed, err)
		})
	}
}

func TestMutantH9DeletesCommittedRecords(t *testing.T) {
	if err := mutant.Enable("H9"); err != nil {
		t.Fatal(err)
	}
	defer mutant.Enable("")
	if end := endAfterShorterLeader(t); end != 2 {
		t.Errorf("the log ends at %d", end)
	}
}
