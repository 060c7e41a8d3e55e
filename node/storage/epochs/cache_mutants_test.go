//go:build mutants

package epochs

import (
	"testing"

	"odradek/node/mutant"
)

func enableMutant(t *testing.T, id string) {
	t.Helper()
	if err := mutant.Enable(id); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { mutant.Enable("") })
}

func TestMutantA21LosesEpochZero(t *testing.T) {
	text := Of([]Entry{{Epoch: 0, Start: 0}, {Epoch: 1, Start: 10}}).Encode()
	enableMutant(t, "A21")
	if e, err := Parse(text); err != nil || e.EpochAt(5) != None {
		t.Fatal(err, e)
	}
}
