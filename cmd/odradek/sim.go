package main

import (
	"errors"
	"os"
	"time"

	"github.com/alecthomas/kong"

	"odradek/sim/campaign"
	"odradek/sim/sweep"
)

// simCmd runs seeds in the simulator. sim_flags.go says which flags go together.
type simCmd struct {
	Seed  *uint64       `group:"seeds" help:"Run only this seed, and describe the run." placeholder:"N"`
	Seeds string        `group:"seeds" help:"Run the seeds A to B-1. Default: 0..100." placeholder:"A..B"`
	For   time.Duration `group:"seeds" help:"Stop after this time. Without --seeds, or with A..A, there is no last seed." placeholder:"TIME"`
	Shard string        `group:"seeds" help:"Divide the seeds into N parts, and run part I. The first part is 0." placeholder:"I/N"`
	Jobs  uint64        `group:"seeds" help:"Run this many seeds in parallel. Default: one per core." placeholder:"N"`

	Campaign     string       `group:"run" help:"Draw clusters and faults for one of the campaigns above." placeholder:"NAME"`
	Workloads    kong.Plugins `embed:""` // a flag for each of workload.Options
	Journal      bool         `group:"run" help:"In every run: journals on the nodes."`
	Small        bool         `group:"run" help:"Use small clusters and few records: ten times as many seeds in the same time."`
	Params       string       `group:"run" help:"Use these parameters, or those in this file, instead of drawing them." placeholder:"JSON"`
	Plan         *string      `group:"run" help:"Use these faults, or those in this file, instead of drawing them." placeholder:"FAULTS"`
	NoInvariants bool         `group:"run" help:"Check only what clients observe, not the state inside the nodes."`

	Shrink     bool `group:"failure" help:"Search for the smallest run that fails in the same way."`
	ShrinkRuns int  `group:"failure" help:"Make at most this many runs for --shrink." default:"1000"`
	KeepGoing  bool `group:"failure" help:"Continue with the next seed instead of stopping."`

	Report   string `group:"output" help:"Write an HTML page about the first failure, or the last seed." placeholder:"FILE"`
	JUnit    string `group:"output" name:"junit" help:"Write the result of each seed as JUnit XML." placeholder:"FILE"`
	JSON     string `group:"output" help:"Write the result of each seed as JSON." placeholder:"FILE"`
	History  string `group:"output" help:"Write the client operations of --seed, for odradek check." placeholder:"FILE"`
	Inputs   bool   `group:"output" help:"Print the parameters and all faults of --seed, for --params and --plan."`
	Logs     bool   `group:"output" help:"Print the log lines of the nodes."`
	Trace    bool   `group:"output" help:"Print every event and effect."`
	Hashes   bool   `group:"output" help:"Print each seed's hashes: of its trace, and of the messages within its nodes."`
	Coverage bool   `group:"output" help:"Print how often the runs reached each rare situation, and each pair of a feature and a fault."`

	Speed   string `group:"speed" help:"Measure the speed on one core under a load: light, heavy or all." enum:",light,heavy,all" default:"" placeholder:"LOAD"`
	Profile string `group:"speed" help:"Write a CPU profile." placeholder:"FILE"`

	Worker string `hidden:"" help:"Run the seeds that a sweep gives to one of its processes, and write the results as lines of JSON."`
}

// Help returns the text of --help above the flags.
func (*simCmd) Help() string {
	return `A seed determines a cluster, its clients and its faults. The same binary and seed always give the same run.

Examples:

  odradek sim --seed 71                               one run
  odradek sim --for 1m                                as many runs as fit in a minute
  odradek sim --seeds 0..500 --campaign lose-disks    one kind of fault
  odradek sim --seed 71 --shrink --report page.html   look into a failure
  odradek sim --seed 0 --plan 'at 1s node 0 power-cut 200ms'
  odradek sim --seeds 0..1000 --shard 3/20 --keep-going --junit seeds.xml

Campaigns (T1 to T3 are the guarantees in docs/internals/design.md):

` + campaign.Describe() + `

Exit codes:

  0  all runs passed
  1  clients saw something wrong, or an invariant was violated
  2  the command could not run
  3  a node panicked
  4  the cluster did not recover after the faults`
}

// exitSimUnusable is the exit code if the flags are wrong or a file cannot be written. The others are those of
// sim.Outcome.
const exitSimUnusable = 2

// Run runs one seed, a range of seeds, or a speed measurement, as the flags say.
func (c *simCmd) Run(parsed *kong.Context) error {
	err := c.run(flagsOf(parsed))
	if _, hasCode := errors.AsType[exitError](err); err != nil && !hasCode {
		return exitError{exitSimUnusable, err.Error()}
	}
	return err
}

func (c *simCmd) run(flags flagSet) error {
	relaxGC()
	if c.Worker != "" {
		return sweep.RunWorker(c.Worker, os.Stdout)
	}
	spec, err := c.spec(flags)
	if err != nil {
		return err
	}
	stop, err := startCPUProfile(c.Profile, announceFile)
	if err != nil {
		return err
	}
	if c.Speed != "" {
		err = c.measureSpeed(spec.Options())
	} else {
		err = c.runSeeds(spec)
	}
	if stopErr := stop(); stopErr != nil {
		return stopErr
	}
	return err
}
