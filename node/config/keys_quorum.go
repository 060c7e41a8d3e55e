package config

// quorumKeys configure controllers and the metadata log.
var quorumKeys = []Key{
	{
		"broker.heartbeat.interval.ms", integer, new("2000"), atLeast(10), Supported,
		"How often a broker sends a heartbeat to the active controller.",
	},
	{
		"broker.session.timeout.ms", integer, new("9000"), atLeast(20), Supported,
		"Time without a heartbeat after which a broker is fenced.",
	},
	{"controller.listener.names", list, nil, notEmpty, Supported,
		"Names of the listeners for controllers, separated by commas."},
	{
		"controller.quorum.append.linger.ms", integer, new("25"), atLeast(0), 0,
		"How long metadata records wait for more to be written together.",
	},
	{"controller.quorum.auto.join.enable", boolean, new("false"), nil, 0,
		"Whether a controller becomes a voter automatically."},
	{
		"controller.quorum.bootstrap.servers", list, new(""), noEmptyElements, Supported,
		"Addresses of controllers, each as host:port. For a quorum whose voters are stored in the metadata log.",
	},
	{
		"controller.quorum.election.backoff.max.ms", integer, new("1000"), atLeast(0), 0,
		"Longest pause between two elections.",
	},
	{
		"controller.quorum.election.timeout.ms", integer, new("1000"), atLeast(0), 0,
		"How long a voter waits for the result of an election.",
	},
	{
		"controller.quorum.fetch.max.bytes", integer, new("1048576"), atLeast(1), 0,
		"Most bytes of one fetch of the metadata log.",
	},
	{
		"controller.quorum.fetch.snapshot.max.bytes", integer, new("1048576"), atLeast(1), 0,
		"Most bytes of one fetch of a snapshot.",
	},
	{
		"controller.quorum.fetch.timeout.ms", integer, new("2000"), atLeast(0), 0,
		"Time without contact to the leader after which a follower starts an election.",
	},
	{
		"controller.quorum.request.timeout.ms", integer, new("2000"), atLeast(0), 0,
		"How long a request between voters may take.",
	},
	{
		"controller.quorum.retry.backoff.ms", integer, new("20"), atLeast(0), 0,
		"Pause before a failed request between voters is sent again.",
	},
	{
		"controller.quorum.voters", list, new(""), noEmptyElements, Supported,
		"The voters of the metadata quorum, each as id@host:port.",
	},
	{"controller.socket.timeout.ms", integer, new("30000"), nil, 0, "How long a request to the controller may take."},
	{
		"initial.broker.registration.timeout.ms", integer, new("60000"), nil, 0,
		"How long a broker tries to register with the active controller.",
	},
	{"metadata.log.dir", text, nil, nil, Supported,
		"Directory of the metadata log; the first log directory if not given."},
	{
		"metadata.log.max.record.bytes.between.snapshots", long, new("20971520"), atLeast(1), Supported,
		"Bytes of metadata after which a snapshot is made.",
	},
	{
		"metadata.log.max.snapshot.interval.ms", long, new("3600000"), atLeast(0), 0,
		"Time after which a snapshot is made; 0 for never.",
	},
	{
		"metadata.log.segment.bytes", integer, new("1073741824"), atLeast(8388608), Supported,
		"Size at which a segment of the metadata log ends.",
	},
	{"metadata.log.segment.ms", long, new("604800000"), nil, 0, "Age at which a segment of the metadata log ends."},
	{
		"metadata.max.idle.interval.ms", integer, new("500"), atLeast(0), 0,
		"How often the active controller writes an empty record when there are no changes; 0 for never.",
	},
	{
		"metadata.max.retention.bytes", long, new("104857600"), nil, 0,
		"Size of the metadata log and its snapshots beyond which old ones are removed.",
	},
	{
		"metadata.max.retention.ms", long, new("604800000"), nil, 0,
		"Age beyond which segments and snapshots of the metadata are removed.",
	},
}
