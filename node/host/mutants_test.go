//go:build mutants

package host

import (
	"errors"
	"syscall"
	"testing"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/mutant/witness"
)

func TestMutantH6TakesAMissingDescriptorForAFailedDisk(t *testing.T) {
	if err := mutant.Enable("H6"); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = mutant.Enable("") }()
	m := newMemoryFileSystem("d")
	limitOpenFiles(m, 1, syscall.EMFILE)
	a := newFileCache(m, 10)
	_, _, first := a.Open("d/f", env.Create)
	if _, _, err := a.Open("d/g", env.Create); first != nil || !errors.Is(err, syscall.EMFILE) {
		t.Fatal(first, err)
	} else {
		t.Log(err)
	}
}

func TestMutantJ6KeepsASessionWithAnOldPassword(t *testing.T) {
	witness.RequireFailure(t, "J6", startupSessionsAreClosed)
}
