package sweep

import (
	"fmt"
	"math"
	"testing"

	"pgregory.net/rapid"

	_ "odradek/internal/fixedseed"
)

func TestShardsHaveEachSeedOnce(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		first := rapid.Uint64Max(math.MaxUint64-1).Draw(t, "first")
		all := Range{first, rapid.Uint64Min(first+1).Draw(t, "end")}
		n := rapid.Uint64Range(1, min(all.Count(), 300)).Draw(t, "shards")
		next := all.First
		for i := range n {
			part, err := all.Shard(fmt.Sprintf("%d/%d", i, n))
			if err != nil || part.First != next || part.Count()-all.Count()/n > 1 {
				t.Fatalf("part %d is %v, after seed %d: %v", i, part, next, err)
			}
			next = part.End
		}
		if next != all.End {
			t.Fatalf("the last part ends at %d", next)
		}
	})
}
