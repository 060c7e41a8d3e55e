package main

import (
	"math/rand/v2"
	"slices"

	"odradek/sim/tracing"
)

// variant is a trace with an error in one line.
type variant struct {
	trace, line int // indexes
	kind        kind
	instead     tracing.Line
}

// kind is a kind of error.
type kind string

const (
	stepDropped         kind = "one step dropped"
	highWatermarkRaised kind = "one high watermark raised"
	epochChanged        kind = "one epoch changed"
	memberAdded         kind = "one ISR member added"
)

var kinds = []kind{stepDropped, highWatermarkRaised, epochChanged, memberAdded}

// tlaName returns the name used in IsrTraces.tla.
func (k kind) tlaName() string {
	if k == stepDropped {
		return "drop"
	}
	return "replace"
}

// drawVariants draws up to each variants of every kind.
func drawVariants(rng *rand.Rand, traces []tracing.Trace, each int) (all []variant) {
	for _, k := range kinds {
		var candidates []variant
		for i := range traces {
			for j := range traces[i].Lines {
				if instead, ok := k.apply(&traces[i], j); ok {
					candidates = append(candidates, variant{i, j, k, instead})
				}
			}
		}
		rng.Shuffle(len(candidates), func(i, j int) { candidates[i], candidates[j] = candidates[j], candidates[i] })
		all = append(all, candidates[:min(each, len(candidates))]...)
	}
	return all
}

// apply returns a copy of a line with the error, or false if the line does not allow it. The
// recorded state and the actions' arguments are changed consistently.
func (k kind) apply(t *tracing.Trace, at int) (tracing.Line, bool) {
	l := cloneLine(t.Lines[at])
	switch k {
	case stepDropped:
		return l, isBuiltOn(t, at)
	case highWatermarkRaised:
		isRaised := raiseHighWatermark(&l)
		return l, isRaised && !learnsReachedWatermark(l, t.Lines[:at])
	case epochChanged:
		return l, changeEpoch(&l)
	}
	return l, addISRMember(&l, len(t.Brokers))
}

// isBuiltOn reports whether the replica of a line takes another step before it crashes or the trace ends. If not,
// the trace may be a behaviour without that line, too.
func isBuiltOn(t *tracing.Trace, at int) bool {
	if len(t.Lines[at].Actions) == 0 {
		return false
	}
	replica := t.Lines[at].Actions[0].Replica
	for _, l := range t.Lines[at+1:] {
		for _, a := range l.Actions {
			if a.Replica == replica {
				return a.Name != "Crash" && a.Name != "LoseStorage"
			}
		}
	}
	return false
}

func cloneLine(l tracing.Line) tracing.Line {
	l.Actions, l.After = slices.Clone(l.Actions), slices.Clone(l.After)
	for i := range l.Actions {
		l.Actions[i].Args, l.Actions[i].Set = slices.Clone(l.Actions[i].Args), slices.Clone(l.Actions[i].Set)
	}
	return l
}

// raiseHighWatermark increases a replica's recorded high watermark by one. It returns false if the
// line records none, or a crash, which may leave any older value.
func raiseHighWatermark(l *tracing.Line) bool {
	if slices.ContainsFunc(l.Actions, func(a tracing.Action) bool { return a.Name == "Crash" }) {
		return false
	}
	for i := range l.After {
		c := &l.After[i]
		if c.Var != "hw" {
			continue
		}
		c.N++
		for j := range l.Actions {
			a := &l.Actions[j]
			if a.Replica == c.Replica && (a.Name == "AdvanceHW" || a.Name == "LearnHW") && a.Args[0] == c.N-1 {
				a.Args[0]++
			}
		}
		return true
	}
	return false
}

// learnsReachedWatermark reports whether a follower learns a high watermark that a replica had on an earlier line. That
// is no error: a follower may learn any one up to that of its leader.
func learnsReachedWatermark(l tracing.Line, earlier []tracing.Line) bool {
	highest := 0
	for _, line := range earlier {
		for _, c := range line.After {
			if c.Var == "hw" {
				highest = max(highest, c.N)
			}
		}
	}
	isReached := func(a tracing.Action) bool { return a.Name == "LearnHW" && a.Args[0] <= highest }
	return slices.ContainsFunc(l.Actions, isReached)
}

// changeEpoch increases the leader epoch of a new partition state, or the partition epoch that a
// replica applies. It returns false if the line has neither.
func changeEpoch(l *tracing.Line) bool {
	for i := range l.After {
		switch c := &l.After[i]; {
		case c.Var == "metalog":
			c.Entry.LeaderEpoch++
			return true
		case c.Var == "applied" && c.N > 0:
			c.N++
			l.Actions = append([]tracing.Action{{Name: "Apply", Replica: c.Replica}}, l.Actions...)
			return true
		}
	}
	return false
}

// addISRMember adds a replica to a recorded ISR. It returns false if the line records no ISR that
// lacks a replica.
func addISRMember(l *tracing.Line, replicas int) bool {
	for i := range l.After {
		c := &l.After[i]
		if c.Var != "metalog" && c.Var != "view" {
			continue
		}
		for r := 1; r <= replicas; r++ {
			if !slices.Contains(c.Entry.ISR, r) {
				c.Entry.ISR = append(slices.Clone(c.Entry.ISR), r)
				slices.Sort(c.Entry.ISR)
				return true
			}
		}
	}
	return false
}
