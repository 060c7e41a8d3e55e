//go:build mutants

package scenario_test

import (
	"testing"

	"odradek/node/mutant/witness"
)

func TestMutantsOfACLsAreFound(t *testing.T) {
	for id, test := range map[string]func(testing.TB){
		"J11": revokeIdleSession, "J13": revokeWaitingFetch, "J14": listTopicsInTurn, "J15": useForeignSession,
	} {
		t.Run(id, func(t *testing.T) { witness.RequireFailure(t, id, test) })
	}
}
