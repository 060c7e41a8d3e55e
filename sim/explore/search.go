package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"odradek/sim/campaign"
	"odradek/sim/sweep"
)

// The time is divided among default seeds, property tests, and otherSweeps, which get the rest in equal parts.
const (
	percentForDefault    = 60
	percentForProperties = 10
)

// timeForAllProbes is the length of a search that must reach every probe of the node.
const timeForAllProbes = 2 * time.Hour

// otherSweeps returns the flags of the sweeps besides that of default seeds.
func otherSweeps() [][]string {
	all := [][]string{{"--groups", "--journal"}, {"--campaign", "crashes", "--small"}}
	for _, c := range campaign.All {
		if c.Campaign != campaign.Default && !c.Campaign.ExceedsGuarantees() {
			all = append(all, []string{"--campaign", c.Campaign.String()})
		}
	}
	return all
}

// explore runs each sweep once, and then the property tests. It continues after a failure. Its error has the
// commands that repeat all failures.
func explore(ctx context.Context, length time.Duration) error {
	commit, err := currentCommit()
	if err != nil {
		return err
	}
	probes := sweep.NewProbeCounts()
	runNew := func(length time.Duration, flags []string) []string {
		lines, err := readRecord(recordFile)
		if err != nil {
			return []string{err.Error()}
		}
		return runSweep(commit, unusedRange(lines, firstBlock, rand.Uint64N), length, flags, probes)
	}
	failures := runNew(length/100*percentForDefault, nil)
	others := otherSweeps()
	each := length / 100 * (100 - percentForDefault - percentForProperties) / time.Duration(len(others))
	for _, flags := range others {
		if ctx.Err() == nil {
			failures = append(failures, runNew(each, flags)...)
		}
	}
	if length >= timeForAllProbes && ctx.Err() == nil {
		for _, name := range probes.Unreached() {
			failures = append(failures, "# no seed has reached the probe "+name)
		}
	}
	failures = append(failures, runProperties(ctx, length/100*percentForProperties)...)
	if len(failures) > 0 {
		return fmt.Errorf("failures at commit %s:\n\t%s", commit, strings.Join(failures, "\n\t"))
	}
	fmt.Println("no failure")
	return nil
}

// currentCommit returns the commit that is checked out, with the suffix -dirty if code has been changed since.
func currentCommit() (string, error) {
	commit, commitErr := exec.Command("git", "rev-parse", "--short=8", "HEAD").Output()
	changes, statusErr := exec.Command("git", "status", "--porcelain", "--", "*.go", "go.mod").Output()
	if err := errors.Join(commitErr, statusErr); err != nil {
		return "", fmt.Errorf("git cannot name the commit: %w", err)
	}
	name := strings.TrimSpace(string(commit))
	if len(changes) > 0 {
		name += "-dirty"
	}
	return name, nil
}

// runSweep runs new seeds for some time, records them, and adds their counts to probes. It returns the commands that
// repeat the failures.
func runSweep(
	commit string, seeds sweep.Range, length time.Duration, flags []string, probes sweep.ProbeCounts,
) (failures []string) {
	file := filepath.Join("bin", fmt.Sprintf("explore-%d.json", seeds.First))
	defer os.Remove(file)
	args := []string{"sim", "--seeds", fmt.Sprintf("%d..%d", seeds.First, seeds.End), "--for", length.String()}
	process := exec.Command("bin/odradek", slices.Concat(args, flags, []string{"--keep-going", "--json", file})...)
	process.Stdout, process.Stderr = os.Stdout, os.Stderr
	fmt.Println(time.Now().Format(time.TimeOnly), process)
	exitErr := process.Run()

	results, err := readResults(file)
	if err == nil {
		err = appendLine(newLine(time.Now(), commit, results, flags))
	}
	for name, runs := range results.Probes {
		probes[name] += runs
	}
	for _, run := range results.Runs {
		if run.Failure != nil {
			failures = append(failures, run.Failure.Command)
		}
	}
	const exitInterrupted = 130
	if err == nil && len(failures) == 0 && process.ProcessState.ExitCode() != exitInterrupted {
		err = exitErr // the campaign has lost too little storage, for example
	}
	if err != nil {
		failures = append(failures, fmt.Sprintf("%v  # %v", process, err))
	}
	return failures
}

// A sweep gets one of 90 million blocks of seeds. They have 14 digits, far above those that people choose. Those of
// the gate have 15.
const (
	blockSize  = 1_000_000
	firstBlock = 10_000_000
	blocks     = 90_000_000

	firstGateBlock = firstBlock + blocks
)

// unusedRange returns a block of which the record has no seed. It is drawn at random, because the record lacks the
// sweeps that run elsewhere at the same time, or were never committed. The next free block would be theirs, too.
func unusedRange(lines []line, lowest uint64, randomBelow func(n uint64) uint64) sweep.Range {
	for {
		first := (lowest + randomBelow(blocks)) * blockSize
		block := sweep.Range{First: first, End: first + blockSize}
		if !slices.ContainsFunc(lines, func(l line) bool { return overlap(l.seeds, block) }) {
			return block
		}
	}
}
