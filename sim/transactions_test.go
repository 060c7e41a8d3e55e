package sim_test

import (
	"testing"

	"odradek/checker"
	"odradek/sim/campaign"
)

func TestTransactionsAreCommittedAndAborted(t *testing.T) {
	ends, reads := map[checker.Outcome]int{}, 0
	for seed := range uint64(2) {
		v := runForced(t, seed, campaign.Forced{Workloads: []string{"transactions"}})
		for id := range v.History.Len() {
			if op := v.History.Op(checker.ID(id)); op.Kind == checker.TxnOp {
				ends[op.Outcome]++
			} else if op.Kind == checker.FetchOp && op.Txn != 0 && op.Outcome == checker.OK {
				reads++
			}
		}
	}
	if reads == 0 {
		t.Error("no transaction has read, so that no cycle of dependencies can be found")
	}
	if ends[checker.OK] < 20 || ends[checker.Fail] == 0 {
		t.Errorf("transactions by outcome: %v", ends)
	}
}
