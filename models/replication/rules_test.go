package replication

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// readNames returns the names that the first group of a pattern lists in a file, in sorted order.
func readNames(t *testing.T, file, pattern string) (names []Rule) {
	t.Helper()
	text, err := os.ReadFile("../../" + file)
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range regexp.MustCompile(pattern).FindAllSubmatch(text, -1) {
		for name := range strings.SplitSeq(string(m[1]), ", ") {
			names = append(names, Rule(name))
		}
	}
	slices.Sort(names)
	return names
}

func TestIvyTLAAndGoHaveTheSameRules(t *testing.T) {
	want := slices.Sorted(slices.Values(Rules))
	for file, pattern := range map[string]string{
		"proof/replication_model.ivy": `(?m); # rule (\w+)$`,
		"tla/IsrReplication.tla":      `(?m)\\\* (?:no )?rule ([\w, ]+)$`,
	} {
		if got := readNames(t, file, pattern); !slices.Equal(got, want) {
			t.Errorf("%s has the rules\n%v, but rules.go has\n%v", file, got, want)
		}
	}
}

func TestUnnamedGuardsHaveTheNamesOfActionsOfTheProof(t *testing.T) {
	actions := readNames(t, "proof/replication_model.ivy", `(?m)^export action (\w+)`)
	for _, file := range []string{"replica.go", "leader.go", "follower.go"} {
		for _, name := range readNames(t, "models/replication/"+file, `\.(?:violate|lead|follow)\("(\w+)"`) {
			if !slices.Contains(actions, name) {
				t.Errorf("%s: the proof has no action %s", file, name)
			}
		}
	}
}
