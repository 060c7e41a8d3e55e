package workload

import (
	"cmp"
	"time"

	"odradek/node/env"
)

// HostileParams are drawn for the hostile client of a run.
type HostileParams struct {
	Interval time.Duration // between two requests, at most
}

func (HostileParams) define() definition {
	return definition{
		help:     "a tenant who sends extreme and malformed requests",
		conflict: func(c Conditions) string { return cmp.Or(onlyWithinGuarantees(c), onlyWithAllMetadata(c)) },
		draw:     drawHostile,
		settings: aclSettings,
	}
}

// drawHostile adds a hostile client to a tenth of the runs.
func drawHostile(k *Params, seed uint64, _ Conditions, always bool) {
	rng := env.RandStream(seed, 0, "hostile client")
	if rng.IntN(10) == 0 || always {
		k.Hostile.Interval = time.Duration(2+rng.IntN(20)) * time.Millisecond
	}
}
