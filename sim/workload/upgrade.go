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
		phases: func(e *environment) phases {
			u := &upgrade{environment: e}
			return phases{start: u.start, beforeRestart: u.await, check: u.check}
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
	*environment
	isFinalized bool
}

func (u *upgrade) start() {
	at := u.params.Length * time.Duration(u.params.Upgrade.AfterPercent) / 100
	u.w.After(at/2, func() {
		req := u.request()
		req.ValidateOnly = true
		u.admin.client.send(u.admin.randomNode(), req, false, func(kmsg.Response, error) {})
	})
	u.w.After(at, func() {
		im := u.w.NewestImage()
		if im != nil && im.Level() != meta.LevelFirstRelease && !u.conditions.LosesQuorum { // a recovery finalizes
			u.reportError("admin-change: level %d is finalized after a request that only validates", im.Level())
		}
		u.finalize()
	})
}

// request returns a request that names the level, or the latest metadata.version as Kafka's tools do.
func (u *upgrade) request() *kmsg.UpdateFeaturesRequest {
	update := kmsg.UpdateFeaturesRequestFeatureUpdate{
		Feature: meta.LevelFeature, MaxVersionLevel: int16(meta.LatestLevel), UpgradeType: upgradeFeature,
	}
	if im := u.w.NewestImage(); im != nil && u.w.Rand.IntN(2) == 0 {
		update.Feature, update.MaxVersionLevel = "metadata.version", im.FeatureLevel("metadata.version")
	}
	req := &kmsg.UpdateFeaturesRequest{TimeoutMillis: 1000}
	req.Version, req.FeatureUpdates = u.randomVersion(req, 1), append(req.FeatureUpdates, update)
	return req
}

func (u *upgrade) finalize() {
	u.admin.client.send(u.admin.randomNode(), u.request(), false, func(resp kmsg.Response, err error) {
		u.isFinalized = err == nil && wire.ErrorCode(resp) == 0
		if !u.isFinalized {
			u.w.After(upgradeRetryDelay, u.finalize)
		}
	})
}

// check tries a downgrade through each broker. It must be refused, and the broker must have the latest level.
func (u *upgrade) check() error {
	if u.conditions.LosesMetadata {
		return nil
	}
	downgrade := &kmsg.UpdateFeaturesRequest{Version: 2, TimeoutMillis: 1000}
	downgrade.FeatureUpdates = []kmsg.UpdateFeaturesRequestFeatureUpdate{
		{Feature: meta.LevelFeature, MaxVersionLevel: int16(meta.LevelFirstRelease), UpgradeType: downgradeFeature},
	}
	isDescribed := u.onEachBroker(func(s *metadataSession, done func()) {
		s.send(downgrade, func(result kmsg.Response) {
			s.send(new(apiVersionsRequest), func(versions kmsg.Response) {
				level := finalizedLevel(versions, meta.LevelFeature)
				if level != int16(meta.LatestLevel) || wire.ErrorCode(result) == 0 {
					u.reportError("admin-state: node %d has level %d, and responds to a downgrade with %s",
						s.conn.n.Index(), level, asJSON(result))
				}
				done()
			})
		})
	})
	return errorUnless(isDescribed, "the finalized level could not be described")
}

func (u *upgrade) await() error {
	isFinalized := u.w.RunUntil(phaseTimeout, func() bool { return u.isFinalized })
	return errorUnless(isFinalized, "the upgrade could not be finalized")
}
