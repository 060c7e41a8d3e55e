package house_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"odradek/internal/house"
)

const brokenModule = "testdata/broken"

// Each line of the test module that breaks a rule has a comment with the name of the rule and a part
// of the expected message:
//
//	time.Sleep(1) // want determinism: time.Sleep
func TestEachRuleReportsOnlyItsViolations(t *testing.T) {
	wanted := expectedFindings(t)
	for _, f := range load(t, brokenModule).Check() {
		at := fmt.Sprintf("%s:%d", f.Path, f.Line)
		if !removeExpected(wanted, at, f) {
			t.Errorf("not wanted: %s", f)
		}
	}
	for at, all := range wanted {
		for _, want := range all {
			t.Errorf("not found: %s: %s", at, want)
		}
	}
}

func TestEveryRuleIsBrokenSomewhere(t *testing.T) {
	broken := map[string]int{}
	for _, f := range load(t, brokenModule).Check() {
		broken[f.Rule]++
	}
	for _, rule := range []string{
		"package", "determinism", "package doc", "seed", "term", "doc comment", "file name", "link",
		"line", "condition", "records",
	} {
		if broken[rule] == 0 {
			t.Errorf("nothing breaks rule %q", rule)
		}
	}
}

func TestAModuleThatDoesNotCompileIsAnError(t *testing.T) {
	dir := t.TempDir()
	write(t, dir, "go.mod", "module sick\n\ngo 1.26\n")
	write(t, dir, "a.go", "package a\n\nvar x int = \"no\"\n")
	if _, err := house.Load(dir); err == nil || !strings.Contains(err.Error(), "sick") {
		t.Errorf("the error is %v", err)
	}
}

func load(t *testing.T, dir string) *house.Tree {
	t.Helper()
	tree, err := house.Load(dir)
	if err != nil {
		t.Fatal(err)
	}
	return tree
}

// removeExpected removes the expectation that f meets. It returns false if there is none.
func removeExpected(wanted map[string][]string, at string, f house.Finding) bool {
	for i, want := range wanted[at] {
		rule, text, _ := strings.Cut(want, ": ")
		if rule == f.Rule && strings.Contains(f.Text, text) {
			wanted[at] = append(wanted[at][:i:i], wanted[at][i+1:]...)
			return true
		}
	}
	return false
}

// expectedFindings returns the expectations in the comments of the broken module, by file:line.
func expectedFindings(t *testing.T) map[string][]string {
	t.Helper()
	all := map[string][]string{}
	err := filepath.WalkDir(brokenModule, func(path string, d os.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		text, err := os.ReadFile(path)
		rel, _ := filepath.Rel(brokenModule, path) // both are relative to one folder
		for i, line := range strings.Split(string(text), "\n") {
			for _, want := range strings.Split(line, "// want ")[1:] {
				at := fmt.Sprintf("%s:%d", filepath.ToSlash(rel), i+1)
				all[at] = append(all[at], strings.TrimSpace(want))
			}
		}
		return err
	})
	if err != nil || len(all) == 0 {
		t.Fatalf("%d expectations: %v", len(all), err)
	}
	return all
}

func write(t *testing.T, dir, name, text string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}
