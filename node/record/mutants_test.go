//go:build mutants

package record_test

import (
	"math"
	"testing"

	"odradek/node/mutant"
	"odradek/node/record"
)

func enableMutant(t *testing.T, id string) {
	t.Helper()
	if err := mutant.Enable(id); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { mutant.Enable("") })
}

func TestMutantB18LetsTheClientChooseItsOffset(t *testing.T) {
	b := changeBytes(buildBatch(t, 2, nil), setBytes(6, 1))
	enableMutant(t, "B18")
	v, err := record.Validate(b, record.DefaultRules(now))
	if err != nil {
		t.Fatal(err)
	}
	v.Assign(5, 0)
	if v.Batch.BaseOffset() != 256 {
		t.Fatal(v.Batch.BaseOffset())
	}
}

func TestMutantB19LeavesTheOffsetBehind(t *testing.T) {
	enableMutant(t, "B19")
	m := record.NoTimestampOffset()
	m.Observe(1, 0)
	m.Observe(2, 1)
	if m != (record.TimestampOffset{Timestamp: 2, Offset: 0}) {
		t.Fatal(m)
	}
}

func TestMutantD2OverflowsTheSequence(t *testing.T) {
	enableMutant(t, "D2")
	if got := record.NextSequence(math.MaxInt32, 1); got != math.MinInt32 {
		t.Fatal(got)
	}
}
