package models

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
)

// quorumAndTxnRules are the rules of two modules of TLA+, with the directories of their mutants.
var quorumAndTxnRules = []struct {
	module, mutants string
	rules           []string
}{
	{"MetaQuorum", "quorum", QuorumRules()},
	{"Transactions", "transactions", TxnRules()},
}

// namesInFiles returns the first group of all matches in the files of a pattern, sorted, and each once.
func namesInFiles(t *testing.T, pattern string, name *regexp.Regexp) (names []string) {
	t.Helper()
	files, _ := filepath.Glob(pattern) // the pattern is valid
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range name.FindAllSubmatch(text, -1) {
			names = append(names, string(m[1]))
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func TestQuorumAndTransactionsHaveTheRulesOfTheirSpecifications(t *testing.T) {
	rule := regexp.MustCompile(`\b(?:Rule|Breaks)\("(\w+)"`)
	for _, s := range quorumAndTxnRules {
		inGo, inTLA := slices.Sorted(slices.Values(s.rules)), namesInFiles(t, "../tla/"+s.module+".tla", rule)
		if !slices.Equal(inGo, inTLA) {
			t.Errorf("the rules of %s are\n%v in Go, and\n%v in TLA+", s.module, inGo, inTLA)
		}
	}
}

func TestDefaultSeedsFindAMutantOfEachRuleOfQuorumAndTransactions(t *testing.T) {
	rule := regexp.MustCompile(`(?m)^Simulator: default\nSeed: \d+\nRule: (\w+)$`)
	for _, s := range quorumAndTxnRules {
		inGo, found := slices.Sorted(slices.Values(s.rules)), namesInFiles(t, "../mutants/"+s.mutants+"/*.patch", rule)
		if !slices.Equal(inGo, found) {
			t.Errorf("the rules of %s are\n%v, but the mutants with Simulator: default, Seed and Rule break\n%v",
				s.module, inGo, found)
		}
	}
}
