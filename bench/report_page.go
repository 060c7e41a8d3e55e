package main

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
)

// describeMachine returns a description of the machine.
func describeMachine() string {
	model := "an unknown processor"
	if f, err := os.Open("/proc/cpuinfo"); err == nil {
		lines := bufio.NewScanner(f)
		for lines.Scan() {
			if name, value, _ := strings.Cut(lines.Text(), ":"); strings.TrimSpace(name) == "model name" {
				model = strings.TrimSpace(value)
				break
			}
		}
		_ = f.Close() // opened for reading only
	}
	memory := readFields("/proc/meminfo")["MemTotal:"] / 1e6
	return fmt.Sprintf("%d cores of %s, %.0f GB of memory, %s %s, %s",
		runtime.NumCPU(), model, memory, runtime.GOOS, runtime.GOARCH, runtime.Version())
}

// describeCommit returns the commit of the working directory, with "-dirty" if files are changed.
func describeCommit() string {
	text, err := exec.Command("git", "describe", "--always", "--dirty").Output()
	if err != nil {
		return "unknown"
	}
	return strings.TrimSpace(string(text))
}

// loadAverage returns the load averages of 1, 5 and 15 minutes, or "" if they are unknown.
func loadAverage() string {
	text, _ := os.ReadFile("/proc/loadavg")
	if f := strings.Fields(string(text)); len(f) > 2 {
		return strings.Join(f[:3], " ")
	}
	return ""
}

// writePage writes the Markdown page and its plot, if -page is set.
func (o *options) writePage(r *report) error {
	if o.page == "" {
		return nil
	}
	plot := strings.TrimSuffix(o.page, ".md") + ".svg"
	return errors.Join(
		os.WriteFile(o.page, []byte(r.page(filepath.Base(plot))), 0o644),
		os.WriteFile(plot, []byte(r.plot()), 0o644))
}

// page returns the report as Markdown. plot is the name of the file with its plot.
func (r *report) page(plot string) string {
	var b strings.Builder
	fmt.Fprintf(&b, pageIntroduction,
		r.When.Format("2 January 2006"), r.Commit, r.Machine, r.Rounds, r.Length, r.Load[0], r.Load[len(r.Load)-1])
	if r.Note != "" {
		b.WriteString(r.Note + "\n\n")
	}
	b.WriteString(pageLegend)
	if kafka := slices.Index(r.Brokers, "kafka"); kafka > 0 {
		b.WriteString(pageKafkaIsFaster)
		writeMarkdownTable(&b, r.worseThan(kafka).resultTable())
	}
	b.WriteString(pageAllResults)
	if len(r.peerNames()) > 0 {
		fmt.Fprintf(&b, "![Ratios](%s)\n\n", plot)
	}
	writeMarkdownTable(&b, r.resultTable())
	b.WriteString(pageCosts)
	writeMarkdownTable(&b, r.costTable())
	fmt.Fprintf(&b, pageRepeat, r.Command)
	return b.String()
}

// worseThan returns a report with the rows in which the other broker is better than the first one.
// It leaves out ratios that are printed as 1.00, and rows that are derived from others.
func (r *report) worseThan(other int) *report {
	worse := &report{Brokers: r.Brokers}
	for _, row := range r.Rows {
		ratio := row.ratio(other)
		if ratio > 0 && ratio < 0.995 && !strings.Contains(row.Measurement, ", relative to ") {
			worse.Rows = append(worse.Rows, row)
		}
	}
	return worse
}

// writeMarkdownTable writes a table whose first line is the header.
func writeMarkdownTable(b *strings.Builder, lines [][]string) {
	for i, line := range lines {
		fmt.Fprintf(b, "| %s |\n", strings.Join(line, " | "))
		if i == 0 {
			b.WriteString(strings.Repeat("|---", len(line)) + "|\n")
		}
	}
}
