//go:build mutants

package sasl

import (
	"testing"

	"odradek/node/mutant/witness"
)

func TestMutantJ1KeepsAnExpiredSession(t *testing.T) { witness.RequireFailure(t, "J1", sessionsExpire) }

func TestMutantJ3KeepsADeletedUser(t *testing.T) {
	witness.RequireFailure(t, "J3", deletedUsersAreRefused)
}

func TestMutantJ4ChangesThePrincipal(t *testing.T) {
	witness.RequireFailure(t, "J4", reloginKeepsTheIdentity)
}
