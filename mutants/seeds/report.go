package main

import (
	"odradek/mutants/switches"
	"odradek/sim"
)

// report describes a run for a survey of mutants.
type report struct {
	Hash    uint64
	Finding string // "" if the run has passed
	Reached []int  // the numbers of the mutants that would have run
}

func reportOf(v sim.Verdict) report {
	r := report{Hash: v.Hash}
	if v.IsFailure() {
		r.Finding = v.Finding()
	}
	for number, isReached := range switches.IsReached {
		if isReached {
			r.Reached = append(r.Reached, number)
		}
	}
	return r
}
