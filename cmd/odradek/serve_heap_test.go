package main

import (
	"slices"
	"testing"
)

func TestTheHeapIsReleasedOnceAfterEachLoad(t *testing.T) {
	var load loadDetector
	var allocated uint64
	var released []int
	for period, kib := range []uint64{100, 50_000, 2000, 100, 100, 5000, 100, 30_000, 0, 0} {
		allocated += kib << 10
		if load.hasEnded(allocated) {
			released = append(released, period)
		}
	}
	if want := []int{3, 8}; !slices.Equal(released, want) {
		t.Errorf("released after the periods %v, want %v", released, want)
	}
}
