package workload

import (
	"cmp"

	"odradek/node/env"
)

// LimitParams are drawn for the limits of a topic prefix.
type LimitParams struct {
	Records    int // at which the limit for bytes is reached, with all replicas
	Partitions int // the limit
}

func (LimitParams) define() definition {
	return definition{
		help: "a topic prefix with limits for its partitions and bytes",
		conflict: func(c Conditions) string {
			if c.HasLatentDamage {
				return "its checks assume that each replica has its whole size"
			}
			return cmp.Or(onlyWithinGuarantees(c), onlyWithAllMetadata(c))
		},
		draw: drawLimits,
	}
}

// drawLimits adds limits to a sixth of the runs.
func drawLimits(k *Params, seed uint64, _ Conditions, always bool) {
	rng := env.RandStream(seed, 0, "limits")
	if rng.IntN(6) == 0 || always {
		k.Limits = LimitParams{Records: 10 + rng.IntN(30), Partitions: 2 + rng.IntN(4)}
	}
}
