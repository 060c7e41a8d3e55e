package sweep

import (
	"encoding/json"
	"fmt"
	"io"
)

// Results are what --json and --junit write. docs/internals/testing.md describes the fields.
type Results struct {
	Version    string          `json:"version"`
	Campaign   string          `json:"campaign"`
	FirstSeed  uint64          `json:"first_seed"`
	Passed     int             `json:"passed"`
	Failed     int             `json:"failed"`
	CPUSeconds float64         `json:"cpu_seconds"`
	Exemptions exemptionCounts `json:"exemptions,omitempty"`
	Probes     ProbeCounts     `json:"probes,omitempty"`
	Runs       []Result        `json:"runs"`
}

// Result is the result of one seed.
type Result struct {
	Seed       uint64   `json:"seed"`
	Outcome    string   `json:"outcome"`
	TraceHash  string   `json:"trace_hash,omitempty"`
	CPUSeconds float64  `json:"cpu_seconds"`
	OverBudget string   `json:"over_budget,omitempty"`
	Failure    *Failure `json:"failure,omitempty"`

	Torture any `json:"torture,omitempty"` // details that only the torture command writes
}

// Failure is why a seed failed.
type Failure struct {
	Names   []string `json:"names"`
	Reason  string   `json:"reason"`
	Command string   `json:"command"`
}

func (r *Results) add(v timedVerdict, spec Spec) {
	run := Result{
		Seed: v.Seed, Outcome: v.Outcome.String(), TraceHash: fmt.Sprintf("%016x", v.Hash),
		CPUSeconds: v.CPUTime.Seconds(), OverBudget: v.OverBudget,
	}
	if v.IsFailure() {
		run.Failure = &Failure{v.FailureNames(), v.Reason, spec.Command(v.Seed)}
		r.Failed++
	} else {
		r.Passed++
	}
	r.Exemptions.add(v.Exemptions)
	for name := range v.Probes {
		r.Probes[name]++
	}
	r.CPUSeconds += run.CPUSeconds
	r.Runs = append(r.Runs, run)
}

// WriteJSON writes the results as one JSON object.
func (r *Results) WriteJSON(out io.Writer) error {
	encoder := json.NewEncoder(out)
	encoder.SetIndent("", "  ")
	return encoder.Encode(r)
}
