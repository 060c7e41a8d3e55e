package workload

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/wire"
	"odradek/sim/cluster"
)

// In a run with an upgrade the cluster starts at the level of the first release, as after the binaries were replaced.
// The admin client finalizes the latest level while the other clients work. It repeats the request until it succeeds,
// which it must when the faults have ended. Package invariant checks what the nodes write before that.

// upgradeRetryDelay is the time between two attempts to finalize.
const upgradeRetryDelay = 200 * time.Millisecond

// upgradeParams are drawn for the upgrade of a run.
type upgradeParams struct {
	AfterPercent int // of Params.Length, the first attempt is made
}

func (upgradeParams) define() definition {
	return definition{
		help: "an upgrade that is finalized during the run",
		draw: drawUpgrade,
		settings: func(Params, cluster.Params) []config.Setting {
			return []config.Setting{cluster.Number("odradek.initial.version", int64(meta.LevelFirstRelease))}
		},
		phases: func(d *Driver) phases {
			u := &upgrade{Driver: d}
			return phases{start: u.start, beforeRestart: u.await}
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

// upgrade finalizes the latest level.
type upgrade struct {
	*Driver
	isFinalized bool
}

func (u *upgrade) start() {
	u.w.After(u.params.Length*time.Duration(u.params.Upgrade.AfterPercent)/100, u.finalize)
}

func (u *upgrade) finalize() {
	req := &kmsg.UpdateFeaturesRequest{Version: 2, TimeoutMillis: 1000}
	req.FeatureUpdates = []kmsg.UpdateFeaturesRequestFeatureUpdate{
		{Feature: meta.LevelFeature, MaxVersionLevel: int16(meta.LatestLevel), UpgradeType: 1},
	}
	u.admin.client.send(u.admin.randomNode(), req, false, func(resp kmsg.Response, err error) {
		u.isFinalized = err == nil && wire.ErrorCode(resp) == 0
		if !u.isFinalized {
			u.w.After(upgradeRetryDelay, u.finalize)
		}
	})
}

func (u *upgrade) await() error {
	isFinalized := u.w.RunUntil(phaseTimeout, func() bool { return u.isFinalized })
	return errorUnless(isFinalized, "the upgrade could not be finalized")
}
