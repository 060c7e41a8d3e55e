//go:build mutants

package oauth

import (
	"testing"

	"odradek/node/mutant/witness"
)

func TestMutantJ2AcceptsAnExpiredToken(t *testing.T) {
	witness.RequireFailure(t, "J2", onlyValidTokensAreAccepted)
}
