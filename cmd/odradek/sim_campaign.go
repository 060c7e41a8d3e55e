package main

import (
	"fmt"
	"os"
	"strings"
	"time"

	"odradek/sim"
	"odradek/sim/campaign"
)

// lossTally counts the storage losses in the runs of a campaign. A run is beyond its budget if it
// lost more storage than the guarantees of the campaign allow.
type lossTally struct {
	runs, runsWithLoss, runsBeyondBudget, losses int
	firstBeyond                                  string // description of the first run beyond the budget
}

func (t *lossTally) add(v sim.Verdict) {
	t.runs++
	t.losses += v.StorageLosses
	if v.StorageLosses > 0 {
		t.runsWithLoss++
	}
	if v.OverBudget != "" {
		if t.runsBeyondBudget++; t.firstBeyond == "" {
			t.firstBeyond = fmt.Sprintf("seed %d: %s", v.Seed, v.OverBudget)
		}
	}
}

// Limits that show that a campaign tests what it should: it must lose storage often, and rarely
// exceed its budget. They apply from minRuns runs on.
const (
	minPercentWithLoss     = 50
	maxPercentBeyondBudget = 5
	minRuns                = 50
)

// check prints the tally, and returns an error if the campaign lost storage too rarely or
// exceeded its budget too often.
func (t *lossTally) check(c campaign.Campaign) error {
	if !c.LosesStorage() {
		return nil
	}
	fmt.Fprintf(os.Stderr, "%d of %d runs lost storage, %d times in total; %d exceeded the loss budget\n", t.runsWithLoss, t.runs, t.losses, t.runsBeyondBudget)
	if t.firstBeyond != "" {
		fmt.Fprintln(os.Stderr, t.firstBeyond)
	}
	switch {
	case t.runs < minRuns:
		return nil
	case 100*t.runsWithLoss < minPercentWithLoss*t.runs:
		return exitError{1, fmt.Sprintf("only %d of %d runs lost storage", t.runsWithLoss, t.runs)}
	case 100*t.runsBeyondBudget > maxPercentBeyondBudget*t.runs:
		return exitError{1, fmt.Sprintf("%d of %d runs exceeded the loss budget", t.runsBeyondBudget, t.runs)}
	}
	return nil
}

// isFailure reports whether a run shows an error. In a run beyond its loss budget, lost records
// are no error.
func isFailure(v sim.Verdict) bool { return v.Outcome != sim.Passed && v.OverBudget == "" }

// lossSummary describes the storage losses of a run.
func lossSummary(v sim.Verdict) string {
	if v.OverBudget != "" {
		return fmt.Sprintf("storage losses: %d, beyond the budget: %s", v.StorageLosses, v.OverBudget)
	}
	return fmt.Sprintf("storage losses: %d, within the budget", v.StorageLosses)
}

// replayFlags returns the flags that repeat a run, besides its seed.
func (c *simCmd) replayFlags(v sim.Verdict) string {
	all := ""
	if c.Campaign != "" {
		all += " --campaign " + c.Campaign
	}
	if c.Mutant != "" {
		all += " --mutant " + c.Mutant
	}
	if c.Blind {
		all += " --blind"
	}
	if c.Shrink || c.Guided || c.Params != "" { // the verdict has the values that were used
		all += fmt.Sprintf(" --knobs '%v'", v.Params)
	} else {
		all += c.Always.args()
	}
	if c.Shrink || c.Guided || c.Plan != nil {
		all += fmt.Sprintf(" --plan '%s'", v.Plan.OneLine())
	}
	return all
}

// expectLoss runs the seeds of a campaign that exceeds the guarantees, until one loses records.
// It fails if none does. Other failures on the way are printed and ignored.
func (c *simCmd) expectLoss(o sim.RunOptions) error {
	first, last, err := parseSeedRange(c.Seeds)
	if err != nil {
		return err
	}
	start := time.Now()
	for v := range c.runInOrder(first, last, o) {
		if v.Outcome == sim.Violation {
			fmt.Printf("%s: records were lost as expected at seed %d (%d of %d): %s\n", c.Campaign, v.Seed, v.Seed-first+1, last-first, foundBy(v))
			return nil
		} else if v.Outcome != sim.Passed {
			fmt.Printf("seed %d: %v: %s\n", v.Seed, v.Outcome, v.Reason)
		}
	}
	return exitError{1, fmt.Sprintf("%s: no records were lost in %d seeds, %v", c.Campaign, last-first, time.Since(start).Round(time.Millisecond))}
}

// alwaysFlags force features on in every seed; all else is drawn as without them.
type alwaysFlags struct {
	Groups  bool `help:"Use consumer groups in every seed."`
	Journal bool `help:"Use a journal in every seed."`
	Small   bool `help:"Use a small cluster and few records: many more seeds in the same time."`

	Transactions bool `help:"Use transactions in every seed, except for those with damaged files."`
	Compaction   bool `help:"Use a compacted topic in every seed."`
}

func (a alwaysFlags) args() string {
	all := ""
	if a.Groups {
		all += " --groups"
	}
	if a.Small {
		all += " --small"
	}
	if a.Journal {
		all += " --journal"
	}
	if a.Compaction {
		all += " --compaction"
	}
	if a.Transactions {
		all += " --transactions"
	}
	return all
}

func (a alwaysFlags) forced() campaign.Forced {
	return campaign.Forced{Workloads: strings.Fields(strings.ReplaceAll(a.args(), "--", "")), Journal: a.Journal, Small: a.Small}
}
