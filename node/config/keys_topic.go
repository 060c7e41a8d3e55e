package config

// topicKeys are the keys of a topic.
var topicKeys = sortedKeys([]Key{
	{
		"cleanup.policy", list, new("delete"), listOf("compact", "delete"), Supported,
		"What happens to old records: delete by age and size, compact by key, or both.",
	},
	{"compression.gzip.level", integer, new("-1"), gzipLevel, Supported, "Level of gzip; at most 8 is used."},
	{
		"compression.lz4.level",
		integer,
		new("9"),
		between(1, 17),
		Supported,
		"9 is fast; all others are one slower level.",
	},
	{
		"compression.type", text, new("producer"), oneOf("uncompressed", "zstd", "lz4", "snappy", "gzip", "producer"),
		Supported,
		"How the log is compressed; producer keeps what the producer chose.",
	},
	{"compression.zstd.level", integer, new("3"), between(-131072, 22), Supported, "Level of zstd; at most 9 is used."},
	{"delete.retention.ms", long, new("86400000"), atLeast(0), Supported, "How long a compacted log keeps tombstones."},
	{
		"errors.deadletterqueue.group.enable", boolean, new("false"), nil, Supported,
		"Whether share groups may use the topic for dead letters.",
	},
	{
		"file.delete.delay.ms", long, new("60000"), atLeast(0), Supported,
		"How long the files are kept when the topic is deleted, unless the disk is full.",
	},
	{
		"flush.messages", long, new("1"), atLeast(1), Supported,
		"Records after which the log is synced. Odradek's default is 1: synced before it is acknowledged.",
	},
	{
		"flush.ms", long, new(maxLong), atLeast(0), Supported,
		"Time after which written records are synced, if records alone do not cause it.",
	},
	{
		"follower.replication.throttled.replicas", list, new(""), throttledReplicas, Supported,
		"Replicas whose fetching is throttled, as partition:broker, or * for all.",
	},
	{"index.interval.bytes", integer, new("4096"), atLeast(0), Supported,
		"Bytes between two entries of the offset index."},
	{"internal.segment.bytes", integer, nil, nil, Supported | Unlisted, "Size at which a segment ends; for tests."},
	{
		"leader.replication.throttled.replicas", list, new(""), throttledReplicas, Supported,
		"Replicas whose sending to followers is throttled, as partition:broker, or * for all.",
	},
	{
		"local.retention.bytes", long, new("-2"), atLeast(-2), Supported,
		"Size of the local log beyond which segments are only in the remote tier; -2 as retention.bytes.",
	},
	{
		"local.retention.ms", long, new("-2"), atLeast(-2), Supported,
		"Age beyond which segments are only in the remote tier; -2 as retention.ms.",
	},
	{"max.compaction.lag.ms", long, new(maxLong), atLeast(1), Supported,
		"Maximum age of records that are not yet compacted."},
	{
		"max.decompressed.message.bytes", integer, new("2147483639"), between(1, 2147483639), Supported,
		"Maximum size of each record in a compressed batch, after decompression, in bytes.",
	},
	{"max.message.bytes", integer, new("1048588"), atLeast(0), Supported, "Maximum size of a batch in bytes."},
	{
		"message.timestamp.after.max.ms", long, new("3600000"), atLeast(0), Supported,
		"How far a record's timestamp may lie in the future.",
	},
	{
		"message.timestamp.before.max.ms", long, new(maxLong), atLeast(0), Supported,
		"How far a record's timestamp may lie in the past.",
	},
	{
		"message.timestamp.type", text, new("CreateTime"), oneOf("CreateTime", "LogAppendTime"), Supported,
		"Whether records keep the timestamp of their producer or get that of their arrival.",
	},
	{
		"min.cleanable.dirty.ratio", double, new("0.5"), between(0, 1), Supported,
		"Fraction of uncompacted records at which compaction starts.",
	},
	{"min.compaction.lag.ms", long, new("0"), atLeast(0), Supported, "Minimum age of records that are compacted."},
	{"min.insync.replicas", integer, new("1"), atLeast(1), Supported,
		"Minimum number of in-sync replicas for writes with acks=all."},
	{"preallocate", boolean, new("false"), nil, 0,
		"Whether the disk space of a segment is allocated when it is created."},
	{
		"remote.copy.lag.bytes", long, new("-1"), atLeast(-1), Supported,
		"Bytes that a segment must lie back before it is copied; -1 as the local retention.",
	},
	{
		"remote.copy.lag.ms", long, new("0"), atLeast(-1), Supported,
		"Age that a segment must have before it is copied; -1 as the local retention.",
	},
	{"remote.log.copy.disable", boolean, new("false"), nil, Supported,
		"Whether nothing more is copied to the remote tier. A compacted topic then has no backup there."},
	{
		"remote.log.delete.on.disable", boolean, new("false"), nil, Supported,
		"Whether the remote part goes when the topic leaves tiered storage.",
	},
	{"remote.storage.enable", boolean, new("false"), nil, Supported, "Whether the topic uses tiered storage."},
	{
		"retention.bytes", long, new("-1"), nil, Supported,
		"Size of a partition beyond which old segments are removed; -1 for no limit.",
	},
	{
		"retention.ms", long, new("604800000"), atLeast(-1), Supported,
		"Age of records beyond which they are removed; -1 for no limit.",
	},
	{"segment.bytes", integer, new("1073741824"), atLeast(1048576), Supported, "Size at which a segment ends."},
	{"segment.index.bytes", integer, new("10485760"), atLeast(4), Supported,
		"Size of an index at which its segment ends."},
	{"segment.jitter.ms", long, new("0"), atLeast(0), Supported,
		"Maximum random time by which a segment ends earlier."},
	{"segment.ms", long, new("604800000"), atLeast(1), Supported, "Age at which a segment ends."},
	{
		"unclean.leader.election.enable", boolean, new("false"), nil, Supported,
		"Whether a replica that may lack records can become the leader, if no other can.",
	},
})
