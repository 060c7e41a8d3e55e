package config

// topicDefaultKeys are the defaults of topics.
var topicDefaultKeys = []Key{
	{
		"compression.gzip.level",
		integer,
		new("-1"),
		gzipLevel,
		Supported | ClusterWide,
		"Level of gzip; at most 8 is used.",
	},
	{
		"compression.lz4.level",
		integer,
		new("9"),
		between(1, 17),
		Supported | ClusterWide,
		"9 is fast; all others are one slower level.",
	},
	{
		"compression.type", text, new("producer"), oneOf("uncompressed", "zstd", "lz4", "snappy", "gzip", "producer"),
		Supported | ClusterWide,
		"How logs are compressed; producer keeps what the producer chose.",
	},
	{
		"compression.zstd.level",
		integer,
		new("3"),
		between(-131072, 22),
		Supported | ClusterWide,
		"Level of zstd; at most 9 is used.",
	},
	{
		"log.cleanup.policy", list, new("delete"), listOf("compact", "delete"), Supported | ClusterWide,
		"What happens to old records: delete by age and size, compact by key, or both.",
	},
	{
		"log.flush.interval.messages", long, new("1"), atLeast(1), Supported | ClusterWide,
		"Records after which a log is synced. Odradek's default is 1: synced before it is acknowledged.",
	},
	{
		"log.flush.interval.ms", long, nil, nil, Supported | ClusterWide,
		"Time after which written records are synced, if records alone do not cause it.",
	},
	{
		"log.index.interval.bytes", integer, new("4096"), atLeast(0), Supported | ClusterWide,
		"Bytes between two entries of an offset index.",
	},
	{
		"log.index.size.max.bytes", integer, new("10485760"), atLeast(4), Supported | ClusterWide,
		"Size of an index at which its segment ends.",
	},
	{
		"log.message.timestamp.after.max.ms", long, new("3600000"), atLeast(0), Supported | ClusterWide,
		"How far a record's timestamp may lie in the future.",
	},
	{
		"log.message.timestamp.before.max.ms", long, new(maxLong), atLeast(0), Supported | ClusterWide,
		"How far a record's timestamp may lie in the past.",
	},
	{
		"log.message.timestamp.type", text, new("CreateTime"), oneOf("CreateTime", "LogAppendTime"),
		Supported | ClusterWide,
		"Whether records keep the timestamp of their producer or get that of their arrival.",
	},
	{"log.preallocate", boolean, new("false"), nil, ClusterWide,
		"Whether the disk space of a segment is allocated when it is created."},
	{
		"log.retention.bytes", long, new("-1"), nil, Supported | ClusterWide,
		"Size of a partition beyond which old segments are removed; -1 for no limit.",
	},
	{"log.retention.hours", integer, new("168"), nil, Supported, "Age at which records are deleted, in hours."},
	{
		"log.retention.minutes", integer, nil, nil, Supported,
		"Age of records beyond which they are removed, in minutes; goes before log.retention.hours.",
	},
	{
		"log.retention.ms", long, nil, nil, Supported | ClusterWide,
		"Age of records beyond which they are removed; goes before log.retention.minutes. -1 for no limit.",
	},
	{"log.roll.hours", integer, new("168"), atLeast(1), Supported, "Age at which a segment ends, in hours."},
	{
		"log.roll.jitter.hours", integer, new("0"), atLeast(0), Supported,
		"Maximum random time by which a segment ends earlier, in hours.",
	},
	{
		"log.roll.jitter.ms", long, nil, nil, Supported | ClusterWide,
		"Maximum random time by which a segment ends earlier; takes precedence over log.roll.jitter.hours.",
	},
	{"log.roll.ms", long, nil, nil, Supported | ClusterWide,
		"Age at which a segment ends; goes before log.roll.hours."},
	{"log.segment.bytes", integer, new("1073741824"), atLeast(1048576), Supported | ClusterWide,
		"Size at which a segment ends."},
	{
		"log.segment.delete.delay.ms", long, new("60000"), atLeast(0), Supported | ClusterWide,
		"How long the files of a deleted topic are kept, unless the disk is full.",
	},
	{
		"max.decompressed.message.bytes", integer, new("2147483639"), between(1, 2147483639), Supported | ClusterWide,
		"Maximum size of each record in a compressed batch, after decompression, in bytes.",
	},
	{"message.max.bytes", integer, new("1048588"), atLeast(0), Supported | ClusterWide,
		"Maximum size of a batch in bytes."},
	{
		"min.insync.replicas", integer, new("1"), atLeast(1), Supported | ClusterWide,
		"Minimum number of in-sync replicas for writes with acks=all.",
	},
	{
		"unclean.leader.election.enable", boolean, new("false"), nil, Supported | ClusterWide,
		"Whether a replica that may lack records can become the leader, if no other can.",
	},
}
