package main

import (
	"slices"
	"testing"

	"odradek/models/replication"
)

func TestEveryRuleOfReplicationHasAMutantForDefaultSeeds(t *testing.T) {
	all := loadAll(t)
	for _, rule := range replication.Rules {
		breaksRule := func(m *mutant) bool { return m.rule == string(rule) && m.isSimulated && m.simulatorFlags == nil }
		if !slices.ContainsFunc(all, breaksRule) {
			t.Errorf("no mutant has the fields Rule: %s and Simulator: default", rule)
		}
	}
}
