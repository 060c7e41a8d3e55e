package main

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"text/tabwriter"
)

// print writes the tables of figures and costs.
func (r *report) print(w io.Writer) {
	t := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	for _, line := range append(r.resultTable(), append([][]string{nil}, r.costTable()...)...) {
		for _, cell := range line {
			fmt.Fprintf(t, "%s\t", cell)
		}
		fmt.Fprintln(t)
	}
	_ = t.Flush() // standard output
}

// resultTable returns the lines of a table, header first. A ratio above 1 means that the first
// broker is better.
func (r *report) resultTable() [][]string {
	head := append([]string{"", ""}, r.Brokers...)
	for _, name := range r.peerNames() {
		head = append(head, "times "+name)
	}
	lines := [][]string{head}
	for _, row := range r.Rows {
		line := []string{row.Measurement, row.Figure}
		for _, v := range row.Values {
			line = append(line, formatRange(v))
		}
		for i := range r.peerNames() {
			line = append(line, formatRatio(row.ratio(i+1)))
		}
		lines = append(lines, line)
	}
	return lines
}

func (r *report) peerNames() []string {
	if len(r.Brokers) == 0 {
		return nil
	}
	return r.Brokers[1:]
}

// ratio returns how many times better the first broker is than the other, or 0 if it is unknown.
func (r *row) ratio(other int) float64 {
	if other >= len(r.Values) || len(r.Values[0]) == 0 || len(r.Values[other]) == 0 {
		return 0
	}
	ours, theirs := median(r.Values[0]), median(r.Values[other])
	if r.Less {
		ours, theirs = theirs, ours
	}
	if theirs <= 0 {
		return 0
	}
	return ours / theirs
}

func formatRatio(x float64) string {
	if x == 0 {
		return ""
	}
	return strconv.FormatFloat(x, 'f', 2, 64)
}

// costTable returns the lines of a table with the resources used per request or record.
func (r *report) costTable() [][]string {
	lines := [][]string{
		{"cost of", "broker", "CPU us", "steal us", "read and write calls", "switches", "allocations",
			"bytes allocated"},
	}
	for _, c := range r.Costs {
		for i, rounds := range c.Values {
			if len(rounds) == 0 {
				continue
			}
			line := []string{"one " + c.Unit + ": " + c.Measurement, r.Brokers[i]}
			for _, of := range []func(usage) float64{
				func(s usage) float64 { return s.CPU }, func(s usage) float64 { return s.Stolen },
				func(s usage) float64 { return s.Calls }, func(s usage) float64 { return s.Switches },
				func(s usage) float64 { return s.Allocations },
				func(s usage) float64 { return s.Allocated },
			} {
				var v []float64
				for _, s := range rounds {
					v = append(v, of(s))
				}
				line = append(line, formatNumber(median(v)))
			}
			lines = append(lines, line)
		}
	}
	return lines
}

func formatRange(v []float64) string {
	switch len(v) {
	case 0:
		return ""
	case 1:
		return formatNumber(v[0])
	}
	return fmt.Sprintf("%s (%s to %s)",
		formatNumber(median(v)), formatNumber(slices.Min(v)), formatNumber(slices.Max(v)))
}

func formatNumber(x float64) string {
	if x >= 100 || x == 0 {
		return strconv.FormatFloat(x, 'f', 0, 64)
	}
	return strconv.FormatFloat(x, 'g', 3, 64)
}

func median(v []float64) float64 {
	sorted := slices.Sorted(slices.Values(v))
	n := len(sorted)
	if n%2 == 1 {
		return sorted[n/2]
	}
	return (sorted[n/2-1] + sorted[n/2]) / 2
}
