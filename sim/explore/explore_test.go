package main

import (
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
	got := unusedRange(lines, func(uint64) uint64 {
		draws++
		return draws - 1
	})
	if got.First != first+2*blockSize {
		t.Errorf("got %v", got)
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
