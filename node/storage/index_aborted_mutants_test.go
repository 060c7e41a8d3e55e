//go:build mutants

package storage_test

import "testing"

func TestMutantE33CommitsAbortedRecords(t *testing.T) {
	enableMutant(t, "E33")
	if all := deleteAbortedIndex(t).abortedTransactions(t); len(all) == 20 {
		t.Fatal("all transactions are still aborted")
	}
}

func TestMutantE35TrustsTheOffsetIndex(t *testing.T) {
	enableMutant(t, "E35")
	if readWithShiftedIndex(t) == nil {
		t.Fatal("no aborted transaction is hidden")
	}
}
