package workload

import (
	"fmt"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/sim/cluster"
)

// LookupParams are the parameters of the clients in package lookups.
type LookupParams struct {
	Rounds int // of each client in a run, about
	Racks  int `json:",omitzero"` // of the brokers; leaders direct consumers to their racks (KIP-392). 0: none
}

func (LookupParams) define() definition {
	return definition{
		help:     "lookups of offsets, leader epochs and producers, and fetches from followers",
		conflict: lookupConflict,
		draw:     drawLookups,
		settings: func(k Params, _ cluster.Params) []config.Setting {
			if k.Lookups.Racks == 0 {
				return nil
			}
			const selector = "org.apache.kafka.common.replica.RackAwareReplicaSelector"
			return []config.Setting{{Key: "replica.selector.class", Value: selector}}
		},
		simplifications: func(Params) []func(*Params) {
			return []func(*Params){func(k *Params) { k.Lookups.Racks = 0 }}
		},
	}
}

func lookupConflict(c Conditions) string {
	if c.FlipsRecords {
		return "its checks rely on the offsets and leader epochs of batches, which no checksum covers"
	}
	return onlyWithinGuarantees(c)
}

// drawLookups adds the clients to a third of the runs.
func drawLookups(k *Params, seed uint64, c Conditions, always bool) {
	rng := env.RandStream(seed, 0, "lookups")
	if rng.IntN(3) > 0 && !always {
		return
	}
	k.Lookups.Rounds = 20 + rng.IntN(30)
	if c.Cluster.Brokers > 1 && rng.IntN(2) == 0 {
		k.Lookups.Racks = 2
	}
}

// RackOf returns the rack of the node with an index, or "".
func (k LookupParams) RackOf(node int) string {
	if k.Racks == 0 {
		return ""
	}
	return fmt.Sprintf("rack-%d", node%k.Racks)
}

// RackSettings returns the rack of the node with an index, if it has one.
func (k LookupParams) RackSettings(node int) []config.Setting {
	if k.Racks == 0 {
		return nil
	}
	return []config.Setting{{Key: "broker.rack", Value: k.RackOf(node)}}
}
