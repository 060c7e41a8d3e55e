package sim

import (
	"odradek/faults"
	"odradek/node/env"
)

// paramsOf returns the parameters of a run. Each feature is drawn from a random stream of its own,
// so that a new one changes few seeds.
func (o RunOptions) paramsOf(seed uint64) Params {
	if o.Params != nil {
		return *o.Params
	}
	draw := DrawCampaign
	if o.Forced.Small {
		draw = drawSmall
	}
	k := draw(env.RandStream(seed, 0, "knobs"), o.Campaign)
	o.Forced.apply(seed, &k)
	k.drawFileDamage(env.RandStream(seed, 0, "damaged files"))
	k.drawACLs(seed)
	k.drawQuotas(seed)
	k.drawTransactions(seed, o.Forced.Transactions)
	k.drawExpiry(env.RandStream(seed, 0, "expiry"))
	k.drawCompaction(seed, o.Forced.Compaction)
	k.Triggers = k.Faults && k.Campaign == "" && !k.Losses.DamagedFiles && env.RandStream(seed, 0, "triggers").IntN(2) == 0
	return k
}

// planOf returns the faults of a run.
func (o RunOptions) planOf(seed uint64, k Params) faults.Plan {
	if o.Plan != nil {
		return o.Plan
	}
	plan := DrawPlan(env.RandStream(seed, 0, "faults"), k)
	if k.Losses.DamagedFiles && k.Campaign == "" {
		plan = append(plan, fileDamagePlan(env.RandStream(seed, 0, "damage of files"), k)...)
	}
	if k.Campaign == Files {
		plan = append(plan, quorumPlan(env.RandStream(seed, 0, "damage of the quorum"), k)...)
	}
	if k.Triggers {
		plan = append(plan, drawTriggeredFaults(env.RandStream(seed, 0, "faults with triggers"), k)...)
		plan = append(plan, drawCleanerFaults(env.RandStream(seed, 0, "faults of the cleaner"), k)...)
		plan = append(plan, drawMarkerFaults(env.RandStream(seed, 0, "faults at markers"), k)...)
	}
	return plan
}
