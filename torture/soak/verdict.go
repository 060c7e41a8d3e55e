package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"
)

// measure is a quantity that must level off.
type measure struct {
	name  string // of its samples
	title string
	unit  float64 // of the title, in those of the samples
	nodes []int

	// It may grow by the larger of these in the last quarter of a run.
	slack float64 // in the unit of the title
	share float64 // of its level
}

var (
	allNodes  = []int{1, 2, 3}
	onlyStore = []int{noNode}
)

// Latency and CPU time have large shares, because they depend on what else the machine does.
var measures = []measure{
	{liveHeap, "live heap, MB", 1e6, allNodes, 0.5, 0},
	{resident, "resident memory, MB", 1e6, allNodes, 0, 0.1},
	{goroutines, "goroutines", 1, allNodes, 15, 0},
	{openFiles, "open files and sockets", 1, allNodes, 25, 0},
	{diskBytes, "log directory, MB", 1e6, allNodes, 0, 0.1},
	{diskFiles, "log directory, files", 1, allNodes, 0, 0.1},
	{storeBytes, "object store, MB", 1e6, onlyStore, 0, 0.1},
	{storeFiles, "object store, files", 1, onlyStore, 0, 0.1},
	{metricSeries, "series of metrics", 1, allNodes, 0, 0.05},
	{latency, "median latency of a produce, ms", 1e-3, allNodes, 2, 0.3},
	{cpuShare, "CPU time, % of a core", 1e-2, allNodes, 0, 0.25},
}

// minSamples is how many samples a series needs in each quarter of a run.
const minSamples = 10

func median(values []float64) float64 { return slices.Sorted(slices.Values(values))[len(values)/2] }

// levels returns the median of each quarter of a run, in the unit of the title. It is nil if samples are missing.
// Medians ignore the peaks of faults, and the cycles of retention and garbage collection.
func (m measure) levels(r recording, node int) (levels []float64) {
	for _, values := range r.split(seriesKey{m.name, node}, 4) {
		if len(values) < minSamples {
			return nil
		}
		levels = append(levels, median(values)/m.unit)
	}
	return levels
}

// check returns an error if the last quarter of a series is too far above both the second and the third. The first
// one is the warm-up.
func (m measure) check(r recording, node int) error {
	levels := m.levels(r, node)
	if levels == nil {
		return fmt.Errorf("%s: a quarter of the run has fewer than %d samples", m.label(node), minSamples)
	}
	before := max(levels[1], levels[2])
	limit := before + max(m.slack, m.share*before)
	if levels[3] > limit {
		return fmt.Errorf("%s: does not level off: the medians of the quarters are %.4g, and the last may be %.4g",
			m.label(node), levels, limit)
	}
	return nil
}

func (m measure) label(node int) string {
	if node == noNode {
		return m.title
	}
	return fmt.Sprintf("node %d, %s", node, m.title)
}

// checkRecording returns an error with a line for each series that does not level off, and for a load that has
// not worked.
func checkRecording(r recording) (err error) {
	for _, m := range measures {
		for _, node := range m.nodes {
			err = errors.Join(err, m.check(r, node))
		}
	}
	if r.count(failedRound) > 0 || r.count(validRound) == 0 {
		err = errors.Join(err, fmt.Errorf("%d rounds have failed, and %d were valid: see the output of the run",
			r.count(failedRound), r.count(validRound)))
	}
	if 10*r.count(failedVisit) >= r.count(visit)+r.count(failedVisit) {
		err = errors.Join(err, fmt.Errorf("%d visitors have failed, and %d succeeded: see the output of the run",
			r.count(failedVisit), r.count(visit)))
	}
	return err
}

// table returns the levels of all series.
func table(r recording) string {
	var b strings.Builder
	w := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "median in quarter\t1\t2\t3\t4")
	for _, m := range measures {
		for _, node := range m.nodes {
			fmt.Fprint(w, m.label(node))
			for _, level := range m.levels(r, node) {
				fmt.Fprintf(w, "\t%.4g", level)
			}
			fmt.Fprintln(w)
		}
	}
	_ = w.Flush() // a strings.Builder accepts everything
	return b.String()
}

// summary says what a run has done.
func summary(r recording) string {
	return fmt.Sprintf("In %.0f minutes, %d of %d rounds were valid, and %d visitors came and went.",
		r.seconds/60, r.count(validRound), r.count(validRound)+r.count(failedRound), r.count(visit))
}
