package search_test

import (
	"testing"

	"odradek/faults"
	"odradek/node/env"
	"odradek/sim"
	"odradek/sim/campaign"
	"odradek/sim/internal/modelbroker"
	"odradek/sim/search"
	"odradek/sim/world"
)

// violationUnderFaults returns a failing run of modelBroker with at least four faults.
func violationUnderFaults(t *testing.T) (sim.Verdict, sim.RunOptions) {
	for seed := range uint64(60) {
		o := modelbroker.Options(seed, true)
		o.Params.Ending = ""
		v := sim.Run(seed, o)
		if v.Outcome == sim.Violation && len(v.Plan) >= 4 && len(v.Params.Workload.Log.Producers) > 1 {
			return v, o
		}
	}
	t.Fatal("no seed failed under four faults")
	return sim.Verdict{}, sim.RunOptions{}
}

func TestShrinkingKeepsTheCause(t *testing.T) {
	v, o := violationUnderFaults(t)
	runs := 0
	small := search.Shrink(v, o, search.ShrinkOptions{Progress: func(n int, least sim.Verdict) {
		runs = n
		if !least.SameFailure(v) {
			t.Errorf("%v is another failure than %v", least.FailureNames(), v.FailureNames())
		}
	}})
	k := small.Params
	clients := len(k.Workload.Log.Producers) + len(k.Workload.Log.Consumers)
	if !small.SameFailure(v) || len(small.Plan) != 1 || clients > 2 ||
		k.Workload.Length >= v.Params.Workload.Length/2 || k.Workload.Admin.Interval > 0 {
		t.Errorf("%v with\n%v%v\nis left of\n%v%v", small.FailureNames(), small.Plan, k, v.Plan, v.Params)
	}
	if runs > 400 {
		t.Errorf("it took %d runs", runs)
	}
	o.Params, o.Plan = &k, small.Plan.Without(0, 1)
	if sim.Run(small.Seed, o).Outcome != sim.Passed {
		t.Errorf("the fault is superfluous: %v", small.Plan)
	}
}

func TestShrinkingGivesTheSameEachTimeWithinItsBound(t *testing.T) {
	v, o := violationUnderFaults(t)
	runs := 0
	make := o.New
	o.New = func(k campaign.Params, b world.Boot) []env.Machine {
		if b.Incarnation == 0 {
			runs++
		}
		return make(k, b)
	}
	limits := search.ShrinkOptions{MaxRuns: 60}
	one, other := search.Shrink(v, o, limits), search.Shrink(v, o, limits)
	if one.Hash != other.Hash || one.Params.String() != other.Params.String() ||
		one.Plan.String() != other.Plan.String() {
		t.Errorf("seed %d %v%v and\nseed %d %v%v", one.Seed, one.Params, one.Plan, other.Seed, other.Params, other.Plan)
	}
	if runs > 120 {
		t.Errorf("%d runs", runs)
	}
}

func TestShrunkRunsFailAgainFromTheirText(t *testing.T) {
	v, o := violationUnderFaults(t)
	small := search.Shrink(v, o, search.ShrinkOptions{MaxRuns: 60})
	k, err := campaign.ParseParams(small.Params.String())
	plan, err2 := faults.Parse(small.Plan.OneLine())
	if err != nil || err2 != nil {
		t.Fatal(err, err2)
	}
	o.Params, o.Plan = &k, plan
	if again := sim.Run(small.Seed, o); again.Hash != small.Hash || again.Reason != small.Reason {
		t.Errorf("%x and %x", small.Hash, again.Hash)
	}
}
