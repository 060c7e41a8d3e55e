package sim

import (
	"math/rand/v2"
	"strconv"
	"time"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/record"
)

// compactionParams are drawn for the compacted topic of a run. Without writers there is none. The
// settings are the brokers' defaults, so that the topics of the coordinators are compacted with them too.
type compactionParams struct {
	Writers         []keyWriterParams
	SegmentBytes    int64
	DirtyRatio      float64
	MinLag, MaxLag  time.Duration
	DeleteRetention time.Duration
	Backoff         time.Duration
	LoadFactor      float64 // of a map for about 80,000 keys
	BytesPerSecond  int
}

// keyWriterParams are drawn for each keyWriter.
type keyWriterParams struct {
	Transactional bool // if the run has transactions
	Keys          int  // that are in use at a time
	Records       int  // per batch, at most
	Codec         record.Codec
	Interval      time.Duration
}

// oneOf returns a random one of the values.
func oneOf[T any](rng *rand.Rand, values ...T) T { return values[rng.IntN(len(values))] }

// drawCompaction adds a compacted topic to a fifth of the swarm's runs. If always is true it adds one
// to every run, also in the campaigns that stay within the guarantees.
func (k *Params) drawCompaction(seed uint64, always bool) {
	const ms = time.Millisecond
	rng := env.RandStream(seed, 0, "compaction")
	if (rng.IntN(5) > 0 || k.Campaign != "") && !always || k.Campaign.ExceedsGuarantees() {
		return
	}
	k.Compaction = compactionParams{
		SegmentBytes: oneOf[int64](rng, 1<<10, 2<<10, 8<<10), DirtyRatio: oneOf(rng, 0, 0.1, 0.5),
		MinLag: oneOf(rng, 0, 0, 100*ms), MaxLag: oneOf(rng, 200*ms, time.Second, time.Hour),
		DeleteRetention: oneOf(rng, 0, 50*ms, 500*ms), Backoff: oneOf(rng, 30*ms, 200*ms),
		LoadFactor: oneOf(rng, 0.9, 0.9, 0.0003), BytesPerSecond: oneOf(rng, 1<<30, 1<<30, 200_000),
	}
	for i := range 2 + rng.IntN(2) {
		k.Compaction.Writers = append(k.Compaction.Writers, keyWriterParams{
			Transactional: i > 0, Keys: oneOf(rng, 2, 8, 30), Records: 1 + rng.IntN(5),
			Codec: oneOf(rng, record.None, record.None, record.Snappy, record.LZ4), Interval: oneOf(rng, 20*ms, 50*ms, 300*ms),
		})
	}
}

// settings returns the parameters as properties of a broker.
func (c compactionParams) settings() []config.Setting {
	if len(c.Writers) == 0 {
		return nil
	}
	ms := func(d time.Duration) string { return strconv.FormatInt(d.Milliseconds(), 10) }
	return []config.Setting{
		{Key: "log.cleaner.min.cleanable.ratio", Value: strconv.FormatFloat(c.DirtyRatio, 'f', -1, 64)},
		{Key: "log.cleaner.min.compaction.lag.ms", Value: ms(c.MinLag)},
		{Key: "log.cleaner.max.compaction.lag.ms", Value: ms(c.MaxLag)},
		{Key: "log.cleaner.delete.retention.ms", Value: ms(c.DeleteRetention)},
		{Key: "log.cleaner.backoff.ms", Value: ms(c.Backoff)},
		{Key: "log.cleaner.dedupe.buffer.size", Value: "2000000"},
		{Key: "log.cleaner.io.buffer.load.factor", Value: strconv.FormatFloat(c.LoadFactor, 'f', -1, 64)},
		{Key: "log.cleaner.io.max.bytes.per.second", Value: strconv.Itoa(c.BytesPerSecond)},
	}
}

// compactedTopicConfigs returns the configuration of the compacted topic: names and values in turn. Its
// retention.ms must have no effect.
func (k Params) compactedTopicConfigs() []string {
	k.SegmentBytes = k.Compaction.SegmentBytes
	return append(k.topicConfigs(), "cleanup.policy", "compact")
}
