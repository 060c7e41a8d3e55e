package torture

import (
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"odradek/checker"
	"odradek/checker/report"
)

// Result is the verdict on a run, and what the run did.
type Result struct {
	*checker.Result
	Started    time.Time               // time 0 of the history
	End        time.Duration           // of the history
	Partitions []report.PartitionState // the changes of leaders and ISRs
	Brokers    []int32
	Workloads  []WorkloadResult
	Faults     []Fault
	Notes      []string // what was not tested
}

// WorkloadResult says how often a workload has succeeded.
type WorkloadResult struct {
	Name      string `json:"name"`
	Successes int    `json:"successes"`
	Unit      string `json:"unit"`
}

// String returns the workloads, the unavailability after each fault, the notes, and the verdict with its anomalies.
func (r *Result) String() string {
	var b strings.Builder
	table := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	for _, w := range r.Workloads {
		fmt.Fprintf(table, "%s\t%d %s\n", w.Name, w.Successes, w.Unit)
	}
	if len(r.Faults) > 0 {
		fmt.Fprint(table, "\nunavailable after\tat\tfor")
		for _, w := range r.Workloads {
			fmt.Fprint(table, "\t", w.Name)
		}
		fmt.Fprintln(table)
	}
	for _, f := range r.Faults {
		fmt.Fprintf(table, "%v\t%s\t%s", f.Step, seconds(f.From), seconds(f.To-f.From))
		for _, w := range r.Workloads {
			fmt.Fprint(table, "\t", seconds(f.Unavailable[w.Name]))
		}
		fmt.Fprintln(table)
	}
	_ = table.Flush() // a strings.Builder accepts everything
	b.WriteString("\n")
	for _, note := range r.Notes {
		fmt.Fprintln(&b, "note:", note)
	}
	return b.String() + r.Verdict()
}

// maxOperations is how many operations of an anomaly the verdict shows. Those of Porcupine have hundreds.
const maxOperations = 4

// Verdict returns a line with the verdict, and the first anomaly of each name with its operations.
func (r *Result) Verdict() string {
	short := *r.Result
	short.Anomalies = nil
	for _, count := range r.Counts {
		a := r.Anomalies[slices.IndexFunc(r.Anomalies, func(a checker.Anomaly) bool { return a.Name == count.Name })]
		if len(a.Ops) > maxOperations {
			a.Ops = nil
		}
		short.Anomalies = append(short.Anomalies, a)
	}
	return short.String()
}

func seconds(d time.Duration) string { return fmt.Sprintf("%.1fs", d.Seconds()) }

// Page returns the content of the report page.
func (r *Result) Page() report.Run {
	page := report.Run{Result: r.Result, Title: "The torture run", Partitions: r.Partitions}
	for _, id := range r.Brokers {
		page.Nodes = append(page.Nodes, report.Node{ID: id})
	}
	var successes []string
	for _, w := range r.Workloads {
		successes = append(successes, fmt.Sprintf("%s: %d %s", w.Name, w.Successes, w.Unit))
	}
	page.Facts = []report.Fact{{Label: "workloads", Text: strings.Join(successes, ", ")}}
	for _, note := range r.Notes {
		page.Facts = append(page.Facts, report.Fact{Label: "note", Text: note})
	}
	for _, f := range r.Faults {
		var unavailable []string
		for _, w := range r.Workloads {
			unavailable = append(unavailable, w.Name+" "+seconds(f.Unavailable[w.Name]))
		}
		page.Faults = append(page.Faults, report.Fault{
			Nodes: f.Nodes, From: int64(f.From), To: int64(f.To), Name: f.Verb,
			Text: fmt.Sprintf("%v; unavailable: %s", f.Step, strings.Join(unavailable, ", ")),
		})
	}
	return page
}
