package workload

import (
	"time"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/sim/cluster"
)

// ExpiryParams are limits that are short enough to be reached during a run. 0 means the default,
// which is never reached.
type ExpiryParams struct {
	Offsets   time.Duration // after which an empty group and its offsets are deleted
	Producers time.Duration // after which the state of an expiringProducer is deleted
	LogBytes  int64         // retention.bytes; needs Params.Retention
}

// ExpiryCheckInterval is how often nodes look for expired offsets and producers if the limits are short.
const ExpiryCheckInterval = 50 * time.Millisecond

func (ExpiryParams) define() definition {
	return definition{
		help:     "producer ids, offsets or records that expire",
		conflict: onlyWithinGuarantees,
		draw:     drawExpiry,
		settings: expirySettings,
		simplifications: func(Params) []func(*Params) {
			return []func(*Params){
				func(k *Params) { k.Expiry.Offsets = 0 },
				func(k *Params) { k.Expiry.Producers = 0 },
				func(k *Params) { k.Expiry.LogBytes = 0 },
			}
		},
	}
}

// drawExpiry draws short limits for some runs. Offsets do not expire in runs with
// transactions, which would then process records twice.
func drawExpiry(k *Params, seed uint64, _ Conditions, always bool) {
	rng := env.RandStream(seed, 0, "expiry")
	if rng.IntN(2) == 0 && !k.HasTransactions() {
		k.Expiry.Offsets = time.Duration(250+rng.IntN(400)) * time.Millisecond
	}
	if rng.IntN(5) == 0 || always {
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

func expirySettings(k Params, _ cluster.Params) (all []config.Setting) {
	e := k.Expiry
	if e.Offsets > 0 {
		all = append(all, cluster.Millis("odradek.offsets.retention.ms", e.Offsets))
	}
	if e.Producers > 0 {
		all = append(all, cluster.Millis("producer.id.expiration.check.interval.ms", ExpiryCheckInterval))
	}
	return all
}

// ProducerExpiration is producer.id.expiration.ms in runs with an expiringProducer. It counts from
// the timestamp of a producer's last batch, so that only producers with old timestamps reach it.
const ProducerExpiration = time.Hour
