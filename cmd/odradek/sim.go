package main

import (
	"errors"
	"fmt"
	"os"
	"time"

	"odradek/faults"
	"odradek/node/mutant"
	"odradek/sim"
	"odradek/sim/campaign"
	"odradek/sim/diagram"
	"odradek/sim/invariant"
	"odradek/sim/production"
	"odradek/sim/search"
)

// simCmd runs seeds in the simulator.
type simCmd struct {
	Seed     *uint64       `help:"Run only this seed and print its trace hash." xor:"which"`
	Seeds    string        `help:"Run the seeds A to B-1. Default: 0..100." placeholder:"A..B" xor:"which"`
	For      time.Duration `help:"Run seeds for at most this long. Without --seeds, or with A..A, there is no last seed."`
	Plan     *string       `help:"Fault plan, or a file with one, instead of the plan drawn from the seed." placeholder:"FAULTS"`
	Params   string        `name:"knobs" help:"Parameters of the run as JSON, or a file with them, instead of those drawn from the seed." placeholder:"JSON"`
	Shrink   bool          `help:"Minimize a failing run: search for a smaller one that fails in the same way."`
	Runs     int           `help:"Maximum number of runs for --shrink." default:"1000"`
	Logs     bool          `help:"Print the log lines of the nodes."`
	Trace    bool          `help:"Print every event and effect."`
	Hashes   bool          `help:"Print each seed's trace hash, and the hash of the messages between the machines of its nodes."`
	Report   string        `help:"Write an HTML report with the timeline of a failing seed to this file." placeholder:"FILE"`
	History  string        `help:"Write the client operations of --seed to this file, one per line, for odradek check." placeholder:"FILE"`
	Blind    bool          `help:"Check only what clients observe; disable the invariants on the nodes' state."`
	Campaign string        `help:"Draw parameters and faults for a campaign: ${enum}. Empty: the default mix." enum:",crashes,lose-disks,lose-all-but-one,lose-voter,truncate-tail,bit-rot,damage-files,exceed-two-disks,exceed-outside-isr" default:""`
	Always   alwaysFlags   `embed:""`
	Guided   bool          `help:"Add faults to runs at the moment when they reach a rare situation, instead of drawing every run from its seed."`
	Jobs     uint64        `help:"Number of seeds to run in parallel; 0: one per core." placeholder:"N"`
	Step     uint64        `hidden:"" help:"Run the first of --seeds and every N-th after it, and write the verdicts as lines of JSON."`
	Speed    string        `help:"Measure the simulator's speed on one core with a cluster of three nodes under a load: light, heavy or all." enum:",light,heavy,all" default:"" placeholder:"LOAD"`
	Profile  string        `help:"Write a CPU profile to this file." placeholder:"FILE"`
	Mutant   string        `help:"Enable a mutant, a historical bug (needs a build with -tags mutants)."`
}

// exitError ends the command with the given exit code.
type exitError struct {
	code int
	text string
}

func (e exitError) Error() string { return e.text }

// ExitCode returns the exit code of the process; kong calls it.
func (e exitError) ExitCode() int { return e.code }

// Run runs one seed, a range of seeds, or a speed measurement, as the flags say.
func (c *simCmd) Run() error {
	relaxGC()
	if c.Mutant != "" {
		if err := mutant.Enable(c.Mutant); err != nil {
			return err
		}
	}
	o, err := c.options()
	if err != nil {
		return err
	}
	stop, err := startCPUProfile(c.Profile)
	if err != nil {
		return err
	}
	return errors.Join(c.run(o), stop())
}

func (c *simCmd) run(o sim.RunOptions) error {
	if c.Speed != "" {
		return c.measureSpeed(o)
	}
	if c.Step > 0 {
		return c.runWorker(o, os.Stdout)
	}
	if campaign.Campaign(c.Campaign).ExceedsGuarantees() && c.Seed == nil {
		return c.expectLoss(o)
	}
	if c.Seed != nil {
		v := sim.Run(*c.Seed, o)
		printVerdict(v)
		if err := c.writeHistory(v); err != nil {
			return err
		}
		if isFailure(v) {
			return c.reportFailure(v, o)
		}
		return nil
	}
	return c.runSeeds(o)
}

func (c *simCmd) options() (sim.RunOptions, error) {
	o := sim.RunOptions{New: production.New, Campaign: campaign.Campaign(c.Campaign), NewInspector: invariant.ForCampaign(campaign.Campaign(c.Campaign))}
	o.Forced = c.Always.forced()
	if c.Always.Groups && c.Campaign != "" {
		return o, errors.New("--groups cannot be combined with --campaign")
	}
	if c.Always.Small && o.Campaign != campaign.Crashes && o.Campaign != campaign.LoseDisks {
		return o, errors.New("--small needs --campaign crashes or lose-disks")
	}
	if c.Blind {
		o.NewInspector = nil
	}
	if c.Logs {
		o.LogTo = os.Stdout
	}
	if c.Trace {
		o.TraceTo = os.Stdout
	}
	if c.Params != "" {
		k, err := campaign.ParseParams(textOrFile(c.Params))
		if err != nil {
			return o, fmt.Errorf("knobs: %w", err)
		}
		o.Params = &k
	}
	if c.Plan != nil {
		p, err := faults.Parse(textOrFile(*c.Plan))
		if err != nil {
			return o, fmt.Errorf("plan: %w", err)
		}
		o.Plan = append(faults.Plan{}, p...)
	}
	return o, nil
}

// textOrFile returns the content of the file named by argument, or the argument itself if there
// is no such file.
func textOrFile(argument string) string {
	text, err := os.ReadFile(argument)
	if err != nil {
		return argument
	}
	return string(text)
}

func printVerdict(v sim.Verdict) {
	fmt.Printf("seed %d: %v, trace hash %016x, %v of virtual time, %d steps\n", v.Seed, v.Outcome, v.Hash, v.VirtualTime, v.Steps)
	if v.StorageLosses > 0 {
		fmt.Println(lossSummary(v))
	}
	if v.Outcome == sim.Passed {
		fmt.Println(v.Result)
	} else {
		fmt.Printf("%s\nparams %v\n%v", v.Reason, v.Params, v.Plan)
	}
}

// reportFailure minimizes the run if asked, and returns an error with the command that repeats
// it.
func (c *simCmd) reportFailure(v sim.Verdict, o sim.RunOptions) error {
	if c.Shrink {
		v = c.shrink(v, o)
		printVerdict(v)
	}
	command := fmt.Sprintf("odradek sim --seed %d%s", v.Seed, c.replayFlags(v))
	if c.Report != "" {
		if err := writeReport(c.Report, v, o, command); err != nil {
			return err
		}
	}
	return exitError{int(v.Outcome), fmt.Sprintf("seed %d: %v; repeat it with: %s", v.Seed, v.Outcome, command)}
}

// shrink minimizes a failing run and prints its progress.
func (c *simCmd) shrink(v sim.Verdict, o sim.RunOptions) sim.Verdict {
	return search.Shrink(v, o, search.ShrinkOptions{MaxRuns: c.Runs, Progress: func(runs int, minimum sim.Verdict) {
		k := minimum.Params
		fmt.Fprintf(os.Stderr, "run %d: %d faults, %d nodes, %d producers, %d consumers, %v\n",
			runs, len(minimum.Plan), k.Cluster.Nodes(), len(k.Workload.Log.Producers), len(k.Workload.Log.Consumers), k.Workload.Length)
	}})
}

// writeHistory writes the client operations of a run to the file given by --history.
func (c *simCmd) writeHistory(v sim.Verdict) error {
	if c.History == "" {
		return nil
	}
	f, err := os.Create(c.History)
	if err != nil {
		return fmt.Errorf("history: %w", err)
	}
	return errors.Join(v.History.WriteLines(f), f.Close())
}

// writeReport writes the HTML report of a run. It repeats the run to record its timeline.
func writeReport(name string, v sim.Verdict, o sim.RunOptions, command string) error {
	f, err := os.Create(name)
	if err != nil {
		return fmt.Errorf("report: %w", err)
	}
	var rec diagram.Recorder
	o.NewInspector, o.Params, o.Plan = rec.WrapInspector(o.NewInspector), &v.Params, append(faults.Plan{}, v.Plan...)
	again := sim.Run(v.Seed, o)
	if again.Hash != v.Hash {
		return fmt.Errorf("report: the repeated run of seed %d has another trace hash: %016x", v.Seed, again.Hash)
	}
	if err := errors.Join(again.Result.WriteRunReport(f, rec.Case(again, command)), f.Close()); err != nil {
		return fmt.Errorf("report %s: %w", name, err)
	}
	return nil
}
