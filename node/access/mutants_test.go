//go:build mutants

package access

import (
	"testing"

	"odradek/node/mutant/witness"
)

func TestMutantJ12IsFound(t *testing.T) { witness.RequireFailure(t, "J12", compareWithRecorded) }
