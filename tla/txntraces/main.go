package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"slices"

	"odradek/tla/tlc"
)

// tracesPerRun is how many traces one run of TLC checks.
const tracesPerRun = 40

func main() {
	seeds := flag.String("seeds", "0..5", "seeds to run, A..B")
	specs := flag.String("specs", "tla", "directory of the specifications")
	flag.Parse()
	if err := run(context.Background(), *seeds, *specs); err != nil {
		fmt.Fprintln(os.Stderr, "txntraces:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, seeds, specs string) error {
	tool, err := tlc.Find(ctx)
	if err != nil {
		return tlc.Skip("txntraces", err)
	}
	traces, err := recordSeeds(seeds)
	if err != nil {
		return err
	}
	var accepted []int
	for some := range slices.Chunk(traces, tracesPerRun) {
		lines, err := acceptedLines(ctx, tool, specs, some)
		if err != nil {
			return err
		}
		accepted = append(accepted, lines...)
	}
	return report(traces, accepted)
}

// recordSeeds returns the traces of the seeds A..B.
func recordSeeds(seeds string) (all []*trace, err error) {
	var seed, end uint64
	if _, err := fmt.Sscanf(seeds, "%d..%d", &seed, &end); err != nil {
		return nil, fmt.Errorf("seeds %q are not of the form A..B", seeds)
	}
	for ; seed < end; seed++ {
		byID, err := recordRun(seed).traces()
		if err != nil {
			return nil, fmt.Errorf("seed %d: %w", seed, err)
		}
		for _, id := range slices.Sorted(maps.Keys(byID)) {
			t := byID[id]
			t.add("Results", "")
			t.name, t.requests = fmt.Sprintf("seed %d, producer %d", seed, id), nil
			all = append(all, t)
		}
	}
	return all, nil
}

// report prints where traces were rejected, and how often each action was accepted.
func report(traces []*trace, accepted []int) error {
	actions, rejected := map[string]int{}, 0
	for i, t := range traces {
		n := accepted[i]
		for _, l := range t.lines[:n] {
			actions[l.action]++
		}
		if n < len(t.lines) {
			rejected++
			fmt.Printf("%s: line %d is rejected: %v\n  after %v\n", t.name, n+1, t.lines[n], t.lines[max(0, n-8):n])
		}
	}
	fmt.Printf("%d of %d traces accepted; actions: %v\n", len(traces)-rejected, len(traces), actions)
	switch {
	case rejected > 0:
		return errors.New("some traces were rejected")
	case actions["Complete"] == 0:
		return errors.New("the runs have no complete transaction")
	}
	return nil
}
