package sweep

import (
	"fmt"
	"os"

	"odradek/sim"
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
		t.runsBeyondBudget++
		if t.firstBeyond == "" {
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

// CheckLosses prints how much storage was lost, and returns an error if the campaign lost storage too rarely or
// exceeded its budget too often.
func (s *Sweep) CheckLosses() error {
	t := s.losses
	if !s.options.Spec.Campaign.LosesStorage() {
		return nil
	}
	fmt.Fprintf(os.Stderr, "%d of %d runs lost storage, %d times in total; %d exceeded the loss budget\n",
		t.runsWithLoss, t.runs, t.losses, t.runsBeyondBudget)
	if t.firstBeyond != "" {
		fmt.Fprintln(os.Stderr, t.firstBeyond)
	}
	switch {
	case t.runs < minRuns:
		return nil
	case 100*t.runsWithLoss < minPercentWithLoss*t.runs:
		return fmt.Errorf("only %d of %d runs lost storage", t.runsWithLoss, t.runs)
	case 100*t.runsBeyondBudget > maxPercentBeyondBudget*t.runs:
		return fmt.Errorf("%d of %d runs exceeded the loss budget", t.runsBeyondBudget, t.runs)
	}
	return nil
}

// ExpectLoss runs the seeds of a campaign that exceeds the guarantees, until one loses records.
// It fails if none does, or if one fails in another way.
func ExpectLoss(spec Spec, seeds Range, jobs uint64) error {
	for v := range runInOrder(spec, seeds, jobs) {
		if v.Outcome == sim.Violation && v.LosesData {
			fmt.Printf("%v: records were lost as expected at seed %d (%d of %d): %s\n",
				spec.Campaign, v.Seed, v.Seed-seeds.First+1, seeds.Count(), v.Finding())
			return nil
		}
		if v.Outcome != sim.Passed && !v.LosesData {
			return fmt.Errorf("seed %d: %v: %s", v.Seed, v.Outcome, v.Reason)
		}
	}
	return fmt.Errorf("%v: no records were lost in %d seeds", spec.Campaign, seeds.Count())
}
