package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os/exec"
	"slices"
	"strings"
	"time"

	"odradek/sim/sweep"
)

// A release needs cleanSeeds new default seeds without an alarm. The search gives up after maxGateSeeds.
const (
	cleanSeeds   = 20_000
	maxGateSeeds = 100_000
)

// gateSweepTime is how much of the search is lost if its process is killed.
const gateSweepTime = 10 * time.Minute

// gateState is what the record says about the gate of the next release.
type gateState struct {
	runs   int      // of all commits
	clean  int      // runs of the present code
	alarms []string // of the present code

	recentRuns, recentAlarms int // in the last sweeps that have cleanSeeds runs together
}

// readGate sums up the lines of the gate. isReleased reports whether a commit belongs to an earlier release, and
// isPresent whether it has the code that is checked out.
func readGate(lines []line, isReleased, isPresent func(commit string) bool) (g gateState) {
	for _, l := range slices.Backward(lines) {
		if l.seeds.First < firstGateBlock*blockSize || isReleased(l.commit) {
			continue
		}
		g.runs += l.runs
		if g.recentRuns < cleanSeeds {
			g.recentRuns, g.recentAlarms = g.recentRuns+l.runs, g.recentAlarms+len(l.alarms)
		}
		if isPresent(l.commit) {
			g.clean, g.alarms = g.clean+l.runs-len(l.alarms), append(g.alarms, l.alarms...)
		}
	}
	return g
}

// result describes the outcome of the gate in a sentence for the README. It returns "" if more seeds have to run.
func (g gateState) result() (string, error) {
	switch {
	case len(g.alarms) > 0:
		return "", fmt.Errorf("fix the alarms of the seeds %s, and commit; the count then begins again",
			strings.Join(g.alarms, ", "))
	case g.clean >= cleanSeeds:
		return fmt.Sprintf("%d new seeds ran without an alarm.", g.clean), nil
	case g.runs >= maxGateSeeds:
		return fmt.Sprintf("The search has stopped after %d seeds. The last %d had %d alarms, which must all be "+
			"explained.", g.runs, g.recentRuns, g.recentAlarms), nil
	}
	return "", nil
}

// runGate runs new default seeds until the record has a result for the code that is checked out.
func runGate(ctx context.Context) error {
	commit, err := currentCommit()
	if err != nil {
		return err
	}
	if !hasPresentCode("HEAD") {
		return errors.New("the gate is for a commit: commit or revert the changes that git status shows")
	}
	for ctx.Err() == nil {
		lines, err := readRecord(recordFile)
		if err != nil {
			return err
		}
		g := readGate(lines, isReleased, hasPresentCode)
		if result, err := g.result(); result != "" || err != nil {
			fmt.Println(result)
			return err
		}
		fmt.Printf("%d of %d seeds have passed with this code; %d have run in all\n", g.clean, cleanSeeds, g.runs)
		seeds := unusedRange(lines, firstGateBlock, rand.Uint64N)
		seeds.End = seeds.First + uint64(cleanSeeds-g.clean)
		if failures := runSweep(commit, seeds, gateSweepTime, nil, sweep.NewProbeCounts()); len(failures) > 0 {
			return fmt.Errorf("failures at commit %s:\n\t%s", commit, strings.Join(failures, "\n\t"))
		}
	}
	return errors.New("interrupted: the same command continues")
}

// hasPresentCode reports whether a commit differs from the work tree only in documents.
func hasPresentCode(commit string) bool {
	return exec.Command("git", "diff", "--quiet", commit, "--", ".", ":!docs", ":!*.md").Run() == nil
}

// isReleased reports whether the tag of a release contains a commit.
func isReleased(commit string) bool {
	tags, err := exec.Command("git", "tag", "--list", "v[0-9]*", "--contains", commit).Output()
	return err == nil && len(tags) > 0
}
