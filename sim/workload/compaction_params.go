package workload

import (
	"strconv"
	"time"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/record"
	"odradek/sim/cluster"
	"odradek/sim/world"
)

// CompactionParams are drawn for the compacted topic of a run. Without writers there is none. The
// settings are the brokers' defaults, so that the topics of the coordinators are compacted with them too.
type CompactionParams struct {
	Writers         []KeyWriterParams
	SegmentBytes    int64
	DirtyRatio      float64
	MinLag, MaxLag  time.Duration
	DeleteRetention time.Duration
	Backoff         time.Duration
	LoadFactor      float64 // of a map for about 80,000 keys
	BytesPerSecond  int
	SetsTopic       bool `json:",omitzero"` // MinLag and DeleteRetention are configs of the topic; the brokers have 0
}

// KeyWriterParams are drawn for each keyWriter.
type KeyWriterParams struct {
	Transactional bool // if the run has transactions
	Keys          int  // that are in use at a time
	Records       int  // per batch, at most
	Codec         record.Codec
	Interval      time.Duration
	MaxAge        time.Duration `json:",omitzero"` // of a record's timestamp when it is sent
}

func (CompactionParams) define() definition {
	return definition{
		help:     "a compacted topic",
		conflict: onlyWithinGuarantees,
		draw:     drawCompaction,
		settings: compactionSettings,
	}
}

// drawCompaction adds a compacted topic to a fifth of the runs.
func drawCompaction(k *Params, seed uint64, _ Conditions, always bool) {
	const ms = time.Millisecond
	rng := env.RandStream(seed, 0, "compaction")
	if rng.IntN(5) > 0 && !always {
		return
	}
	k.Compaction = CompactionParams{
		SegmentBytes: world.OneOf[int64](rng, 1<<10, 2<<10, 8<<10), DirtyRatio: world.OneOf(rng, 0, 0.1, 0.5),
		MinLag: world.OneOf(rng, 0, 0, 100*ms, time.Second), MaxLag: world.OneOf(rng, 200*ms, time.Second, time.Hour),
		DeleteRetention: world.OneOf(rng, 0, 50*ms, 500*ms, 2*time.Second), Backoff: world.OneOf(rng, 30*ms, 200*ms),
		LoadFactor: world.OneOf(rng, 0.9, 0.9, 0.0003), BytesPerSecond: world.OneOf(rng, 1<<30, 1<<30, 200_000),
		SetsTopic: rng.IntN(2) == 0,
	}
	k.Compaction.MaxLag = max(k.Compaction.MaxLag, k.Compaction.MinLag)
	for i := range 2 + rng.IntN(2) {
		k.Compaction.Writers = append(k.Compaction.Writers, KeyWriterParams{
			Transactional: i > 0,
			Keys:          world.OneOf(rng, 2, 8, 30),
			Records:       1 + rng.IntN(5),
			Codec:         DrawCodec(rng),
			Interval:      world.OneOf(rng, 20*ms, 50*ms, 300*ms),
			MaxAge:        world.OneOf(rng, 0, 20*ms, 5000*ms),
		})
	}
}

func compactionSettings(k Params, _ cluster.Params) []config.Setting {
	c := k.Compaction
	if c.SetsTopic {
		c.MinLag, c.DeleteRetention = 0, 0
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

// CompactedTopicConfigs returns the configuration of the compacted topic: names and values in turn. Its
// retention.ms must have no effect.
func (k Params) CompactedTopicConfigs(c cluster.Params) []string {
	k.SegmentBytes = k.Compaction.SegmentBytes
	all := append(k.TopicConfigs(c), "cleanup.policy", "compact")
	if x := k.Compaction; x.SetsTopic {
		all = append(all, "min.compaction.lag.ms", strconv.FormatInt(x.MinLag.Milliseconds(), 10),
			"delete.retention.ms", strconv.FormatInt(x.DeleteRetention.Milliseconds(), 10))
	}
	return all
}

// CompactedTopic has cleanup.policy=compact and one partition. Its records are not in the history: the
// clients compare it with a keyTable.
const CompactedTopic = "compacted"
