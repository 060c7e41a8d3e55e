package main

import (
	"encoding/json"
	"encoding/xml"
	"fmt"
	"io"
	"strings"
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

// The elements of JUnit's XML format, as Jenkins, GitLab and the actions of GitHub read it.
type (
	junitSuites struct {
		XMLName xml.Name   `xml:"testsuites"`
		Suite   junitSuite `xml:"testsuite"`
	}
	junitSuite struct {
		Name      string      `xml:"name,attr"`
		Tests     int         `xml:"tests,attr"`
		Failures  int         `xml:"failures,attr"`
		Errors    int         `xml:"errors,attr"`
		Skipped   int         `xml:"skipped,attr"`
		Time      string      `xml:"time,attr"`
		Timestamp string      `xml:"timestamp,attr"`
		Cases     []junitCase `xml:"testcase"`
	}
	junitCase struct {
		Name    string        `xml:"name,attr"`
		Class   string        `xml:"classname,attr"`
		Time    string        `xml:"time,attr"`
		Failure *junitMessage `xml:"failure"`
		Skipped *junitMessage `xml:"skipped"`
	}
	junitMessage struct {
		Message string `xml:"message,attr"`
		Type    string `xml:"type,attr,omitempty"`
		Text    string `xml:",chardata"`
	}
)

// writeJUnit writes a test case for each run. One that lost more storage than the guarantees allow is skipped.
func (r *results) writeJUnit(out io.Writer) error {
	suite := junitSuite{
		Name: "sim." + r.Campaign, Tests: len(r.Runs), Failures: r.Failed,
		Time: fmt.Sprintf("%.3f", r.CPUSeconds), Timestamp: r.started.UTC().Format("2006-01-02T15:04:05"),
	}
	for _, run := range r.Runs {
		c := junitCase{Name: fmt.Sprintf("seed %d", run.Seed), Class: suite.Name}
		c.Time = fmt.Sprintf("%.3f", run.CPUSeconds)
		if run.Torture != nil { // its only run has the same name each time, and takes real time
			c.Name, c.Class, c.Time = "run", r.Campaign, fmt.Sprintf("%.3f", run.Torture.Seconds)
			suite.Name, suite.Time = c.Class, c.Time
		}
		if f := run.Failure; f != nil {
			details := f.Reason + "\nrepeat it with: " + f.Command
			c.Failure = &junitMessage{strings.Join(f.Names, ", "), run.Outcome, details}
		} else if run.OverBudget != "" {
			c.Skipped = &junitMessage{Message: run.OverBudget}
			suite.Skipped++
		}
		suite.Cases = append(suite.Cases, c)
	}
	text, err := xml.MarshalIndent(junitSuites{Suite: suite}, "", "  ")
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(out, "%s%s\n", xml.Header, text)
	return err
}
