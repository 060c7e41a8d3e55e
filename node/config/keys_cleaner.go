package config

// cleanerKeys configure compaction.
var cleanerKeys = []Key{
	{"log.cleaner.backoff.ms", long, new("15000"), atLeast(0), Supported | ClusterWide,
		"Pause when there is nothing to compact."},
	{
		"log.cleaner.dedupe.buffer.size", long, new("134217728"), nil, Supported | ClusterWide,
		"Bytes for the table of keys, of all shards together.",
	},
	{
		"log.cleaner.delete.retention.ms", long, new("86400000"), atLeast(0), Supported | ClusterWide,
		"How long a compacted log keeps tombstones.",
	},
	{"log.cleaner.enable", boolean, new("true"), nil, Supported, "Whether logs are compacted."},
	{"log.cleaner.io.buffer.load.factor", double, new("0.9"), nil, Supported | ClusterWide,
		"How full the table of keys may get."},
	{
		"log.cleaner.io.buffer.size", integer, new("524288"), atLeast(0), Supported | ClusterWide,
		"Bytes that compaction writes at a time, of all shards together.",
	},
	{
		"log.cleaner.io.max.bytes.per.second", double, new("1.7976931348623157E308"), nil, Supported | ClusterWide,
		"Bytes that compaction reads and writes per second.",
	},
	{
		"log.cleaner.max.compaction.lag.ms", long, new(maxLong), atLeast(1), Supported | ClusterWide,
		"Maximum age of records that are not yet compacted.",
	},
	{
		"log.cleaner.min.cleanable.ratio", double, new("0.5"), between(0, 1), Supported | ClusterWide,
		"Fraction of uncompacted records at which the compaction of a log starts.",
	},
	{
		"log.cleaner.min.compaction.lag.ms", long, new("0"), atLeast(0), Supported | ClusterWide,
		"Minimum age of records that are compacted.",
	},
	{"log.cleaner.threads", integer, new("1"), atLeast(0), Supported | ClusterWide,
		"0 turns compaction off; otherwise each shard compacts its logs."},
}
