package search

import (
	"cmp"
	"time"

	"odradek/faults"
	"odradek/sim"
	"odradek/sim/campaign"
)

// ShrinkOptions limit the search for a smaller failing run.
type ShrinkOptions struct {
	MaxRuns int // 0: 1,000
	// how many seeds are tried with each smaller input, because it draws other numbers; 0: 4
	Seeds    int
	Progress func(runs int, least sim.Verdict) // called for each smaller run that fails; may be nil
}

// Shrink searches for the smallest run that fails in the same way as v (SameFailure): with
// fewer faults, clients, nodes and partitions, less time, and default values for the parameters.
// It keeps each change with which the run still fails:
//
//	+--> default parameters --> fewer faults --> fewer nodes, clients, topics, less time --> weaker faults --+
//	`------------------------------- until no change is left ------------------------------------------'
//
// The result has its own seed, parameters and plan, with which it can be repeated. Shrink is
// deterministic.
func Shrink(failing sim.Verdict, options sim.RunOptions, limits ShrinkOptions) sim.Verdict {
	s := &shrinker{smallest: failing, options: options, limits: limits}
	s.runsLeft, s.seeds = cmp.Or(limits.MaxRuns, 1000), cmp.Or(limits.Seeds, 4)
	for again := true; again; {
		again = s.simplifyParams() // first, because such runs are short and depend less on chance
		again = s.removeChunks(func() int { return len(s.smallest.Plan) }, s.tryWithout) || again
		again = s.reduceWorkload() || again
		again = s.weakenFaults() || again
	}
	return s.smallest
}

// shrinker is the state of Shrink.
type shrinker struct {
	smallest sim.Verdict // the smallest failing run so far
	options  sim.RunOptions
	limits   ShrinkOptions
	runsLeft int // before the search ends
	runs     int // so far
	seeds    int
}

// try runs the parameters and the plan with the current seed and some that follow. If one run fails
// in the same way, it becomes the smallest run, and try returns true.
func (s *shrinker) try(k campaign.Params, p faults.Plan) bool {
	s.options.Params, s.options.Plan = &k, append(faults.Plan{}, p...) // nil would mean that faults are drawn
	for i := 0; i < s.seeds && s.runsLeft > 0; i++ {
		s.runsLeft--
		s.runs++
		v := sim.Run(s.smallest.Seed+uint64(i), s.options)
		if !v.SameFailure(s.smallest) {
			continue
		}
		s.smallest = v
		if s.limits.Progress != nil {
			s.limits.Progress(s.runs, v)
		}
		return true
	}
	return false
}

// removeChunks calls take for the whole list, then for its halves, and so on down to single
// elements (as delta debugging does). take returns whether the change was kept; the list may be
// shorter afterwards.
func (s *shrinker) removeChunks(length func() int, take func(from, to int) bool) (taken bool) {
	for size := length(); size > 0; size /= 2 {
		for from := 0; from < length(); {
			had, to := length(), min(from+size, length())
			if !take(from, to) {
				from = to
				continue
			}
			taken = true
			if length() == had {
				from = to
			}
		}
	}
	return taken
}

// tryWithout tries the plan without the faults from index from to to-1, and reports whether the run
// still fails.
func (s *shrinker) tryWithout(from, to int) bool {
	return s.try(s.smallest.Params, s.smallest.Plan.Without(from, to))
}

// weakenFaults makes faults happen earlier, halves their duration, and rounds their times. It
// reports whether it changed any.
func (s *shrinker) weakenFaults() (any bool) {
	for i := range s.smallest.Plan {
		for _, change := range []func(faults.Fault) (faults.Fault, bool){faults.Fault.Earlier, faults.Fault.Weaker} {
			for {
				f, ok := change(s.smallest.Plan[i])
				if !ok || !s.try(s.smallest.Params, s.smallest.Plan.Replace(i, f)) {
					break
				}
				any = true
			}
		}
		for _, unit := range []time.Duration{
			time.Second, 100 * time.Millisecond, 10 * time.Millisecond, time.Millisecond,
		} {
			f, ok := s.smallest.Plan[i].Rounded(unit)
			if ok && s.try(s.smallest.Params, s.smallest.Plan.Replace(i, f)) {
				any = true
				break
			}
		}
	}
	return any
}
