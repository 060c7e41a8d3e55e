package main

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"
)

// print writes the table of all figures.
func (r report) print(w io.Writer) {
	t := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	for _, line := range r.table() {
		fmt.Fprintln(t, strings.Join(line, "\t"))
	}
	_ = t.Flush() // standard output
}

// table returns the lines of a table with all figures, header first.
func (r report) table() [][]string {
	peers := r.peers()
	brokers := append([]string{own}, peers...)
	head := append([]string{"measurement", "figure"}, brokers...)
	for _, name := range peers {
		head = append(head, "times "+name)
	}
	lines := [][]string{append(head, cpuPerRecord+": "+strings.Join(brokers, " / "))}
	for _, e := range r {
		for _, row := range e.Rows {
			if row.Figure == cpuPerRecord {
				continue
			}
			line := []string{strings.TrimSuffix(e.Name+": "+row.Detail, ": "), row.Figure}
			for _, name := range brokers {
				line = append(line, row.formatRange(name))
			}
			for _, name := range peers {
				line = append(line, formatRatio(row.ratio(name)))
			}
			lines = append(lines, append(line, e.formatCPU(row.Detail, brokers...)))
		}
	}
	return lines
}

// peers returns the names of all brokers with figures, except our own.
func (r report) peers() []string {
	names := map[string][]float64{}
	for _, e := range r {
		for _, row := range e.Rows {
			maps.Copy(names, row.Values)
		}
	}
	delete(names, own)
	return slices.Sorted(maps.Keys(names))
}

// formatCPU returns the CPU times per record of the brokers, or "" if they were not measured.
func (e *entry) formatCPU(detail string, brokers ...string) string {
	cpu := e.find(detail, cpuPerRecord)
	if cpu == nil {
		return ""
	}
	var cells []string
	for _, name := range brokers {
		cells = append(cells, cpu.formatMedian(name))
	}
	return strings.TrimRight(strings.Join(cells, " / "), noFigure+" /")
}

const noFigure = "-"

func (r *row) formatMedian(broker string) string {
	if len(r.Values[broker]) == 0 {
		return noFigure
	}
	return formatNumber(r.median(broker))
}

func (r *row) formatRange(broker string) string {
	v := r.Values[broker]
	if len(v) < 2 {
		return r.formatMedian(broker)
	}
	return fmt.Sprintf(
		"%s (%s to %s)",
		r.formatMedian(broker),
		formatNumber(slices.Min(v)),
		formatNumber(slices.Max(v)),
	)
}

func formatRatio(x float64) string {
	if x == 0 {
		return ""
	}
	return strconv.FormatFloat(x, 'f', 2, 64)
}

// formatNumber returns three significant digits, with commas between thousands.
func formatNumber(x float64) string {
	text := strconv.FormatFloat(parseNumber(strconv.FormatFloat(x, 'g', 3, 64)), 'f', -1, 64)
	for i := len(text) - 3; x >= 999.5 && i > 0; i -= 3 {
		text = text[:i] + "," + text[i:]
	}
	return text
}
