package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"runtime/debug"
	"slices"
	"strconv"

	"odradek/mutants/switches"
	"odradek/sim"
	"odradek/sim/campaign"
	"odradek/sim/invariant"
	"odradek/sim/production"
	"odradek/sim/workload"
)

// failure describes a run that has failed.
type failure struct {
	Seed, Finding string
}

// options holds the flags.
type options struct {
	run     sim.RunOptions
	first   []uint64 // seeds that are run before the others
	seeds   uint64
	reports bool
	rule    string // other failures are ignored; "": none is
}

func main() {
	debug.SetGCPercent(1000)
	debug.SetMemoryLimit(512 << 20)
	o := parseFlags()
	if o.reports {
		for _, seed := range o.first {
			printJSON(reportOf(sim.Run(seed, o.run)))
		}
	} else if f := o.findFailure(); f != nil {
		printJSON(f)
	}
}

func printJSON(value any) {
	if err := json.NewEncoder(os.Stdout).Encode(value); err != nil {
		fmt.Fprintln(os.Stderr, "seeds:", err)
		os.Exit(1)
	}
}

func parseFlags() *options {
	o := &options{run: sim.RunOptions{New: production.New}}
	flag.Uint64Var(&o.seeds, "seeds", 0, "run the seeds below this one")
	flag.StringVar(&o.rule, "rule", "", "ignore failures that do not have this name")
	flag.Func("seed", "run this seed first, unless it is empty", func(text string) error {
		if text == "" {
			return nil
		}
		seed, err := strconv.ParseUint(text, 10, 64)
		o.first = append(o.first, seed)
		return err
	})

	flag.BoolVar(&o.reports, "report", false, "describe the run of -seed, also if it passes")
	flag.Func("on", "turn on the mutant with this number", func(text string) error {
		number, err := strconv.ParseUint(text, 10, 64)
		switches.IsOn[number%switches.Limit] = true
		return err
	})

	const asSim = "as for odradek sim"
	flag.BoolVar(&o.run.Forced.Small, "small", false, asSim)
	flag.BoolVar(&o.run.Forced.Journal, "journal", false, asSim)
	for _, w := range workload.Options() {
		flag.BoolFunc(w.Name, asSim, func(string) error {
			o.run.Forced.Workloads = append(o.run.Forced.Workloads, w.Name)
			return nil
		})
	}
	flag.Func("campaign", asSim, func(name string) (err error) {
		o.run.Campaign, err = campaign.Parse(name)
		return err
	})
	flag.Parse()
	o.run.NewInspector = invariant.ForCampaign(o.run.Campaign)
	return o
}

// findFailure returns the first run that fails, or nil.
func (o *options) findFailure() *failure {
	seeds := o.first
	for seed := range o.seeds {
		seeds = append(seeds, seed)
	}
	for _, seed := range seeds {
		if v := sim.Run(seed, o.run); o.isWanted(v) {
			return &failure{strconv.FormatUint(seed, 10), v.Finding()}
		}
	}
	return nil
}

// isWanted reports whether a run has failed in the way that is searched for.
func (o *options) isWanted(v sim.Verdict) bool {
	return v.Outcome != sim.Passed && (o.rule == "" || slices.Contains(v.FailureNames(), o.rule))
}
