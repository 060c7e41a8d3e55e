package client

import (
	"slices"
	"time"

	"odradek/faults"
	"odradek/node/machine"
	"odradek/sim/exemption"
)

// clockTolerance is the largest error of a clock that a node may use as it is. A reading of another clock has an error
// of its own.
const clockTolerance = machine.ClockTolerance*time.Millisecond + machine.ClockTimeout

// clockFaults sums up what a plan does to the wall clocks.
type clockFaults struct {
	wrong         int           // nodes whose clocks jump
	ahead         time.Duration // the most that a clock may be ahead
	hasSmallError bool          // the time of a node may be wrong, but within the tolerance
}

func clockFaultsOf(plan faults.Plan) (c clockFaults) {
	errorsOf := map[int][]time.Duration{} // by node: the sums of any of its jumps, since their order is unknown
	for _, f := range plan {
		if f.Kind != faults.Clock {
			continue
		}
		for _, before := range append([]time.Duration{0}, errorsOf[f.On]...) {
			sum := before + f.Delay
			errorsOf[f.On] = append(errorsOf[f.On], sum)
			c.ahead = max(c.ahead, sum)
			c.hasSmallError = c.hasSmallError || (sum != 0 && sum.Abs() <= clockTolerance)
		}
	}
	// Between two comparisons a node with a wrong wall clock follows its monotonic clock.
	fallsBehind := func(f faults.Fault) bool { return f.Kind == faults.Drift && f.Delay < 0 && errorsOf[f.On] != nil }
	c.wrong, c.hasSmallError = len(errorsOf), c.hasSmallError || slices.ContainsFunc(plan, fallsBehind)
	return c
}

// ExpiresOnTime reports whether no wrong clock can delay a deletion.
func (e *Env) ExpiresOnTime() bool { return !e.Exempts(exemption.LateDeletion, e.clocks.wrong > 0) }

// HasRightMajority reports whether each node can learn the time from most of the clocks.
func (e *Env) HasRightMajority() bool {
	return !e.Exempts(exemption.WrongMajority, 2*e.clocks.wrong >= len(e.World.Nodes())) &&
		!e.World.Exemptions.Has(exemption.TooFewClocks) // package invariant notices that
}

// OutvotesWrongClocks reports whether nothing may expire early, not even by a second.
func (e *Env) OutvotesWrongClocks() bool {
	return e.HasRightMajority() && !e.Exempts(exemption.ClockTolerance, e.clocks.hasSmallError)
}

// ClockLead returns by how much the time that a node stores may be ahead, if HasRightMajority.
func (e *Env) ClockLead() time.Duration {
	if !e.Exempts(exemption.LatestTime, e.clocks.wrong > 0) {
		return 0
	}
	return e.clocks.ahead + clockTolerance
}

// ClockLag returns by how much the time that a node stores may be behind, if HasRightMajority.
func (e *Env) ClockLag() time.Duration {
	if !e.Exempts(exemption.ClockTolerance, e.clocks.hasSmallError) {
		return 0
	}
	return clockTolerance
}

// IsStoredTime reports whether a node may store a time for an event between from and to. All are in ms since the Unix
// epoch.
func (e *Env) IsStoredTime(stored, from, to int64) bool {
	switch {
	case from <= stored && stored <= to, !e.HasRightMajority():
		return true
	case stored < from:
		return stored >= from-e.ClockLag().Milliseconds()
	}
	return stored <= to+e.ClockLead().Milliseconds()
}
