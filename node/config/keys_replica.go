package config

// replicaKeys configure followers.
var replicaKeys = []Key{
	{"num.replica.fetchers", integer, new("1"), atLeast(1), ClusterWide, "Threads that fetch from each other broker."},
	{
		"replica.fetch.backoff.ms", integer, new("1000"), atLeast(0), Supported,
		"Longest pause after a failed fetch; 20 at least.",
	},
	{"replica.fetch.max.bytes", integer, new("1048576"), atLeast(0), Supported, "Bytes to fetch of each partition."},
	{"replica.fetch.min.bytes", integer, new("1"), nil, Supported,
		"Minimum size of a fetch response; the leader waits until it is reached."},
	{"replica.fetch.response.max.bytes", integer, new("10485760"), atLeast(0), Supported,
		"Bytes of one fetch of a follower."},
	{
		"replica.fetch.wait.max.ms", integer, new("500"), nil, Supported,
		"How long the leader waits until there is enough to fetch; 10 at least.",
	},
	{
		"replica.high.watermark.checkpoint.interval.ms", long, new("5000"), nil, Supported,
		"How often high watermarks are saved.",
	},
	{
		"replica.lag.time.max.ms", long, new("30000"), nil, Supported,
		"Time after which a follower that is not caught up is removed from the in-sync replicas.",
	},
	{
		"replica.selector.class", text, nil, nil, Supported,
		"Which replica a consumer reads: org.apache.kafka.common.replica.RackAwareReplicaSelector is one of " +
			"its rack, anything else the leader.",
	},
	{
		"replica.socket.receive.buffer.bytes", integer, new("65536"), nil, 0,
		"Receive buffer of a connection to a leader.",
	},
	{"replica.socket.timeout.ms", integer, new("30000"), nil, 0, "How long a request to a leader may take."},
}
