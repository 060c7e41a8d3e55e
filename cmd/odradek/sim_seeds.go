package main

import (
	"cmp"
	"fmt"
	"iter"
	"maps"
	"math"
	"os"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"odradek/sim"
	"odradek/sim/search"
)

// parallelism returns how many seeds run at the same time: one if their output would be
// interleaved.
func (c *simCmd) parallelism() uint64 {
	if c.Logs || c.Trace || c.Profile != "" {
		return 1
	}
	return cmp.Or(c.Jobs, uint64(runtime.GOMAXPROCS(0)))
}

// runSeeds runs the seeds in order and stops at the first failure, whose command it returns as the
// error.
func (c *simCmd) runSeeds(o sim.RunOptions) error {
	first, last, err := parseSeedRange(c.Seeds)
	if err != nil {
		return err
	}
	if c.For > 0 && (c.Seeds == "" || first == last) {
		last = math.MaxUint64
	}
	start, shown := time.Now(), time.Now()
	reached, ran := map[string]int{}, 0
	var storage lossTally
	for v := range c.runs(first, last, o) {
		storage.add(v)
		if isFailure(v) {
			printVerdict(v)
			return c.reportFailure(v, o)
		}
		ran++
		for mark, n := range v.Coverage {
			reached[mark] += n
		}
		if c.Hashes {
			fmt.Printf("%d %016x %016x\n", v.Seed, v.Hash, v.MessageHash)
		}
		if time.Since(shown) > 5*time.Second {
			shown = time.Now()
			fmt.Fprintf(os.Stderr, "seed %d of %d..%d, %.0f a second\n", v.Seed, first, last, float64(ran)/time.Since(start).Seconds())
		}
		if c.For > 0 && time.Since(start) > c.For {
			break
		}
	}
	fmt.Fprintf(os.Stderr, "%d seeds passed in %v\n", ran, time.Since(start).Round(time.Millisecond))
	for _, mark := range slices.Sorted(maps.Keys(reached)) {
		fmt.Fprintf(os.Stderr, "%8d  %s\n", reached[mark], mark)
	}
	return storage.check(o.Campaign)
}

// runs yields the verdicts of the seeds in order, or those of a guided search with as many runs. The search
// uses one core.
func (c *simCmd) runs(first, last uint64, o sim.RunOptions) iter.Seq[sim.Verdict] {
	if !c.Guided {
		return c.runInOrder(first, last, o)
	}
	return func(yield func(sim.Verdict) bool) {
		s := search.NewGuided(first, o)
		for left := last - first; left > 0 && yield(s.Run()); left-- {
		}
	}
}

// parseSeedRange parses a range A..B of seeds; B is not included. The default is 0..100.
func parseSeedRange(text string) (first, last uint64, err error) {
	a, b, ok := strings.Cut(cmp.Or(text, "0..100"), "..")
	first, err = strconv.ParseUint(a, 10, 64)
	if err == nil && ok {
		last, err = strconv.ParseUint(b, 10, 64)
	}
	if err != nil || !ok || last < first {
		return 0, 0, fmt.Errorf("seeds %q are not of the form A..B", text)
	}
	return first, last, nil
}
