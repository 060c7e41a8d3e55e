package workload

import (
	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/sim/cluster"
)

// UpgradeParams are drawn for the upgrade of a run.
type UpgradeParams struct {
	AfterPercent int // of Params.Length, the first attempt is made
}

func (UpgradeParams) define() definition {
	return definition{
		help: "an upgrade that is finalized during the run",
		draw: drawUpgrade,
		settings: func(Params, cluster.Params) []config.Setting {
			return []config.Setting{cluster.Number("odradek.initial.version", int64(meta.LatestLevel))}
		},
	}
}

// drawUpgrade adds an upgrade to a fifth of the runs.
func drawUpgrade(k *Params, seed uint64, _ Conditions, always bool) {
	rng := env.RandStream(seed, 0, "upgrade")
	if rng.IntN(5) == 0 || always {
		k.Upgrade.AfterPercent = 1 + rng.IntN(100)
	}
}
