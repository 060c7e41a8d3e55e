package sweep

import (
	"fmt"
	"io"

	"odradek/sim/exemption"
)

// exemptionCounts has the number of runs in which each exemption has applied, by its name.
type exemptionCounts map[string]int

func (c exemptionCounts) add(applied exemption.Set) {
	for _, e := range exemption.All {
		runs := c[e.Name]
		if applied.Has(e) {
			runs++
		}
		c[e.Name] = runs
	}
}

// print writes a line for each exemption.
func (c exemptionCounts) print(out io.Writer) {
	fmt.Fprintf(out, "%8s  exemption (see sim/exemption)\n", "runs")
	for _, e := range exemption.All {
		note := ""
		if e.Sentence == "" {
			note = " (not covered by the documents)"
		}
		fmt.Fprintf(out, "%8d  %s%s\n", c[e.Name], e.Name, note)
	}
}
