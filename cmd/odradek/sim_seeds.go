package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"runtime"
	"syscall"
	"time"

	"odradek/sim"
	"odradek/sim/sweep"
)

// exitInterrupted is the exit code after Ctrl-C, as in a shell.
const exitInterrupted = 130

// runSeeds runs the seeds in order. After a signal it finishes the current seed, and writes the results so far.
func (c *simCmd) runSeeds(spec sweep.Spec) error {
	seeds, err := c.seeds()
	if err != nil {
		return err
	}
	if err := checkWritable(c.Report, c.JUnit, c.JSON, c.History); err != nil {
		return err
	}
	if spec.Campaign.ExceedsGuarantees() && c.Seed == nil {
		return asViolation(sweep.ExpectLoss(spec, seeds, c.parallelism()))
	}
	ctx := context.Background()
	if c.Seed == nil {
		var stop func()
		ctx, stop = signal.NotifyContext(ctx, os.Interrupt, syscall.SIGTERM)
		defer stop()
		// A later signal ends the process at once. One that follows immediately is a copy, as timeout(1) sends it.
		context.AfterFunc(ctx, func() { time.AfterFunc(time.Second, stop) })
	}
	s := sweep.New(sweep.Options{
		Spec: spec, Seeds: seeds, Jobs: c.parallelism(), For: c.For, KeepGoing: c.KeepGoing,
	}, versionLine())
	out := &sweepOutput{flags: c, sweep: s}
	out.progress = newProgress("seeds", seeds.Count(), c.Seed == nil && !c.Logs && !c.Trace && !c.Hashes)
	err = out.run(ctx)
	err = errors.Join(err, out.finish())
	switch {
	case err != nil:
		return err
	case s.Outcome != sim.Passed:
		return exitError{code: int(s.Outcome)}
	case ctx.Err() != nil:
		return exitError{exitInterrupted, "interrupted"}
	case c.Seed != nil:
		return nil
	}
	return asViolation(s.CheckLosses())
}

// asViolation gives an error the exit code of a run that is wrong.
func asViolation(err error) error {
	if err == nil {
		return nil
	}
	return exitError{int(sim.Violation), err.Error()}
}

// parallelism returns how many seeds run at the same time: one if their output would be
// interleaved.
func (c *simCmd) parallelism() uint64 {
	if c.Logs || c.Trace || c.Profile != "" {
		return 1
	}
	return cmp.Or(c.Jobs, uint64(runtime.GOMAXPROCS(0)))
}

// sweepOutput prints and writes what the flags request about the runs of a sweep.
type sweepOutput struct {
	flags    *simCmd
	sweep    *sweep.Sweep
	progress *progress
	last     sim.Verdict
	lastSpec sweep.Spec
}

// run runs the sweep. A failed seed is no error.
func (o *sweepOutput) run(ctx context.Context) (err error) {
	if o.flags.Params != "" {
		defer func() { // a client cannot draw from an empty range, for example. A panic of a node is a verdict.
			if p := recover(); p != nil {
				err = fmt.Errorf("--params: the clients cannot run with them (%v); see those of --inputs", p)
			}
		}()
	}
	return o.sweep.Run(ctx, o.observe)
}

// observe shows a run if it failed, or if it is the only one.
func (o *sweepOutput) observe(v sim.Verdict, spec sweep.Spec) error {
	c, results := o.flags, o.sweep.Results
	o.last, o.lastSpec = v, spec
	if c.Hashes {
		fmt.Printf("%d %016x %016x\n", v.Seed, v.Hash, v.MessageHash)
	}
	if c.Seed == nil && !v.IsFailure() {
		o.progress.set(uint64(len(results.Runs)))
		return nil
	}
	o.progress.clear()
	return c.show(v, spec, results.Failed <= 1)
}

// finish prints the summary and writes the files. A range of seeds without a failure gets the report page of its last
// seed.
func (o *sweepOutput) finish() (err error) {
	c, s := o.flags, o.sweep
	o.progress.clear()
	if c.Seed == nil {
		s.PrintSummary()
	}
	s.PrintCoverage(c.Coverage)
	if c.Seed == nil && s.Outcome == sim.Passed && len(s.Results.Runs) > 0 {
		err = writeRun(o.last, o.lastSpec, "", c.Report)
	}
	return errors.Join(err, writeFile(c.JUnit, s.WriteJUnit), writeFile(c.JSON, s.Results.WriteJSON))
}
