package faults

import "testing"

func TestFaultsForApplicationsSurviveTheirTextForm(t *testing.T) {
	for text, want := range map[string]Fault{
		"at 0s topic orders:0 move-leader":       {Kind: MoveLeader, Name: "orders:0"},
		"at 0s group billing move-coordinator":   {Kind: MoveCoordinator, Name: "billing"},
		"at 0s txn t move-txn-coordinator":       {Kind: MoveTxnCoordinator, Name: "t"},
		"at 0s group * rebalance":                {Kind: Rebalance, Name: All},
		"at 0s api Produce fail CORRUPT_MESSAGE": {Kind: FailRequest, Name: "Produce", Error: "CORRUPT_MESSAGE"},
		"at 0s api OffsetCommit drop-response":   {Kind: DropResponse, Name: "OffsetCommit"},
		"at 0s on ack:EndTxn app kill":           {Kind: KillApplication, Trigger: "ack:EndTxn"},
		"at 0s on request:EndTxn txn * abort":    {Kind: AbortTransaction, Name: All, Trigger: "request:EndTxn"},
		"at 0s group g add-member":               {Kind: AddMember, Name: "g"},
		"from 0s to 2ns api Produce delay 1ns":   {Kind: DelayRequests, Name: "Produce", Until: 2, Delay: 1},
	} {
		got, err := ParseFault(text)
		if err != nil || got != want || got.String() != text {
			t.Errorf("%q became %#v (%v)", text, got, err)
		}
	}
	for _, text := range []string{
		"at 0s node 0 rebalance", "at 0s group g crash 1s", "at 0s api Produce fail", "at op 3 group g rebalance",
	} {
		if f, err := ParseFault(text); err == nil {
			t.Errorf("%q was accepted as %v", text, f)
		}
	}
}
