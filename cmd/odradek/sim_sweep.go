package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"maps"
	"os"
	"os/signal"
	"runtime"
	"slices"
	"syscall"
	"time"

	"odradek/sim"
	"odradek/sim/campaign"
	"odradek/sim/search"
)

// sweep runs the seeds of a sim command, and collects their results.
type sweep struct {
	flags    *simCmd
	spec     runSpec
	progress *progress
	results  results
	coverage map[string]int
	pairs    campaign.Pairs
	storage  lossTally
	outcome  sim.Outcome // of the first failure
	last     sim.Verdict
	lastSpec runSpec
}

// exitInterrupted is the exit code after Ctrl-C, as in a shell.
const exitInterrupted = 130

// runSeeds runs the seeds in order. After a signal it finishes the current seed, and writes the results so far.
func (c *simCmd) runSeeds(spec runSpec) error {
	seeds, err := c.seeds()
	if err != nil {
		return err
	}
	if err := checkWritable(c.Report, c.JUnit, c.JSON, c.History); err != nil {
		return err
	}
	if spec.Campaign.ExceedsGuarantees() && c.Seed == nil {
		return expectLoss(spec, seeds, c.parallelism())
	}
	ctx := context.Background()
	if c.Seed == nil {
		var stop func()
		ctx, stop = signal.NotifyContext(ctx, os.Interrupt, syscall.SIGTERM)
		defer stop()
		// A later signal ends the process at once. One that follows immediately is a copy, as timeout(1) sends it.
		context.AfterFunc(ctx, func() { time.AfterFunc(time.Second, stop) })
	}
	s := &sweep{flags: c, spec: spec, coverage: map[string]int{}, pairs: campaign.Pairs{}}
	s.results = newResults(spec, seeds)
	s.progress = newProgress("seeds", seeds.count(), c.Seed == nil && !c.Logs && !c.Trace && !c.Hashes)
	err = s.run(ctx, seeds)
	s.progress.clear()
	s.printSummary()
	err = errors.Join(err, s.writeLastReport())
	err = errors.Join(err, writeFile(c.JUnit, s.results.writeJUnit), writeFile(c.JSON, s.results.writeJSON))
	switch {
	case err != nil:
		return err
	case s.outcome != sim.Passed:
		return exitError{code: int(s.outcome)}
	case ctx.Err() != nil:
		return exitError{exitInterrupted, "interrupted"}
	case c.Seed != nil:
		return nil
	}
	return s.storage.check(spec.Campaign)
}

// parallelism returns how many seeds run at the same time: one if their output would be
// interleaved.
func (c *simCmd) parallelism() uint64 {
	if c.Logs || c.Trace || c.Profile != "" {
		return 1
	}
	return cmp.Or(c.Jobs, uint64(runtime.GOMAXPROCS(0)))
}

// run runs seeds until there is none left, or a reason to stop. A failed seed is no error.
func (s *sweep) run(ctx context.Context, seeds seedRange) (err error) {
	c := s.flags
	if c.Params != "" {
		defer func() { // a client cannot draw from an empty range, for example. A panic of a node is a verdict.
			if p := recover(); p != nil {
				err = fmt.Errorf("--params: the clients cannot run with them (%v); see those of --inputs", p)
			}
		}()
	}
	runs := runInOrder(s.spec, seeds, c.parallelism())
	if c.Guided {
		runs = runGuided(s.spec, seeds)
	}
	for v := range runs {
		if err := s.add(v); err != nil {
			return err
		}
		hasFailed := s.outcome != sim.Passed
		isLate := c.For > 0 && time.Since(s.results.started) > c.For
		if (hasFailed && !c.KeepGoing) || isLate || ctx.Err() != nil {
			break
		}
		s.progress.set(uint64(len(s.results.Runs)))
	}
	return nil
}

// add counts a run, and prints and writes what the flags ask for.
func (s *sweep) add(v timedVerdict) error {
	c, spec := s.flags, s.spec
	if c.Guided {
		spec = spec.with(v.Verdict)
	}
	s.last, s.lastSpec = v.Verdict, spec
	s.storage.add(v.Verdict)
	s.results.add(v, spec)
	s.pairs.Add(v.Params, v.FaultNames)
	for situation, n := range v.Coverage {
		s.coverage[situation] += n
	}
	if c.Hashes {
		fmt.Printf("%d %016x %016x\n", v.Seed, v.Hash, v.MessageHash)
	}
	if c.Seed == nil && !isFailure(v.Verdict) {
		return nil
	}
	s.progress.clear()
	wantsReport := s.outcome == sim.Passed
	if wantsReport && isFailure(v.Verdict) {
		s.outcome = v.Outcome
	}
	return c.show(v.Verdict, spec, wantsReport)
}

// writeLastReport writes the report page of the last seed, if a range of seeds had no failure to report.
func (s *sweep) writeLastReport() error {
	if s.flags.Seed != nil || s.outcome != sim.Passed || len(s.results.Runs) == 0 {
		return nil
	}
	return writeRun(s.last, s.lastSpec, "", s.flags.Report)
}

func (s *sweep) printSummary() {
	r, took := s.results, time.Since(s.results.started).Round(100*time.Millisecond)
	switch {
	case s.flags.Seed != nil:
	case r.Failed == 0:
		fmt.Fprintf(os.Stderr, "%d seeds passed in %v\n", r.Passed, took)
	case !s.flags.KeepGoing:
		fmt.Fprintf(os.Stderr, "stopped at the first failure, after %s and %v\n", plural(len(r.Runs), "seed"), took)
	default:
		fmt.Fprintf(os.Stderr, "%d of %d seeds failed, in %v\n", r.Failed, len(r.Runs), took)
	}
	if s.flags.Coverage {
		for _, situation := range slices.Sorted(maps.Keys(s.coverage)) {
			fmt.Printf("%8d  %s\n", s.coverage[situation], situation)
		}
	}
	if s.flags.Coverage || len(r.Runs) >= minRunsForPairs {
		fmt.Fprint(os.Stderr, s.pairs.Table(s.spec.Campaign.Possibilities(s.spec.Forced, sampleForPairs)))
	}
}

const (
	minRunsForPairs = 100  // a shorter sweep prints the pairs of features and faults only with --coverage
	sampleForPairs  = 1000 // seeds that are drawn to find the impossible pairs
)

// runGuided yields the verdicts of a guided search that has as many runs as there are seeds. It uses one core.
func runGuided(spec runSpec, seeds seedRange) iter.Seq[timedVerdict] {
	return func(yield func(timedVerdict) bool) {
		guided := search.NewGuided(seeds.first, spec.options())
		for range seeds.count() {
			if !yield(timed(guided.Run)) {
				return
			}
		}
	}
}
