package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"odradek/sim/campaign"
	"odradek/sim/sweep"
)

// line is one sweep in the record. The head of recordFile describes the columns.
type line struct {
	date     string // such as 2026-12-28
	commit   string
	seeds    sweep.Range // empty: unknown
	runs     int
	cpuHours float64 // 0: unknown
	alarms   []string
	flags    []string // of odradek sim; none: default seeds
}

// none stands in a column that is empty or unknown.
const none = "-"

// readResults reads the file of `odradek sim --json`.
func readResults(name string) (r sweep.Results, err error) {
	text, err := os.ReadFile(name)
	if err != nil {
		return r, err
	}
	if err := json.Unmarshal(text, &r); err != nil {
		return r, fmt.Errorf("%s: %w", name, err)
	}
	if len(r.Runs) == 0 {
		return r, fmt.Errorf("%s has no runs", name)
	}
	return r, nil
}

// newLine describes a sweep. The results name its campaign, but not its other flags.
func newLine(now time.Time, commit string, r sweep.Results, flags []string) line {
	l := line{
		date: now.UTC().Format(time.DateOnly), commit: commit, seeds: sweep.Range{First: r.FirstSeed},
		runs: len(r.Runs), cpuHours: r.CPUSeconds / 3600, flags: flags,
	}
	if r.Campaign != campaign.Default.String() && !slices.Contains(flags, "--campaign") {
		l.flags = append([]string{"--campaign", r.Campaign}, flags...)
	}
	for _, run := range r.Runs {
		l.seeds.End = max(l.seeds.End, run.Seed+1)
		if run.Failure != nil {
			l.alarms = append(l.alarms, fmt.Sprint(run.Seed))
		}
	}
	return l
}

func (l line) String() string {
	seeds, hours := none, none
	if l.seeds.Count() > 0 {
		seeds = fmt.Sprintf("%d..%d", l.seeds.First, l.seeds.End)
	}
	if l.cpuHours > 0 {
		hours = fmt.Sprintf("%.3f", l.cpuHours)
	}
	return strings.TrimSpace(fmt.Sprintf("%s  %-8s  %-30s  %6d  %7s  %s  %s", l.date, l.commit, seeds, l.runs, hours,
		cmp.Or(strings.Join(l.alarms, ","), none), strings.Join(l.flags, " ")))
}

func parseLine(text string) (l line, err error) {
	f := strings.Fields(text)
	if len(f) < 6 {
		return l, errors.New("a line has a date, a commit, seeds, runs, CPU hours, alarms, and perhaps flags")
	}
	l = line{date: f[0], commit: f[1], flags: f[6:]}
	if _, err := time.Parse(time.DateOnly, l.date); err != nil {
		return l, err
	}
	if seeds, ok := sweep.ParseRange(f[2]); ok {
		l.seeds = seeds
	} else if f[2] != none {
		return l, fmt.Errorf("%s is not a range such as 0..100", f[2])
	}
	l.runs, err = strconv.Atoi(f[3])
	if err != nil || l.runs < 1 {
		return l, fmt.Errorf("%s is not a number of runs", f[3])
	}
	if f[4] != none {
		l.cpuHours, err = strconv.ParseFloat(f[4], 64)
	}
	if f[5] != none {
		l.alarms = strings.Split(f[5], ",")
	}
	for _, seed := range l.alarms {
		_, seedErr := strconv.ParseUint(seed, 10, 64)
		err = cmp.Or(err, seedErr)
	}
	return l, err
}

// readRecord returns the lines of a record in the order of their dates.
func readRecord(name string) (lines []line, err error) {
	content, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}
	for i, text := range strings.Split(string(content), "\n") {
		if strings.TrimSpace(text) == "" || strings.HasPrefix(text, "#") {
			continue
		}
		l, err := parseLine(text)
		if err != nil {
			return nil, fmt.Errorf("%s:%d: %w", name, i+1, err)
		}
		lines = append(lines, l)
	}
	slices.SortStableFunc(lines, func(a, b line) int { return cmp.Compare(a.date, b.date) })
	return lines, nil
}

// appendLine adds a line to the record, prints it, and draws the plot. It refuses a sweep that is recorded already.
func appendLine(l line) error {
	lines, err := readRecord(recordFile)
	if err != nil {
		return err
	}
	for _, other := range lines {
		if overlap(other.seeds, l.seeds) && slices.Equal(other.flags, l.flags) {
			return fmt.Errorf("these seeds are not new: %s has the line\n%v", recordFile, other)
		}
	}
	f, err := os.OpenFile(recordFile, os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintln(f, l)
	if err := errors.Join(err, f.Close()); err != nil {
		return err
	}
	fmt.Printf("added to %s: %v\n", recordFile, l)
	return writePlot()
}

func overlap(a, b sweep.Range) bool { return a.First < b.End && b.First < a.End }
