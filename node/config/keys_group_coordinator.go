package config

// coordinatorKeys configure the group coordinator and committed offsets.
var coordinatorKeys = []Key{
	{
		"group.coordinator.append.linger.ms", integer, new("-1"), atLeast(-1), 0,
		"How long a coordinator gathers records before it writes; -1 adapts.",
	},
	{
		"group.coordinator.background.threads", integer, new("2"), atLeast(1), 0,
		"Threads for background work of coordinators.",
	},
	{
		"group.coordinator.cached.buffer.max.bytes", integer, new("1048588"), atLeast(524288), ClusterWide,
		"Largest buffer that a coordinator keeps.",
	},
	{
		"group.coordinator.rebalance.protocols", list, new("classic,consumer,streams"),
		listOf("consumer", "classic", "share", "streams"), Supported,
		"Group protocols that are on.",
	},
	{"group.coordinator.threads", integer, new("4"), atLeast(1), 0, "Threads of coordinators."},
	{"group.initial.rebalance.delay.ms", integer, new("3000"), nil, Supported,
		"How long a new group waits for more members."},
	{"group.max.session.timeout.ms", integer, new("1800000"), nil, Supported,
		"Longest session timeout of a classic member."},
	{"group.max.size", integer, new(maxInt), atLeast(1), Supported, "Most members of a classic group."},
	{"group.min.session.timeout.ms", integer, new("6000"), nil, Supported,
		"Shortest session timeout of a classic member."},
	{"offset.metadata.max.bytes", integer, new("4096"), nil, Supported, "Most bytes of text with a committed offset."},
	{"offsets.commit.timeout.ms", integer, new("5000"), atLeast(1), Supported,
		"How long a commit waits for the replicas."},
	{
		"offsets.load.buffer.size", integer, new("5242880"), atLeast(1), Supported,
		"Bytes read at a time when offsets are loaded.",
	},
	{
		"offsets.retention.check.interval.ms", long, new("600000"), atLeast(1), Supported,
		"How often committed offsets are checked for age.",
	},
	{
		"offsets.retention.minutes", integer, new("10080"), atLeast(1), Supported,
		"How long offsets of a group without members are kept.",
	},
	{"offsets.topic.compression.codec", integer, new("0"), between(0, 4), Supported,
		"Codec of the offsets topic, by number."},
	{
		"offsets.topic.num.partitions", integer, new("50"), between(1, 10000), Supported,
		"Partitions of the offsets topic.",
	},
	{"offsets.topic.replication.factor", short, new("3"), atLeast(1), Supported, "Replicas of the offsets topic."},
	{
		"offsets.topic.segment.bytes", integer, new("104857600"), atLeast(1048576), Supported,
		"Segment size of the offsets topic.",
	},
}
