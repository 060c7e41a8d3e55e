package workload

import (
	"strconv"
	"time"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/sim/cluster"
)

// QuotaParams are drawn for the quotas of a run.
type QuotaParams struct {
	Interval time.Duration // between two changes, at most
	Windows  int           // quota.window.num; with 1 there is no burst, and each request is throttled
}

func (QuotaParams) define() definition {
	return definition{
		help:     "quotas that are set and removed",
		conflict: onlyWithAllMetadata,
		draw:     drawQuotas,
		settings: func(k Params, _ cluster.Params) []config.Setting {
			return []config.Setting{{Key: "quota.window.num", Value: strconv.Itoa(k.Quotas.Windows)}}
		},
	}
}

// drawQuotas adds quotas to a fifth of the runs.
func drawQuotas(k *Params, seed uint64, _ Conditions, always bool) {
	rng := env.RandStream(seed, 0, "quotas")
	if rng.IntN(5) == 0 || always {
		k.Quotas = QuotaParams{Interval: time.Duration(200+rng.IntN(600)) * time.Millisecond, Windows: 1 + rng.IntN(2)}
	}
}
