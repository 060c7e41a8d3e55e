package workload

import (
	"cmp"
	"fmt"
	"time"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/sim/cluster"
	"odradek/sim/world"
)

// TieredParams give the cluster an object store. The topics of the other workloads are tiered or backed up, so their
// clients and checks work across both tiers. One further topic changes its configs all the time.
type TieredParams struct {
	Interval       time.Duration // remote.log.manager.task.interval.ms
	UploadInterval time.Duration // odradek.remote.upload.interval.ms
	LocalRetention time.Duration // local.retention.ms; 0: local.retention.bytes=1 instead
	History        time.Duration // odradek.remote.delete.delay.ms
	CacheBytes     int64         // odradek.remote.cache.bytes
	BytesPerSecond int64         // of uploads and of fetches; 0: no limit

	FaultEvery int  // see world.Store; only in runs with other faults
	Outages    int  // the same
	Switches   bool // there is a switchedTopic
	Restores   bool // the cluster is destroyed at the end, and restored from what the store had at some time

	Damages int       `json:",omitzero"` // how many objects are damaged at rest, if no node loses storage
	Ages    AgeParams `json:",omitzero"`
}

// AgeParams are the limits of a further tiered topic, which has timestamps of every kind.
type AgeParams struct {
	IsUsed       bool
	Total, Local RetentionLimits // a field of Local that is 0 has the value in Total
}

// RetentionLimits are the limits of a tier. 0 means that there is none.
type RetentionLimits struct {
	Time  time.Duration
	Bytes int64
}

// Allows reports whether a record may be deleted that has an age in ms, and after which so many bytes follow.
func (k RetentionLimits) Allows(age, laterBytes int64) bool {
	return (k.Time > 0 && age >= k.Time.Milliseconds()) || (k.Bytes > 0 && laterBytes >= k.Bytes)
}

// OnDisks returns the limits of the local tier.
func (k AgeParams) OnDisks() RetentionLimits {
	return RetentionLimits{cmp.Or(k.Local.Time, k.Total.Time), cmp.Or(k.Local.Bytes, k.Total.Bytes)}
}

// Configs returns the configs of the topic: names and values in turn.
func (k AgeParams) Configs() []string {
	return []string{
		"remote.storage.enable", "true",
		"retention.ms", fmt.Sprint(cmp.Or(k.Total.Time.Milliseconds(), -1)),
		"retention.bytes", fmt.Sprint(cmp.Or(k.Total.Bytes, -1)),
		"local.retention.ms", fmt.Sprint(cmp.Or(k.Local.Time.Milliseconds(), -2)),
		"local.retention.bytes", fmt.Sprint(cmp.Or(k.Local.Bytes, -2)),
	}
}

const storeTimeout = 300 * time.Millisecond

func (TieredParams) define() definition {
	return definition{
		help: "an object store with faults, and tiered topics",
		draw: drawTiered,
		settings: func(k Params, _ cluster.Params) []config.Setting {
			t := k.Tiered
			all := []config.Setting{
				{Key: "odradek.remote.url", Value: "s3://simulated"},
				cluster.Millis("remote.log.manager.task.interval.ms", t.Interval),
				cluster.Millis("odradek.remote.upload.interval.ms", t.UploadInterval),
				cluster.Millis("odradek.remote.delete.delay.ms", t.History),
				cluster.Millis("odradek.remote.timeout.ms", storeTimeout),
				cluster.Millis("remote.list.offsets.request.timeout.ms", storeTimeout/2),
				cluster.Millis("remote.fetch.max.wait.ms", storeTimeout/2),
				cluster.Number("odradek.remote.cache.bytes", t.CacheBytes),
			}
			if t.BytesPerSecond > 0 {
				all = append(all, cluster.Number("remote.log.manager.copy.max.bytes.per.second", t.BytesPerSecond),
					cluster.Number("remote.log.manager.fetch.max.bytes.per.second", 10*t.BytesPerSecond))
			}
			return all
		},
		simplifications: func(Params) []func(*Params) {
			return []func(*Params){
				func(k *Params) { k.Tiered.FaultEvery = 0 },
				func(k *Params) { k.Tiered.Outages = 0 },
				func(k *Params) { k.Tiered.BytesPerSecond = 0 },
				func(k *Params) { k.Tiered.Switches = false },
				func(k *Params) { k.Tiered.Restores = false },
				func(k *Params) { k.Tiered.Damages = 0 },
				func(k *Params) { k.Tiered.Ages = AgeParams{} },
			}
		},
	}
}

func drawTiered(k *Params, seed uint64, _ Conditions, always bool) {
	const ms = time.Millisecond
	rng := env.RandStream(seed, 0, "tiered")
	if rng.IntN(6) != 0 && !always {
		return
	}
	k.Tiered = TieredParams{
		Interval:       world.OneOf(rng, 50*ms, 100*ms, 200*ms),
		UploadInterval: world.OneOf(rng, 0, 200*ms, 1000*ms),
		LocalRetention: world.OneOf(rng, 0, ms, 100*ms),
		CacheBytes:     world.OneOf[int64](rng, 30_000, 300_000, 1<<28),
		BytesPerSecond: world.OneOf[int64](rng, 0, 0, 0, 200_000),
		FaultEvery:     world.OneOf(rng, 0, 10, 30, 100),
		Outages:        rng.IntN(3),
		Switches:       rng.IntN(2) == 0,
		Restores:       rng.IntN(3) == 0,
		History:        world.OneOf(rng, 0, 250*ms, 1500*ms),
		Damages:        world.OneOf(rng, 0, 0, 2, 5),
	}
	if rng.IntN(2) == 0 {
		k.Tiered.Ages = AgeParams{
			IsUsed: true,
			Total:  RetentionLimits{world.OneOf(rng, 0, 1200*ms, 1200*ms), world.OneOf[int64](rng, 0, 0, 3000)},
			Local:  RetentionLimits{world.OneOf(rng, 0, 300*ms, 700*ms), world.OneOf[int64](rng, 0, 0, 1500)},
		}
	}
}

// IsTiered reports whether the cluster has an object store.
func (k Params) IsTiered() bool { return k.Tiered != TieredParams{} }

// TieredConfigs returns the configs that make a topic tiered: names and values in turn.
func (k Params) TieredConfigs() []string {
	t := k.Tiered
	switch {
	case !k.IsTiered():
		return nil
	case t.LocalRetention == 0:
		return []string{"remote.storage.enable", "true", "local.retention.bytes", "1"}
	}
	return []string{"remote.storage.enable", "true", "local.retention.ms", fmt.Sprint(t.LocalRetention.Milliseconds())}
}
