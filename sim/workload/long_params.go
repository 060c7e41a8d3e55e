package workload

import (
	"math/rand/v2"
	"slices"
	"time"

	"odradek/faults"
	"odradek/node/config"
	"odradek/node/env"
	"odradek/sim/cluster"
	"odradek/sim/world"
)

// LongParams continue a run for days, with the default limits of retention and expiry. The rounds follow the usual
// workload and the restart of all nodes, and precede the final checks:
//
//	| gap: not simulated | quiet: no writes | traffic and faults | heal, all in sync | gap ...
//
// A gap begins when all writes have an outcome. See world.World.Suspend for what happens in it.
type LongParams struct {
	Rounds []RoundParams
}

// RoundParams are the parts of one round.
type RoundParams struct {
	Gap, Quiet, Traffic time.Duration
	Faults              string `json:",omitzero"` // a faults.Plan, from the beginning of the traffic
}

// Defaults of Kafka.
const (
	Day                       = 24 * time.Hour
	DefaultRetention          = 7 * Day // of records, offsets and transactional ids
	DefaultProducerExpiration = Day

	DefaultOffsetsCheckInterval = 10 * time.Minute // offsets.retention.check.interval.ms
)

// Every long run ends with such gaps without faults. A periodic check runs once after each gap, at a time when its
// node may have lost its leaderships. So what was due before these gaps had several chances to be removed.
const (
	LastGap  = 2 * time.Hour // longer than the default period of each check
	LastGaps = 2

	LongOverdue = LastGaps*LastGap + time.Hour // for how long something may be due at the end
)

func (LongParams) define() definition {
	return definition{
		help:            "days of virtual time with default limits",
		conflict:        onlyWithinGuarantees,
		draw:            drawLong,
		settings:        longSettings,
		simplifications: longSimplifications,
		reductions:      []Reduction{dropRound},
	}
}

// IsLong reports whether the run lasts for days.
func (k Params) IsLong() bool { return len(k.Long.Rounds) > 0 }

// drawLong makes about one run in twelve long. It replaces the short limits of other workloads by the defaults.
func drawLong(k *Params, seed uint64, c Conditions, always bool) {
	rng := env.RandStream(seed, 0, "long run")
	if (rng.IntN(10) > 0 || k.Expiry.Producers > 0) && !always {
		return
	}
	gaps := []time.Duration{6 * time.Minute, 2 * time.Hour, 20 * time.Hour, Day, 3 * Day, 6 * Day, 7 * Day}
	if k.HasTransactionalGroup() { // it would process records twice if its offsets expired
		gaps = gaps[:4]
	}
	for range 2 + rng.IntN(2) {
		k.Long.Rounds = append(k.Long.Rounds, drawRound(rng, world.OneOf(rng, gaps...), c))
	}
	if rng.IntN(3) == 0 && !k.HasGroups() { // their members send heartbeats every 50 ms
		k.Long.Rounds[rng.IntN(len(k.Long.Rounds))].Quiet = 70 * time.Second // beyond the timers of one minute
	}
	k.Expiry.Offsets, k.Expiry.LogBytes, k.Retention, k.Transactions.IDExpiration = 0, 0, 0, 0
	if !c.KeepsRecords && !k.HasTransactionalGroup() {
		k.Retention = DefaultRetention
	}
	if rng.IntN(2) == 0 {
		k.SegmentBytes = 1 << 20 // only segment.ms and retention end a segment
	}
	if len(k.Compaction.Writers) > 0 {
		k.Compaction.DeleteRetention = Day
	}
}

// drawRound draws a round with a gap of about the given length. Its faults lose no storage.
func drawRound(rng *rand.Rand, gap time.Duration, c Conditions) RoundParams {
	const ms = time.Millisecond
	r := RoundParams{
		Gap:     gap + time.Duration(rng.Int64N(int64(gap/ms/8)))*ms,
		Quiet:   world.OneOf(rng, 0, 0, 1500*ms),
		Traffic: world.OneOf(rng, 100*ms, 300*ms, 600*ms),
	}
	if rng.IntN(2) == 0 || c.HasLatentDamage {
		return r
	}
	r.Faults = faults.Draw(rng, faults.Budget{
		Nodes: c.Cluster.Nodes(), Conns: 10, DiskOps: 200, Horizon: r.Traffic, MaxDowntime: r.Traffic,
		MaxDuration: r.Traffic,
		Max: map[faults.Kind]int{
			faults.PowerCut: 2, faults.Crash: 1, faults.Stop: 1, faults.DiskFull: 1, faults.Reset: 2,
			faults.Partition: min(c.Cluster.Nodes()-1, 1),
		},
	}).String()
	return r
}

// longSettings keeps all records if the checks need them.
func longSettings(k Params, _ cluster.Params) []config.Setting {
	if k.Retention > 0 {
		return nil
	}
	return []config.Setting{cluster.Number("log.retention.ms", -1)}
}

// shortensPeriod reports whether a setting is one that long runs leave at its default.
func shortensPeriod(s config.Setting) bool {
	return slices.Contains([]string{
		cluster.RetentionCheckKey, "offsets.retention.check.interval.ms", "log.roll.ms", "log.roll.jitter.ms",
		"log.segment.delete.delay.ms",
	}, s.Key)
}

// WithDefaultPeriods removes the short periods of retention from the settings of a long run.
func (k Params) WithDefaultPeriods(all []config.Setting) []config.Setting {
	if !k.IsLong() {
		return all
	}
	return slices.DeleteFunc(all, shortensPeriod)
}

// RoundFaults returns the faults of all rounds, or an error if the text of one is malformed.
func (k Params) RoundFaults() (all faults.Plan, err error) {
	for _, r := range k.Long.Rounds {
		plan, err := faults.Parse(r.Faults)
		if err != nil {
			return nil, err
		}
		all = append(all, plan...)
	}
	return all, nil
}

// LastsFor reports whether the gaps of the run add up to about limit, or more.
func (k Params) LastsFor(limit time.Duration) bool {
	total := LongOverdue // with the time that is simulated
	for _, r := range k.Long.Rounds {
		total += r.Gap
	}
	return k.IsLong() && total >= limit
}

func longSimplifications(k Params) (all []func(*Params)) {
	for i := range k.Long.Rounds {
		all = append(all,
			func(k *Params) { k.Long.Rounds[i].Faults = "" },
			func(k *Params) { k.Long.Rounds[i].Quiet = 0 })
	}
	return all
}

// dropRound removes a round, unless it is the only one.
func dropRound(k *Params, i int) bool {
	if i >= len(k.Long.Rounds) || len(k.Long.Rounds) == 1 {
		return false
	}
	k.Long.Rounds = slices.Delete(k.Long.Rounds, i, i+1)
	return true
}
