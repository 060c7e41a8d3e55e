package upgrade

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/meta"
	"odradek/node/wire"
	"odradek/sim/exemption"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
)

// upgradeRetryDelay is the time between two attempts to finalize.
const upgradeRetryDelay = 200 * time.Millisecond

// Phases returns what the clients do in a run.
func Phases(e *client.Env) client.Phases {
	u := &upgrade{Env: e}
	return client.Phases{Start: u.start, BeforeRestart: u.await, Check: u.check}
}

// upgrade finalizes meta.TestLevel.
type upgrade struct {
	*client.Env
	isFinalized bool
}

func (u *upgrade) start() {
	at := u.Params.Length * time.Duration(u.Params.Upgrade.AfterPercent) / 100
	u.World.After(at/2, u.validate)
	u.StartScript(func(s *client.Script) {
		s.SleepFor(at)
		u.finalize(s)
	})
}

// validate sends a request that must have no effect.
func (u *upgrade) validate() {
	req := u.request()
	req.ValidateOnly = true
	u.Admin.Send(u.RandomNode(), req, false, func(kmsg.Response, error) {})
}

// request returns a request that names the level, or the latest metadata.version as Kafka's tools do.
func (u *upgrade) request() *kmsg.UpdateFeaturesRequest {
	update := kmsg.UpdateFeaturesRequestFeatureUpdate{
		Feature: meta.LevelFeature, MaxVersionLevel: int16(meta.TestLevel), UpgradeType: kafka.UpgradeFeature,
	}
	if im := u.World.NewestImage(); im != nil && u.World.Rand.IntN(2) == 0 {
		update.Feature, update.MaxVersionLevel = "metadata.version", im.FeatureLevel("metadata.version")
	}
	req := &kmsg.UpdateFeaturesRequest{TimeoutMillis: 1000}
	req.Version, req.FeatureUpdates = u.RandomVersion(req, 1), append(req.FeatureUpdates, update)
	return req
}

// finalize repeats the request until it succeeds.
func (u *upgrade) finalize(s *client.Script) {
	im := u.World.NewestImage()
	if im != nil && im.Finalized(meta.TestLevel) && u.Generation == 0 { // a checkpoint may have the level
		u.ReportError("admin-change: level %d is finalized after a request that only validates", im.Level())
	}
	for {
		resp, err := s.Call(u.Admin.Client, u.RandomNode(), u.request())
		if err == nil && wire.ErrorCode(resp) == 0 {
			u.isFinalized = true
			return
		}
		s.SleepFor(upgradeRetryDelay)
	}
}

// check tries a downgrade through each broker. It must be refused, and the broker must have meta.TestLevel.
func (u *upgrade) check() error {
	if u.Exempts(exemption.LostMetadata, u.Conditions.LosesMetadata) {
		return nil
	}
	downgrade := &kmsg.UpdateFeaturesRequest{Version: 2, TimeoutMillis: 1000}
	downgrade.FeatureUpdates = []kmsg.UpdateFeaturesRequestFeatureUpdate{{
		Feature: meta.LevelFeature, MaxVersionLevel: int16(meta.LatestLevel), UpgradeType: kafka.DowngradeFeature,
	}}
	isDescribed := u.OnEachBroker(func(s *client.Session) {
		result := s.Call(downgrade)
		versions := s.Call(new(kafka.APIVersionsRequest))
		level := kafka.FinalizedLevel(versions, meta.LevelFeature)
		if level != int16(meta.TestLevel) || wire.ErrorCode(result) == 0 {
			u.ReportError("admin-state: node %d has level %d, and responds to a downgrade with %s",
				s.Conn.Node.Index(), level, kafka.AsJSON(result))
		}
	})
	return client.ErrorUnless(isDescribed, "the finalized level could not be described")
}

func (u *upgrade) await() error {
	isFinalized := u.World.RunUntil(client.PhaseTimeout, func() bool { return u.isFinalized })
	return client.ErrorUnless(isFinalized, "the upgrade could not be finalized")
}
