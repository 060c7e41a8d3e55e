//go:build mutants

package manifest_test

import (
	"testing"

	"odradek/node/mutant"
)

func TestMutantH20GivesARestoredManifestTheCurrentStorageMark(t *testing.T) {
	if err := mutant.Enable("H20"); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { mutant.Enable("") })
	if !restoredManifestGetsMark(t) {
		t.Fatal("the manifest has its old mark")
	}
}
