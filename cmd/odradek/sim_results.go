package main

import (
	"encoding/json"
	"fmt"
	"io"
	"time"
)

// results are what --json and --junit write. docs/testing.md describes the fields.
type results struct {
	Version    string      `json:"version"`
	Campaign   string      `json:"campaign"`
	FirstSeed  uint64      `json:"first_seed"`
	Passed     int         `json:"passed"`
	Failed     int         `json:"failed"`
	CPUSeconds float64     `json:"cpu_seconds"`
	Runs       []runResult `json:"runs"`

	started time.Time
}

// runResult is the result of one seed.
type runResult struct {
	Seed       uint64   `json:"seed"`
	Outcome    string   `json:"outcome"`
	TraceHash  string   `json:"trace_hash,omitempty"`
	CPUSeconds float64  `json:"cpu_seconds"`
	OverBudget string   `json:"over_budget,omitempty"`
	Failure    *failure `json:"failure,omitempty"`

	Torture *tortureDetails `json:"torture,omitempty"`
}

// failure is why a seed failed.
type failure struct {
	Names   []string `json:"names"`
	Reason  string   `json:"reason"`
	Command string   `json:"command"`
}

func newResults(spec runSpec, seeds seedRange) results {
	return results{
		Version: versionLine(), Campaign: spec.Campaign.String(), FirstSeed: seeds.first, started: time.Now(),
	}
}

func (r *results) add(v timedVerdict, spec runSpec) {
	run := runResult{
		Seed: v.Seed, Outcome: v.Outcome.String(), TraceHash: fmt.Sprintf("%016x", v.Hash),
		CPUSeconds: v.CPUTime.Seconds(), OverBudget: v.OverBudget,
	}
	if isFailure(v.Verdict) {
		run.Failure = &failure{v.FailureNames(), v.Reason, spec.command(v.Seed)}
		r.Failed++
	} else {
		r.Passed++
	}
	r.CPUSeconds += run.CPUSeconds
	r.Runs = append(r.Runs, run)
}

func (r *results) writeJSON(out io.Writer) error {
	encoder := json.NewEncoder(out)
	encoder.SetIndent("", "  ")
	return encoder.Encode(r)
}

// writeJUnit writes a test case for each seed.
func (r *results) writeJUnit(out io.Writer) error {
	suite := newJUnitSuite("sim."+r.Campaign, r.started, r.CPUSeconds)
	for _, run := range r.Runs {
		suite.add(fmt.Sprintf("seed %d", run.Seed), run.CPUSeconds, run)
	}
	return suite.write(out)
}
