//go:build mutants

package group

import (
	"strings"
	"testing"

	"pgregory.net/rapid"

	"odradek/node/mutant/witness"
)

// scenario turns a scenario into a test with a harness of its own.
func scenario(run func(*harness)) func(testing.TB) {
	return func(t testing.TB) { run(newHarnessWithoutDelay(t)) }
}

func TestEveryMutantOfGroupsIsNoticedByItsStory(t *testing.T) {
	for name, test := range map[string]func(testing.TB){
		"F1 of consumer groups": scenario(commitByEarlierOwner),
		"F1":                    scenario(commitOfOldGeneration), "F2": scenario(staticMemberReturns),
		"F3": scenario(offsetsSurviveReload),
		"F5": scenario(memberNeverSyncs), "F9": scenario(heartbeatOfOldGeneration),
		"F10": scenario(offsetsSurviveReload),
		"F11": scenario(rejoinBetweenAssignments), "F12": scenario(upgradeDuringCooperativeRebalance),
		"E18": scenario(commitWithTransaction), "E19": scenario(commitWithTransaction),
		"E30":                         scenario(commitWithTransaction),
		"E30 of the next transaction": scenario(abortBeforeNextTransaction), "E31": scenario(longTransaction),
		"H7": scenario(matchInSlices), "I11": scenario(keepRevokedPartition), "I12": scenario(keepRevokedPartition),
	} {
		id, _, _ := strings.Cut(name, " ")
		t.Run(name, func(t *testing.T) {
			if clean := witness.FailureUnder(t, "", test); clean != "" {
				t.Fatalf("without it: %s", clean)
			}
			witness.RequireFailure(t, id, test)
		})
	}
}

func TestThePropertiesOfGroupsFailUnderMutants(t *testing.T) {
	witness.SearchThoroughly(t)
	for _, id := range []string{"F1", "F2", "F3", "F5", "F9", "F10", "I9"} {
		t.Run(id, func(t *testing.T) { propertyFails(t, id, checkClassicGroup) })
	}
	for _, id := range []string{"E18", "E19", "E30", "E31"} {
		t.Run(id, func(t *testing.T) { propertyFails(t, id, checkTxnOffsets) })
	}
	t.Run("F1 of consumer groups", func(t *testing.T) { propertyFails(t, "F1", checkConsumerGroup) })
	t.Run("F11", func(t *testing.T) { propertyFails(t, "F11", checkConsumerGroup) })
}

// propertyFails requires that a property fails with a mutant enabled.
func propertyFails(t *testing.T, id string, property func(*rapid.T)) {
	witness.RequireFailure(t, id, func(t testing.TB) { rapid.Check(t, property) })
}
