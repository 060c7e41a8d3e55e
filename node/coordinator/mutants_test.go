//go:build mutants

package coordinator_test

import (
	"testing"

	"odradek/node/mutant"
)

func TestMutantE27ContinuesAfterAFailedLoad(t *testing.T) {
	defer mutant.Enable("")
	if err := mutant.Enable("E27"); err != nil {
		t.Fatal(err)
	}
	if survivesReadError(t) {
		t.Fatal("it is not found")
	}
}
