package config

// shareStateKeys configure the coordinator that stores the state of share groups.
var shareStateKeys = []Key{
	{
		"share.coordinator.append.linger.ms", integer, new("-1"), atLeast(-1), 0,
		"How long the coordinator gathers records before it writes; -1 adapts.",
	},
	{
		"share.coordinator.cached.buffer.max.bytes", integer, new("1048588"), atLeast(524288), ClusterWide,
		"Largest buffer that the coordinator keeps.",
	},
	{
		"share.coordinator.cold.partition.snapshot.interval.ms", integer, new("300000"), atLeast(1),
		Supported | Unlisted,
		"How often the state of quiet partitions is written anew.",
	},
	{
		"share.coordinator.load.buffer.size", integer, new("5242880"), atLeast(1), Supported,
		"Bytes read at a time when the state is loaded.",
	},
	{
		"share.coordinator.snapshot.update.records.per.snapshot", integer, new("500"), between(0, 500), Supported,
		"Changes that are written between two whole states.",
	},
	{
		"share.coordinator.state.topic.compression.codec", integer, new("0"), between(0, 4), Supported,
		"Codec of the state topic, by number.",
	},
	{
		"share.coordinator.state.topic.min.isr", short, new("2"), atLeast(1), Supported,
		"Replicas of the state topic that must be in sync.",
	},
	{
		"share.coordinator.state.topic.num.partitions", integer, new("50"), between(1, 10000), Supported,
		"Partitions of the state topic.",
	},
	{
		"share.coordinator.state.topic.prune.interval.ms", integer, new("300000"), atLeast(1),
		Supported | Unlisted,
		"How often records that are no longer needed are removed.",
	},
	{"share.coordinator.state.topic.replication.factor", short, new("3"), atLeast(1), Supported,
		"Replicas of the state topic."},
	{
		"share.coordinator.state.topic.segment.bytes", integer, new("104857600"), atLeast(1048576), Supported,
		"Segment size of the state topic.",
	},
	{"share.coordinator.threads", integer, new("1"), atLeast(1), 0, "Threads of the coordinator."},
	{
		"share.coordinator.write.timeout.ms", integer, new("5000"), atLeast(1), Supported,
		"How long a write waits for the replicas.",
	},
}
