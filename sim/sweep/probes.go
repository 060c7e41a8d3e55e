package sweep

import (
	_ "embed"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
)

// probeNames has a line for each call of package probe in the node. A test keeps it up to date.
//
//go:embed probes.txt
var probeNames string

// ProbeCounts has the number of runs that have reached each probe of the node, by its name.
type ProbeCounts map[string]int

// NewProbeCounts returns a count of 0 for each probe.
func NewProbeCounts() ProbeCounts {
	c := ProbeCounts{}
	for name := range strings.Lines(probeNames) {
		c[strings.TrimSpace(name)] = 0
	}
	return c
}

// Unreached returns the sorted names of the probes that no run has reached.
func (c ProbeCounts) Unreached() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(c)), func(name string) bool { return c[name] > 0 })
}

// print writes a line for each probe.
func (c ProbeCounts) print(out io.Writer) {
	fmt.Fprintf(out, "%8s  probe (see node/probe)\n", "runs")
	for _, name := range slices.Sorted(maps.Keys(c)) {
		fmt.Fprintf(out, "%8d  %s\n", c[name], name)
	}
}
