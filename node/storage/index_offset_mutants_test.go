//go:build mutants

package storage

import (
	"testing"

	"odradek/node/mutant"
)

func TestMutantE35TrustsOneIndexEntry(t *testing.T) {
	if err := mutant.Enable("E35"); err != nil {
		t.Fatal(err)
	}
	defer mutant.Enable("")
	if flipIndexBits() == "" {
		t.Error("it is not found")
	}
}
