//go:build mutants

package segment

import (
	"math"
	"testing"

	"odradek/node/mutant"
)

func TestMutantB14TrustsADamagedIndex(t *testing.T) {
	enableMutant(t, "B14")
	if x, err := parseOffsetIndex(decodeHex(t, "00000003 000003e8 00"), 1000); err != nil || x.Lookup(5) != 1000 {
		t.Fatal(err, x)
	}
}

func TestMutantB16LetsAPositionOverflow(t *testing.T) {
	var x offsetIndex
	x.Append(5, math.MaxInt16+1)
	enableMutant(t, "B16")
	if p := x.Lookup(5); p >= 0 {
		t.Fatal(p)
	}
}

func enableMutant(t *testing.T, id string) {
	t.Helper()
	if err := mutant.Enable(id); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { mutant.Enable("") })
}
