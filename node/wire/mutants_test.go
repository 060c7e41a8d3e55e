//go:build mutants

package wire

import (
	"testing"

	"odradek/node/mutant/witness"
)

func TestMutantJ10IsFound(t *testing.T) { witness.RequireFailure(t, "J10", checkDeniedNames) }
