package workload

import "odradek/node/env"

// FencingParams are the parameters of the clients in package fencing.
type FencingParams struct {
	Steps int // of each producer in a run, about
}

func (FencingParams) define() definition {
	return definition{
		help:     "producers that repeat or skip sequence numbers, use old epochs, and send invalid batches",
		conflict: onlyWithinGuarantees,
		draw:     drawFencing,
	}
}

// drawFencing adds the producers to most runs with transactions, and to a sixth of the others.
func drawFencing(k *Params, seed uint64, _ Conditions, always bool) {
	rng := env.RandStream(seed, 0, "fencing")
	if n := rng.IntN(6); n == 0 || (n < 5 && k.HasTransactions()) || always {
		k.Fencing.Steps = 40 + rng.IntN(60)
	}
}
