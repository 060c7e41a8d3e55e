package sweep

import (
	"context"
	"fmt"
	"io"
	"os"
	"time"

	"odradek/sim"
)

// Options say which seeds a sweep runs, and when it stops.
type Options struct {
	Spec      Spec
	Seeds     Range
	Jobs      uint64        // seeds that run at the same time
	For       time.Duration // no seed is awaited after this time; 0: no limit
	KeepGoing bool          // a failure does not end the sweep
}

// Sweep runs a range of seeds, and counts what happened in them.
type Sweep struct {
	Results Results
	Outcome sim.Outcome // of the first failure

	options  Options
	started  time.Time
	coverage coverage
	losses   lossTally
}

// New returns a sweep that has run no seed yet. version names the binary in the results.
func New(o Options, version string) *Sweep {
	return &Sweep{
		Results: Results{
			Version: version, Campaign: o.Spec.Campaign.String(), FirstSeed: o.Seeds.First,
			Exemptions: exemptionCounts{}, Probes: NewProbeCounts(),
		},
		options: o, started: time.Now(), coverage: newCoverage(),
	}
}

// Run runs seeds in order until there is none left, or a reason to stop. It counts each run, and then calls observe
// with it and with the spec that repeats it. A failed seed is no error; only observe returns errors.
func (s *Sweep) Run(ctx context.Context, observe func(sim.Verdict, Spec) error) error {
	o := s.options
	for v := range runInOrder(o.Spec, o.Seeds, o.Jobs) {
		s.add(v, o.Spec)
		if err := observe(v.Verdict, o.Spec); err != nil {
			return err
		}
		hasFailed := s.Outcome != sim.Passed
		isLate := o.For > 0 && time.Since(s.started) > o.For
		if (hasFailed && !o.KeepGoing) || isLate || ctx.Err() != nil {
			break
		}
	}
	return nil
}

func (s *Sweep) add(v timedVerdict, spec Spec) {
	s.Results.add(v, spec)
	s.losses.add(v.Verdict)
	s.coverage.add(v.Verdict)
	if s.Outcome == sim.Passed && v.IsFailure() {
		s.Outcome = v.Outcome
	}
}

// PrintSummary prints how many seeds passed, on standard error.
func (s *Sweep) PrintSummary() {
	r, took := s.Results, time.Since(s.started).Round(100*time.Millisecond)
	switch {
	case r.Failed == 0:
		fmt.Fprintf(os.Stderr, "%d seeds passed in %v\n", r.Passed, took)
	case s.options.KeepGoing:
		fmt.Fprintf(os.Stderr, "%d of %d seeds failed, in %v\n", r.Failed, len(r.Runs), took)
	case len(r.Runs) == 1:
		fmt.Fprintf(os.Stderr, "stopped at the first failure, after 1 seed and %v\n", took)
	default:
		fmt.Fprintf(os.Stderr, "stopped at the first failure, after %d seeds and %v\n", len(r.Runs), took)
	}
}

// WriteJUnit writes a test case for each seed.
func (s *Sweep) WriteJUnit(out io.Writer) error {
	suite := NewJUnitSuite("sim."+s.Results.Campaign, s.started, s.Results.CPUSeconds)
	for _, run := range s.Results.Runs {
		suite.Add(fmt.Sprintf("seed %d", run.Seed), run.CPUSeconds, run)
	}
	return suite.Write(out)
}
