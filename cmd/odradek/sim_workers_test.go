package main

import (
	"strings"
	"testing"

	"odradek/sim"
)

// The output, also that of failing seeds, does not depend on how many run in parallel.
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

// A seed that failed in a worker and passes in this process is a failure. A worker that exited
// says nothing about its seed.
func TestAnAlarmIsNotForgottenBecauseTheNextRunIsFine(t *testing.T) {
	o, err := new(simCmd).options()
	if err != nil {
		t.Fatal(err)
	}
	if v := confirmVerdict(3, o, nil); v.Outcome != sim.Passed {
		t.Fatalf("seed 3 alone: %v: %s", v.Outcome, v.Reason)
	}
	v := confirmVerdict(3, o, &sim.Verdict{Seed: 3, Hash: 0xabc, Outcome: sim.Stuck, Reason: "a producer waits"})
	if v.Outcome != sim.Stuck || !strings.Contains(v.Reason, "0000000000000abc: a producer waits") {
		t.Errorf("told of an alarm, it says %v: %s", v.Outcome, v.Reason)
	}
}
