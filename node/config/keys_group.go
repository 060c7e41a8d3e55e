package config

// groupKeys are the keys of a group.
var groupKeys = sortedKeys([]Key{
	{"consumer.assignment.interval.ms", integer, new("1000"), atLeast(0), Supported, "Time between two assignments."},
	{
		"consumer.assignor.offload.enable", boolean, new("true"), nil, Unlisted,
		"Whether assignments are computed in the background.",
	},
	{
		"consumer.heartbeat.interval.ms", integer, new("5000"), atLeast(1), Supported,
		"Time between heartbeats of a member.",
	},
	{
		"consumer.session.timeout.ms", integer, new("45000"), atLeast(1), Supported,
		"Time without a heartbeat after which a member is removed from its group.",
	},
	{
		"odradek.share.ordering", text, new("none"), oneOf("none", "key"), Supported | Unlisted,
		"With key, a share group gets the records of a key one at a time, in the order of the log.",
	},
	{
		"odradek.share.partition.max.waiting.records", integer, new("100000"), between(1, 100000),
		Supported | Unlisted,
		"Records of a partition that may wait for their key or backoff while later ones are delivered.",
	},
	{
		"odradek.share.retry.backoff.max.ms", integer, new("60000"), atLeast(0), Supported | Unlisted,
		"Time up to which the backoff doubles.",
	},
	{
		"odradek.share.retry.backoff.ms", integer, new("0"), atLeast(0), Supported | Unlisted,
		"Time that a released or expired record waits after its first delivery.",
	},
	{
		"errors.deadletterqueue.copy.record.enable", boolean, new("false"), nil, Supported,
		"Whether a dead letter holds the record itself.",
	},
	{
		"errors.deadletterqueue.topic.name",
		text,
		new(""),
		notInternalTopic,
		Supported,
		"Topic for dead letters; none if empty.",
	},
	{"share.assignment.interval.ms", integer, new("1000"), atLeast(0), Supported, "Time between two assignments."},
	{
		"share.assignor.offload.enable", boolean, new("true"), nil, Unlisted,
		"Whether assignments are computed in the background.",
	},
	{
		"share.auto.offset.reset", text, new("latest"), shareOffsetReset, Supported,
		"Where a new share group begins: earliest, latest or by_duration.",
	},
	{
		"share.delivery.count.limit",
		integer,
		new("5"),
		atLeast(2),
		Supported,
		"How often a record is delivered at most.",
	},
	{
		"share.heartbeat.interval.ms", integer, new("5000"), atLeast(1), Supported,
		"Time between heartbeats of a member.",
	},
	{
		"share.isolation.level", text, new("read_uncommitted"), oneOf("read_committed", "read_uncommitted"), Supported,
		"Whether records of unfinished transactions are delivered.",
	},
	{
		"share.partition.max.record.locks", integer, new("2000"), atLeast(100), Supported,
		"Records of a partition that may be locked at one time.",
	},
	{"share.record.lock.duration.ms", integer, new("30000"), atLeast(1000), Supported, "How long a record is locked."},
	{"share.renew.acknowledge.enable", boolean, new("true"), nil, Supported, "Whether a lock may be renewed."},
	{
		"share.session.timeout.ms", integer, new("45000"), atLeast(1), Supported,
		"Time without a heartbeat after which a member is removed from its group.",
	},
	{
		"streams.acceptable.recovery.lag", long, new("10000"), atLeast(0), Unlisted,
		"How far behind a task may be and still count as caught up.",
	},
	{"streams.assignment.interval.ms", integer, new("1000"), atLeast(0), 0, "Time between two assignments."},
	{"streams.assignor.name", text, nil, nil, 0, "The assignor."},
	{
		"streams.assignor.offload.enable", boolean, new("true"), nil, Unlisted,
		"Whether assignments are computed in the background.",
	},
	{"streams.heartbeat.interval.ms", integer, new("5000"), atLeast(1), 0, "Time between heartbeats of a member."},
	{
		"streams.initial.rebalance.delay.ms", integer, new("3000"), atLeast(0), 0,
		"How long a new group waits for more members.",
	},
	{"streams.num.standby.replicas", integer, new("0"), atLeast(0), 0, "Standby tasks of each stateful task."},
	{
		"streams.num.warmup.replicas", integer, new("2"), atLeast(0), Unlisted,
		"Tasks that may warm up beyond the standby tasks.",
	},
	{
		"streams.rack.aware.assignment.tags", list, new(""), noEmptyElements, 0,
		"Client tags over which standby tasks are spread.",
	},
	{
		"streams.session.timeout.ms", integer, new("45000"), atLeast(1), 0,
		"Time without a heartbeat after which a member is removed from its group.",
	},
	{
		"streams.task.offset.interval.ms", integer, new("60000"), atLeast(1), Unlisted,
		"How often members tell the offsets of their tasks.",
	},
})
