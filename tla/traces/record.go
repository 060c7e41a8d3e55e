package main

import (
	"odradek/faults"
	"odradek/node/env"
	"odradek/sim"
	"odradek/sim/campaign"
	"odradek/sim/production"
	"odradek/sim/tracing"
	"odradek/sim/world"
)

// record runs a seed of a campaign and returns its traces. Features that the specification does
// not model are disabled.
func record(seed uint64, c campaign.Campaign) []tracing.Trace {
	k, plan := drawRun(seed, c)
	r := tracing.NewRecorder(seed, k)
	sim.Run(seed, recordedOptions(sim.RunOptions{Params: &k, Plan: plan, New: production.New}, r))
	return r.Traces()
}

func drawRun(seed uint64, c campaign.Campaign) (campaign.Params, faults.Plan) {
	k := tracing.SimplifyParams(c.DrawBase(seed))
	return k, tracing.SimplifyPlan(k.DrawBasePlan(seed))
}

// recordedOptions returns options with which r records the run.
func recordedOptions(o sim.RunOptions, r *tracing.Recorder) sim.RunOptions {
	o.NewInspector = r.WrapInspector(nil)
	o.New = func(k campaign.Params, b world.Boot) []env.Machine { return r.WrapMachines(b, production.New(k, b)) }
	return o
}
