package sweep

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

// Spec is what determines a run besides its seed. Workers get it as JSON.
type Spec struct {
	Campaign     campaign.Campaign
	Forced       campaign.Forced
	Params       *campaign.Params // nil: drawn
	Plan         faults.Plan      // nil: drawn
	NoInvariants bool

	LogTo, TraceTo io.Writer `json:"-"`
}

// Options returns the options of sim.Run.
func (s Spec) Options() sim.RunOptions {
	o := sim.RunOptions{
		New: production.New, Campaign: s.Campaign, Forced: s.Forced, Params: s.Params, Plan: s.Plan,
		LogTo: s.LogTo, TraceTo: s.TraceTo,
	}
	if !s.NoInvariants {
		o.NewInspector = invariant.ForCampaign(s.Campaign)
	}
	return o
}

// With returns the spec of a run whose parameters and faults were not drawn from its seed.
func (s Spec) With(v sim.Verdict) Spec {
	s.Params, s.Plan = &v.Params, append(faults.Plan{}, v.Plan...)
	return s
}

// Command returns the command that runs a seed.
func (s Spec) Command(seed uint64) string {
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
