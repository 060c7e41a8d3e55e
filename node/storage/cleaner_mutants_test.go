//go:build mutants

package storage_test

import (
	"testing"

	"odradek/node/mutant/witness"
)

func TestTheCleanerModelFindsMutants(t *testing.T) {
	witness.SearchThoroughly(t)
	for _, id := range []string{"B6", "C1", "C2", "C3", "C4", "C5", "C6", "C7", "C8", "C9", "C14", "C15"} {
		t.Run(id, func(t *testing.T) { witness.RequireFailure(t, id, checkCleanerModel) })
	}
}

func TestTheCleanerScriptsFindMutants(t *testing.T) {
	for id, test := range map[string]func(testing.TB){
		"B15": cleanSparseLog,
		"C10": truncateCleanedLog,
		"C12": repairCompactedLog,
		"C16": cleanDamagedLog,
		"C17": cleanWithWrongIndex,
		"C13": func(t testing.TB) { cutPowerAtEachStep(t, 8) },
	} {
		t.Run(id, func(t *testing.T) { witness.RequireFailure(t, id, test) })
	}
}
