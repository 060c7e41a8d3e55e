package workload

import (
	"time"

	"odradek/node/env"
	"odradek/sim/world"
)

// AdoptionParams let a run begin with the adoption of directories in Kafka's format. The simulator has no Kafka, so
// the nodes play its part first, and the way back gives them its files. The same clients work before, during and after
// the adoption, with one history. So all their checks cover the adopted records, producers, transactions and offsets.
type AdoptionParams struct {
	After time.Duration // for how long the clients work before the nodes are stopped
}

func (AdoptionParams) define() definition {
	return definition{
		help:     "the adoption of a cluster in Kafka's format, before the faults",
		conflict: onlyWithinGuarantees,
		draw:     drawAdoption,
	}
}

// drawAdoption adds an adoption to one run in twelve. Half of them are runs that are going to get transactions.
func drawAdoption(k *Params, seed uint64, _ Conditions, always bool) {
	rng, oneIn := env.RandStream(seed, 0, "adoption"), 18
	var other Params
	drawTransactions(&other, seed, Conditions{}, false)
	if other.HasTransactions() {
		oneIn = 6
	}
	if rng.IntN(oneIn) > 0 && !always {
		return
	}
	k.Adoption.After = 200*time.Millisecond + world.RandomBelow(rng, 400*time.Millisecond)
	k.Length -= min(2*k.Adoption.After, k.Length/3) // the clients also work before and during the adoption
}

// HasAdoption reports whether the run begins with an adoption.
func (k Params) HasAdoption() bool { return k.Adoption.After > 0 }

// BeforeAdoption returns the parameters with which the run begins. Until an adoption they lack the workloads that need
// features of Odradek, or with which "odradek adopt" refuses a node: for tiered topics, moves, or other voters.
func (k Params) BeforeAdoption() Params {
	if k.HasAdoption() {
		k.Tiered, k.Restores, k.Upgrade, k.Limits = TieredParams{}, RestoreParams{}, UpgradeParams{}, LimitParams{}
		k.Moves, k.Management, k.Hostile = MoveParams{}, ManagementParams{}, HostileParams{}
	}
	return k
}
