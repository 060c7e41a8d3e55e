package main

import (
	"fmt"
	"io"
	"os"

	"odradek/faults"
	"odradek/sim"
	"odradek/sim/campaign"
	"odradek/sim/invariant"
	"odradek/sim/production"
)

// runSpec is what determines a run besides its seed. Workers get it as JSON.
type runSpec struct {
	Campaign     campaign.Campaign
	Forced       campaign.Forced
	Params       *campaign.Params // nil: drawn
	Plan         faults.Plan      // nil: drawn
	NoInvariants bool

	logTo, traceTo io.Writer
}

func (s runSpec) options() sim.RunOptions {
	o := sim.RunOptions{
		New: production.New, Campaign: s.Campaign, Forced: s.Forced, Params: s.Params, Plan: s.Plan,
		LogTo: s.logTo, TraceTo: s.traceTo,
	}
	if !s.NoInvariants {
		o.NewInspector = invariant.ForCampaign(s.Campaign)
	}
	return o
}

// with returns the spec of a run whose parameters and faults were not drawn from its seed.
func (s runSpec) with(v sim.Verdict) runSpec {
	s.Params, s.Plan = &v.Params, append(faults.Plan{}, v.Plan...)
	return s
}

// command returns the command that runs a seed.
func (s runSpec) command(seed uint64) string {
	text := fmt.Sprintf("%s sim --seed %d", os.Args[0], seed)
	add := func(isSet bool, flag string) {
		if isSet {
			text += " --" + flag
		}
	}
	add(s.NoInvariants, "no-invariants")
	add(s.Plan != nil, "plan '"+s.Plan.OneLine()+"'")
	if s.Params != nil {
		return text + " --params '" + s.Params.String() + "'"
	}
	add(s.Campaign != campaign.Default, "campaign "+s.Campaign.String())
	add(s.Forced.Small, "small")
	add(s.Forced.Journal, "journal")
	for _, name := range s.Forced.Workloads {
		add(true, name)
	}
	return text
}
