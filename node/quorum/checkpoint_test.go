package quorum

import (
	"runtime"
	"slices"
	"testing"
)

func TestALargeCheckpointIsNotCopiedAgainAndAgain(t *testing.T) {
	const size = 8 << 20
	records := slices.Repeat([][]byte{make([]byte, 64<<10)}, size/(64<<10))
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	c := &checkpoint{offset: 1, epoch: 1, index: 1}
	if err := c.build(5, slices.Values(records)); err != nil {
		t.Fatal(err)
	}
	runtime.ReadMemStats(&after)
	if allocated := after.TotalAlloc - before.TotalAlloc; allocated > 4*size {
		t.Errorf("%d MiB were allocated for a checkpoint of %d MiB", allocated>>20, size>>20)
	}
}
