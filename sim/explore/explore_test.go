package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"os"
	"slices"
	"strings"
	"testing"

	"odradek/sim/sweep"
)

func TestThePlotShowsTheRecord(t *testing.T) {
	lines, err := readRecord("../../" + recordFile)
	if err != nil {
		t.Fatal(err)
	}
	if svg, _ := os.ReadFile("../../" + plotFile); string(svg) != plot(lines) {
		t.Errorf("%s is out of date: run go run ./sim/explore plot", plotFile)
	}
}

func TestASweepIsRecordedOnce(t *testing.T) {
	t.Chdir(t.TempDir())
	results, err := json.Marshal(sweep.Results{
		Campaign: "crashes", FirstSeed: 70, CPUSeconds: 5400,
		Runs: []sweep.Result{{Seed: 70}, {Seed: 71, Failure: &sweep.Failure{}}, {Seed: 72, Failure: &sweep.Failure{}}},
	})
	err = errors.Join(err, os.MkdirAll("docs/evaluate", 0o755))
	err = errors.Join(err, os.WriteFile(recordFile, nil, 0o644), os.WriteFile("results.json", results, 0o644))
	add := []string{"add", "abc", "results.json", "--small"}
	if err := errors.Join(err, run(add)); err != nil {
		t.Fatal(err)
	}
	if run(add) == nil {
		t.Error("the same seeds were added again")
	}
	lines, err := readRecord(recordFile)
	if err != nil || len(lines) != 1 {
		t.Fatal(lines, err)
	}
	const want = "abc 70..73 3 1.500 71,72 --campaign crashes --small"
	if got := strings.Join(strings.Fields(lines[0].String())[1:], " "); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestAMalformedLineIsAnError(t *testing.T) {
	for _, text := range []string{
		"2026-12-28 abc 0..9 9 -", "today abc 0..9 9 - -", "2026-12-28 abc 9 9 - -", "2026-12-28 abc - 0 - -",
		"2026-12-28 abc - 9 1h -", "2026-12-28 abc - 9 - --small",
	} {
		if _, err := parseLine(text); err == nil {
			t.Errorf("%q was accepted", text)
		}
	}
}

func TestABlockWithARecordedSeedIsNotUsed(t *testing.T) {
	const first = firstBlock * blockSize
	lines := []line{{}, {seeds: sweep.Range{First: first + blockSize - 1, End: first + blockSize + 1}}}
	draws := uint64(0)
	got := unusedRange(lines, firstBlock, func(uint64) uint64 {
		draws++
		return draws - 1
	})
	if got.First != first+2*blockSize {
		t.Errorf("got %v", got)
	}
}

func TestTheGateCountsOnlyItsOwnSeedsOfThePresentCode(t *testing.T) {
	gate := func(commit string, runs int, alarms ...string) line {
		return line{commit: commit, runs: runs, alarms: alarms, seeds: sweep.Range{First: firstGateBlock * blockSize}}
	}
	for want, lines := range map[string][]line{
		"more seeds":            {gate("old", 30000), {commit: "present", runs: 30000}, gate("present", 19999)},
		"20000 new seeds":       {gate("old", 5, "1"), gate("present", 19999), gate("present", 1)},
		"alarms of the seeds 2": {gate("old", maxGateSeeds), gate("present", 5, "2"), gate("present", 20000)},
		"last 25000 had 1 alarms": {
			gate("released", 7), gate("old", 75000, "1"), gate("old", 15000, "2"), gate("present", 10000),
		},
		"more seeds ": {gate("released", maxGateSeeds)},
	} {
		is := func(name string) func(string) bool { return func(commit string) bool { return commit == name } }
		got, err := readGate(lines, is("released"), is("present")).result()
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(cmp.Or(got, "more seeds "), want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestShortSweepsOfDefaultSeedsShareABar(t *testing.T) {
	got := bars([]line{
		{commit: "a", runs: minRuns - 1, alarms: []string{"1"}},
		{commit: "a", runs: minRuns, alarms: []string{"2"}, flags: []string{"--small"}},
		{commit: "b", runs: 1, alarms: []string{"3"}},
		{commit: "c", runs: 7},
	})
	if want := []bar{{"", "b", minRuns, 2}, {"", "c", 7, 0}}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
