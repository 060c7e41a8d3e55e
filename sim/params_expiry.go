package sim

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"odradek/faults"
	"odradek/node/config"
)

// expiryParams are limits that are short enough to be reached during a run. 0 means the default,
// which is never reached.
type expiryParams struct {
	Offsets   time.Duration // after which an empty group and its offsets are deleted
	Producers time.Duration // after which the state of an expiringProducer is deleted
	LogBytes  int64         // retention.bytes; needs Params.Retention
}

// expiryCheckInterval is how often nodes look for expired offsets and producers if the limits are short.
const expiryCheckInterval = 50 * time.Millisecond

// drawExpiry draws short limits for some runs of the swarm. Offsets do not expire in runs with
// transactions, which would then process records twice.
func (k *Params) drawExpiry(rng *rand.Rand) {
	if k.Campaign != "" || k.Losses != (LossLimits{}) {
		return
	}
	if rng.IntN(2) == 0 && !k.hasTransactions() {
		k.Expiry.Offsets = time.Duration(250+rng.IntN(400)) * time.Millisecond
	}
	if rng.IntN(5) == 0 {
		k.Expiry.Producers = time.Duration(200+rng.IntN(1000)) * time.Millisecond
	}
	if rng.IntN(2) == 0 && k.Retention > 0 {
		k.SegmentBytes = min(k.SegmentBytes, 4<<10)
		k.Expiry.LogBytes = 1 + rng.Int64N(5*k.SegmentBytes)
		if rng.IntN(3) > 0 {
			k.Retention = 24 * time.Hour // only the size counts
		}
	}
}

// settings returns the limits as properties of a broker.
func (e expiryParams) settings() (all []config.Setting) {
	if e.Offsets > 0 {
		all = append(all, millisSetting("odradek.offsets.retention.ms", e.Offsets))
	}
	if e.Producers > 0 {
		all = append(all, millisSetting("producer.id.expiration.check.interval.ms", expiryCheckInterval))
	}
	return all
}

func millisSetting(key string, d time.Duration) config.Setting {
	return config.Setting{Key: key, Value: strconv.FormatInt(d.Milliseconds(), 10)}
}

// hasExactClocks reports whether the wall clocks of all nodes are that of the clients.
func (r *run) hasExactClocks() bool {
	return !slices.ContainsFunc(r.plan, func(f faults.Fault) bool { return f.Kind == faults.Clock })
}
