package sweep

import (
	"fmt"
	"maps"
	"os"
	"slices"

	"odradek/sim"
	"odradek/sim/campaign"
)

// coverage counts where the runs of a sweep have been.
type coverage struct {
	situations map[string]int
	pairs      campaign.Pairs
}

const (
	minRunsForPairs = 100  // a shorter sweep prints the pairs of features and faults only on request
	sampleForPairs  = 1000 // seeds that are drawn to find the impossible pairs
)

func newCoverage() coverage { return coverage{map[string]int{}, campaign.Pairs{}} }

func (c coverage) add(v sim.Verdict) {
	c.pairs.Add(v.Params, v.FaultNames)
	for situation, n := range v.Coverage {
		c.situations[situation] += n
	}
}

// PrintCoverage prints how often each rare situation occurred, how many runs reached each probe and needed each
// exemption, and the table of features and faults. Unless all is set it omits the first, and prints the rest only after
// a long sweep.
func (s *Sweep) PrintCoverage(all bool) {
	c, spec := s.coverage, s.options.Spec
	if all {
		for _, situation := range slices.Sorted(maps.Keys(c.situations)) {
			fmt.Printf("%8d  %s\n", c.situations[situation], situation)
		}
	}
	if all || len(s.Results.Runs) >= minRunsForPairs {
		s.Results.Probes.print(os.Stderr)
		s.Results.Exemptions.print(os.Stderr)
		fmt.Fprint(os.Stderr, c.pairs.Table(spec.Campaign.Possibilities(spec.Forced, sampleForPairs)))
	}
}
