//go:build mutants

package storage_test

import "testing"

func TestMutantB12DropsRecordsAfterAFlippedBit(t *testing.T) {
	enableMutant(t, "B12")
	for seed := range uint64(50) {
		if err := repairWithSeed(seed, true); err != nil {
			t.Logf("%.300v", err)
			return
		}
	}
	t.Fatal("nothing is dropped")
}

func TestMutantD10AcknowledgesLostRecords(t *testing.T) {
	enableMutant(t, "D10")
	for seed := range uint64(100) {
		if loseRecords(t, seed) {
			return
		}
	}
	t.Fatal("no lost batch counts as a duplicate")
}
