package campaign

import (
	"slices"
	"strings"
	"testing"
)

// A new fault, campaign or workload fails this test unless it is drawn independently, or has a conflict with a reason.
func TestEachFeatureMeetsEachFaultOrHasAReason(t *testing.T) {
	for _, c := range All {
		possible := c.Campaign.Possibilities(Forced{}, 1500)
		for _, fault := range possible.Faults {
			if possible.Drawn[Pair{"idle-logs", fault}] < 60 {
				continue // too rare to expect the rarest feature with it
			}
			for _, x := range features() {
				pair := Pair{x.name, fault}
				if isDrawn, reason := possible.Drawn[pair] > 0, possible.Reason[pair]; isDrawn == (reason != "") {
					t.Errorf("%v: %v is drawn %d times; reason against it: %q",
						c.Campaign, pair, possible.Drawn[pair], reason)
				}
			}
		}
	}
}

func TestTheTableOfPairsHasCountsAndReasons(t *testing.T) {
	pairs, k := Pairs{}, LoseDisks.Draw(0, Forced{Workloads: []string{"groups"}})
	pairs.Add(k, []string{"wipe-logs"})
	pairs.Add(k, []string{"crash", "wipe-logs"})
	lines := strings.Split(pairs.Table(LoseDisks.Possibilities(Forced{}, 20)), "\n")
	cell := func(feature, fault string) string {
		row := slices.IndexFunc(lines, func(line string) bool { return strings.Contains(line, " "+fault+" ") })
		return strings.Fields(lines[row])[slices.Index(strings.Fields(lines[0]), feature)-1]
	}
	got := []string{
		cell("groups", "wipe-logs"), cell("groups", "crash"), cell("groups", "pause"), cell("rot", "crash"),
	}
	isReason := func(line string) bool { return strings.HasPrefix(line, got[3]+" impossible: only the campaign") }
	if !slices.Equal(got[:3], []string{"2", "1", "0"}) || !slices.ContainsFunc(lines, isReason) {
		t.Errorf("cells %v of\n%s", got, strings.Join(lines, "\n"))
	}
}
