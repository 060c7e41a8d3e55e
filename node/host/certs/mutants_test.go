//go:build mutants

package certs

import (
	"testing"

	"odradek/node/mutant/witness"
)

func TestMutantJ5AcceptsAnyHost(t *testing.T) { witness.RequireFailure(t, "J5", clientsVerifyServers) }
