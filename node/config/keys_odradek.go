package config

import "odradek/node/env"

// odradekKeys do not exist in Kafka.
var odradekKeys = []Key{
	{"cluster.id", text, nil, nil, Supported, "The id for a new cluster. Default: a random id."},
	{
		"log.max.idle.ms", long, new("300000"), atLeast(0), Supported,
		"Time without use after which a log is closed. It is opened again when it is used. 0 for never.",
	},
	{
		"log.scrub.bytes.per.second", long, new("1048576"), atLeast(0), Supported,
		"Bytes per second that each shard reads from its logs to find damaged records. " +
			"They are replaced from other replicas. 0 disables this.",
	},
	{"log.scrub.interval.ms", long, new("86400000"), atLeast(1), Supported,
		"How often all logs are checked for damaged records."},
	{"odradek.http.address", text, nil, nil, Supported,
		"HOST:PORT or :PORT at which /metrics, /healthz and /readyz are served over HTTP. Default: none."},
	{
		"odradek.initial.version", integer, new("-1"), between(-1, 32767), Supported,
		"Level of odradek.version with which a new cluster starts, so that older binaries can join it. " +
			"-1 for the latest.",
	},
	{
		"odradek.journal.batch.bytes", long, new("49152"), atLeast(0), Supported,
		"Size from which on appended batches are synced in the log's own file and not written to the journal.",
	},
	{
		"odradek.journal.bytes", long, new("134217728"), between(0, 4<<30), Supported,
		"Largest size of the journal that each shard keeps in each log directory, with which one sync makes " +
			"small appends to all partitions durable; less than 4096 is none, and each file is synced by itself.",
	},
	{
		"odradek.limit.groups.bytes", long, new("268435456"), between(1, 1<<50), Supported | ClusterWide,
		"Memory for the groups that a broker coordinates, with their members and offsets.",
	},
	{
		"odradek.limit.metadata.bytes", long, new("67108864"), between(1<<16, 64<<20), Supported | ClusterWide,
		"Size of the metadata up to which clients may add to it.",
	},
	{
		"odradek.limit.principal.percent", integer, new("75"), between(1, 100), Supported | ClusterWide,
		"How much one principal may use of what the others leave of a shared limit.",
	},
	{
		"odradek.limit.producers.bytes", long, new("268435456"), between(1, 1<<50), Supported | ClusterWide,
		"Memory for the idempotent producers of the partitions that a broker leads.",
	},
	{
		"odradek.limit.transactional.ids.bytes", long, new("134217728"), between(1, 1<<50), Supported | ClusterWide,
		"Memory for the transactional ids that a broker coordinates.",
	},
	{
		"odradek.log.dir.timeout.ms", long, new("20000"), atLeast(1), Supported,
		"How long the disk of one of several log directories may be stalled before the directory goes offline.",
	},
	{"odradek.log.format", text, new("text"), oneOf("text", "json"), Supported, "Format of the node's log."},
	{"odradek.log.level", text, new("INFO"), oneOfFold(env.LevelNames...), Supported,
		"Level of the root logger at the start."},
	{"odradek.loggers", list, new(""), loggerLevels, Supported,
		"Levels of other loggers at the start, as a list of logger=LEVEL."},
	{
		"odradek.metrics.limit", integer, new("4000"), atLeast(0), Supported,
		"Number of topics, of partitions, of groups and of committed offsets for which each shard exports series " +
			"of their own.",
	},
	{
		"odradek.offsets.retention.ms", long, new("0"), atLeast(0), Supported | Unlisted,
		"Replaces offsets.retention.minutes unless it is 0; for tests.",
	},
	{
		"odradek.open.at.start", long, new("1000"), atLeast(0), Supported,
		"Number of logs without other replicas that each shard opens at its start. " +
			"The others are opened when they are used, or later in the background.",
	},
	{"odradek.remote.cache.bytes", long, new("268435456"), atLeast(0), Supported,
		"Memory for records and indexes that were read from the object store."},
	{"odradek.remote.delete.delay.ms", long, new("86400000"), atLeast(0), Supported,
		"Time for which the object store keeps earlier checkpoints and their records, also those of deleted topics."},
	{"odradek.remote.timeout.ms", long, new("60000"), atLeast(100), Supported,
		"Time after which a request to the object store fails. It must suffice to upload 16 MiB."},
	{
		"odradek.remote.upload.interval.ms", long, new("300000"), atLeast(0), Supported,
		"Time after which committed records are uploaded although their segment is not closed. " +
			"It bounds what a restore from the object store lacks.",
	},
	{"odradek.remote.url", text, nil, nil, Supported,
		"The object store for tiered storage and backups, the same on all nodes: s3://BUCKET/PREFIX or file:///PATH."},
	{
		"odradek.reserve.bytes", long, new("16777216"), between(0, 1<<30), Supported,
		"Size of a reserve file in each log directory. It is deleted when the disk is full, " +
			"so that the node can start, serve reads and delete records. 0 disables it.",
	},
	{
		"odradek.storage.mark.ms", long, new("60000"), atLeast(100), Supported,
		"How often a new mark is written into the log directories and stored by the controller. " +
			"It reveals a directory that was restored from an older copy.",
	},
	{"num.shards", integer, new("1"), between(1, 1024), Supported,
		"Number of shards of the node. Each one runs on its own core and serves a part of the partitions."},
}
