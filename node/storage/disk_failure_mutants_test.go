//go:build mutants

package storage_test

import "testing"

func TestMutantsThatTrustAFailedOrMissingSyncLoseRecords(t *testing.T) {
	for id, find := range map[string]func(*testing.T) error{
		"I3": failWritingJobs, "I4": failWritingJobs, "I5": failRepairs,
	} {
		t.Run(id, func(t *testing.T) {
			enableMutant(t, id)
			err := find(t)
			if err == nil {
				t.Fatal("nothing is lost")
			}
			t.Logf("%.300v", err)
		})
	}
}
