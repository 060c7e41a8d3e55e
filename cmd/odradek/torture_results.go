package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"odradek/checker/report"
	"odradek/cmd/odradek/internal/console"
	"odradek/sim/sweep"
	"odradek/torture"
)

// tortureDetails are the fields of a sweep.Result that only the torture command writes.
type tortureDetails struct {
	Seconds   float64                  `json:"seconds"`
	Workloads []torture.WorkloadResult `json:"workloads"`
	Faults    []faultResult            `json:"faults"`
	Notes     []string                 `json:"notes"`
}

// faultResult is a torture.Fault with times in seconds.
type faultResult struct {
	Kind        string             `json:"kind"`
	Nodes       []int32            `json:"nodes"`
	From        float64            `json:"from"`
	To          float64            `json:"to"`
	Unavailable map[string]float64 `json:"unavailable"`
}

// writeFiles writes the reports. incomplete is the error that has ended the run, if any.
func (c *tortureCmd) writeFiles(r *torture.Result, incomplete error, started time.Time) error {
	command := c.repeatCommand(os.Args[1:])
	page := r.Page()
	page.Command, page.Logs = command, c.logs.during(r.Started, r.End)
	page.AnnotateHistory()
	run := sweep.Result{Outcome: "ok", CPUSeconds: sweep.CPUTime().Seconds(), Torture: newTortureDetails(r)}
	if c.Seed != nil {
		run.Seed = *c.Seed
	}
	all := sweep.Results{Version: versionLine(), Campaign: "torture", FirstSeed: run.Seed, Failed: 1}
	switch {
	case !r.Valid():
		run.Outcome, run.Failure = "wrong", &sweep.Failure{Reason: r.Verdict(), Command: command}
		for _, count := range r.Counts {
			run.Failure.Names = append(run.Failure.Names, count.Name)
		}
		fmt.Println("repeat it with:", command)
	case incomplete != nil:
		run.Outcome = "incomplete"
		run.Failure = &sweep.Failure{Names: []string{"incomplete"}, Reason: incomplete.Error(), Command: command}
		page.Failure = "it is incomplete: " + incomplete.Error()
	default:
		all.Passed, all.Failed = 1, 0
	}
	all.Runs, all.CPUSeconds = []sweep.Result{run}, run.CPUSeconds
	// The only test case has the same name each time, and takes real time.
	suite := sweep.NewJUnitSuite("torture", started, r.End.Seconds())
	suite.Add("run", r.End.Seconds(), run)
	return errors.Join(
		writeFile(c.History, r.History().WriteLines),
		writeFile(c.Report, func(out io.Writer) error { return report.Write(out, page) }),
		writeFile(c.JSON, all.WriteJSON),
		writeFile(c.JUnit, suite.Write),
	)
}

func newTortureDetails(r *torture.Result) *tortureDetails {
	d := &tortureDetails{r.End.Seconds(), r.Workloads, []faultResult{}, append([]string{}, r.Notes...)}
	for _, f := range r.Faults {
		unavailable := map[string]float64{}
		for name, length := range f.Unavailable {
			unavailable[name] = length.Seconds()
		}
		d.Faults = append(d.Faults, faultResult{f.Verb, f.Nodes, f.From.Seconds(), f.To.Seconds(), unavailable})
	}
	return d
}

// repeatCommand returns a command line with the same faults as this run.
func (c *tortureCmd) repeatCommand(args []string) string {
	words := append([]string{"odradek"}, args...)
	if c.Seed != nil && !slices.ContainsFunc(args, func(arg string) bool { return strings.HasPrefix(arg, "--seed") }) {
		words = append(words, "--seed", fmt.Sprint(*c.Seed))
	}
	return console.ShellQuote(words...)
}
