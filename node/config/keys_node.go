package config

import "errors"

// nodeKeys configure the identity and the roles of a node, and its threads.
var nodeKeys = []Key{
	{"alter.config.policy.class.name", class, nil, noPolicy, 0, "Java class that can reject changes of configs."},
	{"auto.create.topics.enable", boolean, new("true"), nil, Supported,
		"Whether a missing topic is created when a client requests it."},
	{
		"auto.leader.rebalance.enable", boolean, new("true"), nil, Supported,
		"Whether partitions are moved back to their preferred leaders automatically.",
	},
	{"background.threads", integer, new("10"), atLeast(1), ClusterWide, "Threads for background work."},
	{"broker.id", integer, new("-1"), nil, Supported, "Old name of node.id. If both are set, they must be equal."},
	{"broker.rack", text, nil, nil, Supported,
		"The rack or availability zone of the node. Replicas are distributed over racks."},
	{
		"config.providers", list, new(""), noEmptyElements, Supported | ClusterWide | StaticOnly,
		"Names of config providers for values of other keys.",
	},
	{
		"controlled.shutdown.enable", boolean, new("true"), nil, 0,
		"Whether a node moves its leaderships to other nodes before it stops.",
	},
	{
		"controller.performance.always.log.threshold.ms", long, new("2000"), atLeast(0), Unlisted,
		"Operations of the controller that take longer are logged.",
	},
	{
		"controller.performance.sample.period.ms", long, new("60000"), atLeast(100), Unlisted,
		"How often the controller logs its performance.",
	},
	{"create.topic.policy.class.name", class, nil, noPolicy, 0, "Java class that can reject new topics."},
	{
		"default.replication.factor", integer, new("1"), between(1, 32767), Supported,
		"Replication factor of new topics, if the request contains none.",
	},
	{"delete.topic.enable", boolean, new("true"), nil, Supported, "Whether topics may be deleted."},
	{
		"internal.metadata.delete.delay.millis", long, new("60000"), nil, Unlisted,
		"How long deleted files of the metadata log are kept; for tests.",
	},
	{
		"internal.metadata.log.segment.bytes", integer, nil, nil, Supported | Unlisted,
		"Size of a segment of the metadata log; for tests.",
	},
	{
		"internal.metadata.max.batch.size.in.bytes", integer, new("8388608"), nil, Unlisted,
		"Greatest batch of the metadata log; for tests.",
	},
	{
		"leader.imbalance.check.interval.seconds", long, new("300"), atLeast(1), Supported,
		"How often the controller moves partitions back to their preferred leaders, in seconds.",
	},
	{"node.id", integer, nil, atLeast(0), Supported, "The id of this node, unique in its cluster."},
	{"num.io.threads", integer, new("8"), atLeast(1), ClusterWide, "Threads that serve requests."},
	{"num.partitions", integer, new("1"), atLeast(1), Supported,
		"Number of partitions of new topics, if the request contains none."},
	{
		"num.recovery.threads.per.data.dir", integer, new("2"), atLeast(1), ClusterWide,
		"Threads that recover logs at the start, for each log directory.",
	},
	{
		"process.roles", list, nil, listOf("broker", "controller"), Supported,
		"Roles of the node: broker, controller, or both.",
	},
	{"server.max.startup.time.ms", long, new(maxLong), atLeast(0), Unlisted, "Maximum duration of the start."},
	{
		"unclean.leader.election.interval.ms", long, new("300000"), atLeast(1), Supported | Unlisted,
		"How often the controller looks for partitions that need an unclean election.",
	},
	{
		"unstable.api.versions.enable", boolean, new("false"), nil, Unlisted,
		"Whether API versions that are not final are offered.",
	},
	{
		"unstable.feature.versions.enable", boolean, new("false"), nil, Unlisted,
		"Whether feature levels that are not final are allowed.",
	},
}

// noPolicy accepts no class. To ignore a policy would allow the changes that it rejects.
func noPolicy(v value) error {
	if v != "" {
		return errors.New("must not be set, because Odradek cannot run Java classes: remove it, and use ACLs")
	}
	return nil
}
