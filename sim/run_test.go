package sim_test

import (
	"flag"
	"os"
	"strings"
	"testing"
	"time"

	"odradek/faults"
	"odradek/sim"
	"odradek/sim/invariant"
	"odradek/sim/production"
	"odradek/sim/world"
)

var (
	firstSeed = flag.Uint64("seed", 0, "first seed of TestSeeds")
	seeds     = flag.Int("seeds", 20, "how many seeds TestSeeds runs")
	verbose   = flag.Bool("logs", false, "show the nodes' log lines")
)

// shortened returns how many of n seeds a test runs: a quarter of them with -short.
func shortened(n int) int {
	if testing.Short() {
		return (n + 3) / 4
	}
	return n
}

// newVerifyingChecker returns a Checker that also checks that shards report every change of a replica.
func newVerifyingChecker(w *world.World) world.Inspector {
	x := invariant.New(false)(w).(*invariant.Checker)
	x.VerifiesChanges = true
	return x
}

func TestSeedsUnderFaultsShowNothingWrong(t *testing.T) {
	for i := range shortened(*seeds) {
		o := sim.RunOptions{New: production.New, NewInspector: newVerifyingChecker}
		if *verbose {
			o.LogTo = os.Stderr
		}
		v := sim.Run(*firstSeed+uint64(i), o)
		if v.Outcome != sim.Passed {
			t.Errorf("seed %d: %v: %s\nparams %v\n%v", v.Seed, v.Outcome, v.Reason, v.Params, v.Plan)
		} else {
			t.Logf("seed %d %016x %v %d steps: %v", v.Seed, v.Hash, v.VirtualTime, v.Steps, v.Result)
		}
	}
}

func TestAPanicOfACheckIsAFailureOfItsSeed(t *testing.T) {
	o := sim.RunOptions{New: production.New, Plan: faults.Plan{}, NewInspector: func(w *world.World) world.Inspector {
		w.After(time.Second, func() { panic("a bug in a check") })
		return nil
	}}
	if v := sim.Run(1, o); !v.IsFailure() || !strings.Contains(v.Reason, "a bug in a check") {
		t.Errorf("the run ends with %v: %s", v.Outcome, v.Reason)
	}
}
