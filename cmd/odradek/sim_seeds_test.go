package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"odradek/sim/sweep"
)

// The output, also that of failing seeds, does not depend on how many run in parallel.
func TestPairsAreCountedOnAnyNumberOfCores(t *testing.T) {
	var tables []string
	for _, jobs := range []string{"--jobs=1", "--jobs=2"} {
		run := command("sim", "--seeds", "0..2", "--campaign", "crashes", "--small", "--groups", "--coverage", jobs)
		out, err := run.CombinedOutput()
		_, table, _ := strings.Cut(string(out), "runs with")
		if err != nil || !strings.Contains(table, " 1 ") {
			t.Fatalf("%s: %v\n%s", jobs, err, out)
		}
		tables = append(tables, table)
	}
	if tables[0] != tables[1] {
		t.Errorf("with one job: %s\nwith two: %s", tables[0], tables[1])
	}
}

func TestSeedsSayTheSameOnAnyNumberOfCores(t *testing.T) {
	if testing.Short() {
		t.Skip("runs 54 seeds")
	}
	for _, args := range [][]string{
		{"sim", "--seeds", "3..10", "--hashes"},
		{"sim", "--seeds", "1..20", "--campaign", "exceed-two-disks"},
	} {
		var first string
		for _, jobs := range []string{"--jobs=1", "--jobs=3"} {
			out, err := command(append(args, jobs)...).Output()
			if err != nil {
				t.Fatalf("%v %s: %v\n%s", args, jobs, err, out)
			}
			if first == "" {
				first = string(out)
			} else if string(out) != first {
				t.Errorf("%v %s: %s, and with one %s", args, jobs, out, first)
			}
		}
	}
}

func TestAnInterruptedSweepWritesItsResults(t *testing.T) {
	name := filepath.Join(t.TempDir(), "results.json")
	c := command("sim", "--for", "5m", "--campaign", "crashes", "--small", "--hashes", "--json", name)
	stdout, err := c.StdoutPipe()
	if err := errors.Join(err, c.Start()); err != nil {
		t.Fatal(err)
	}
	lines := bufio.NewScanner(stdout)
	awaitLines(t, lines, "0 ")
	if err := c.Process.Signal(os.Interrupt); err != nil {
		t.Error(err)
	}
	seeds := 1
	for lines.Scan() {
		seeds++
	}
	_ = c.Wait() // its exit code is checked below
	var got sweep.Results
	text, err := os.ReadFile(name)
	err = errors.Join(err, json.Unmarshal(text, &got))
	if code := c.ProcessState.ExitCode(); code != exitInterrupted || got.Passed != seeds {
		t.Errorf("exit code %d; %d of %d seeds are in the file: %v", code, got.Passed, seeds, err)
	}
}
