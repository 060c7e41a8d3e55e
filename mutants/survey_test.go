package main

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// surveyedModule has a simulator in which the trace of a seed is the value of Double. A negative one is a failure.
var surveyedModule = map[string]string{
	"go.mod":           "module odradek\n\ngo 1.26\n",
	"outside/three.go": "package outside\n\nfunc Three() int {\n\treturn 3\n}\n",
	"node/other.go":    "package node\n\nvar Asserts = true\n",
	"node/node.go": `package node

const factor = 2

func Double(n int) (result int) {
	if n > 100 {
		return 200
	}
	switch {
	case n == 3:
		return 6
	}
	return factor * same(n)
}

func same(n int) int {
	return n
}
`,
	"mutants/seeds/main.go": `package main

import (
	"encoding/json"
	"flag"
	"os"
	"strconv"

	"odradek/mutants/switches"
	"odradek/node"
)

func main() {
	flag.Bool("report", false, "")
	seed := flag.Int("seed", 0, "")
	flag.Func("on", "", func(text string) error {
		number, err := strconv.Atoi(text)
		switches.IsOn[number] = true
		return err
	})
	flag.Parse()
	report := map[string]any{}
	if trace := node.Double(*seed); trace < 0 {
		report["Finding"] = "negative"
	} else {
		report["Hash"] = trace
	}
	var reached []int
	for number, isReached := range switches.IsReached {
		if isReached {
			reached = append(reached, number)
		}
	}
	report["Reached"] = reached
	json.NewEncoder(os.Stdout).Encode(report)
}
`,
	noAssertions: replaceLine("node/other.go", "var Asserts = true", "var Asserts = false"),
}

// writeFiles writes files, and creates their directories.
func writeFiles(t *testing.T, files map[string]string) {
	for name, text := range files {
		if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
}

func TestASurveyGivesTheCauseOfEachMiss(t *testing.T) {
	if testing.Short() {
		t.Skip("it builds two programs")
	}
	switches, err := os.ReadFile("switches/switches.go")
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(t.TempDir())
	writeFiles(t, surveyedModule)
	writeFiles(t, map[string]string{"mutants/switches/switches.go": string(switches)})
	want := map[string]string{}
	for _, c := range []struct{ name, file, old, new, result string }{
		{"outside", "outside/three.go", "return 3", "return 4", "outside the simulator"},
		{"unreached", "node/node.go", "return 200", "return -1", "never reached"},
		{"same", "node/node.go", "return 6", "return 3 + 3", "no effect: 1 seeds reach it"},
		{"rare", "node/node.go", "return 6", "return -6", "seed 3: negative"},
		{"pooled", "node/node.go", "return n", "return n - n/9*10", "seed 9: negative"},
		{"harmless", "node/node.go", "if n > 100 {", "if n > 101 {", "no effect: 10 seeds reach it"},
		{
			"other", "node/node.go", "case n == 3:", "case n == 4:",
			"not noticed: it changes 1 of the 10 seeds that reach it",
		},
		{"constant", "node/node.go", "const factor = 2", "const factor = -2", "seed 1: negative"},
	} {
		header := "A bug.\n\nSource: none\nSimulator: default\n\n"
		writeFiles(t, map[string]string{patchPath("x/" + c.name): header + replaceLine(c.file, c.old, c.new)})
		want["x/"+c.name] = c.result
	}
	all, err := loadMutants(nil)
	if err != nil {
		t.Fatal(err)
	}
	s := &survey{options: options{jobs: 2}, out: io.Discard}
	if err := s.build(t.Context(), all, t.TempDir()); err != nil {
		t.Fatal(err)
	}
	for seed := range uint64(10) {
		clean, err := s.runSeed(t.Context(), seed, nil)
		if err == nil {
			err = s.trySeed(t.Context(), seed, clean)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	got := map[string]string{}
	for _, x := range s.subjects {
		got[x.name] = x.result()
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestTheTableKeepsTheResultsThatAreNotReplaced(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFiles(t, map[string]string{
		patchPath("x/a"): "", patchPath("x/b"): "",
		tableFile: tableHeader + "\nx/a\t1.0\tseed 2\t3.0\tTestA\nx/removed\t1.0\tseed 2\t3.0\tTestA\n",
	})
	cells := map[string]cell{"x/a": {time.Second / 2, "TestB"}, "x/b": {0, "NOT FOUND\n\toutput"}}
	if err := updateTable(finderColumn, cells); err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(tableFile)
	want := []string{tableHeader, "x/a\t1.0\tseed 2\t0.5\tTestB", "x/b\t-\tnot tried\t0.0\tNOT FOUND", ""}
	if diff := cmp.Diff(want, strings.Split(string(text), "\n")); err != nil || diff != "" {
		t.Error(err, diff)
	}
}
