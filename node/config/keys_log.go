package config

// logKeys configure log directories, and apply to all logs.
var logKeys = []Key{
	{"cordoned.log.dirs", list, new(""), noEmptyElements, Supported | PerBroker,
		"Log directories in which no new partitions are created; * for all."},
	{"log.dir", list, new("/tmp/kafka-logs"), notEmpty, Supported, "Log directory, if log.dirs is not set."},
	{
		"log.dir.failure.timeout.ms", long, new("30000"), atLeast(1), 0,
		"How long a broker keeps running if it cannot report a failed log directory to the controller.",
	},
	{"log.dirs", list, nil, notEmpty, Supported, "Log directories, separated by commas."},
	{
		"log.flush.offset.checkpoint.interval.ms", integer, new("60000"), atLeast(0), 0,
		"How often recovery points are saved.",
	},
	{
		"log.flush.scheduler.interval.ms", long, new(maxLong), nil, Supported,
		"How often logs are checked for records that have to be synced.",
	},
	{
		"log.flush.start.offset.checkpoint.interval.ms", integer, new("60000"), atLeast(0), 0,
		"How often log start offsets are saved.",
	},
	{
		"log.initial.task.delay.ms", long, new("30000"), atLeast(0), Unlisted,
		"How long after the start the checks of logs begin.",
	},
	{
		"log.retention.check.interval.ms", long, new("300000"), atLeast(1), Supported,
		"How often logs are checked for segments to remove.",
	},
	{
		"num.replica.alter.log.dirs.threads", integer, nil, nil, 0,
		"Threads that move partitions between log directories.",
	},
	{
		"producer.id.expiration.check.interval.ms", integer, new("600000"), atLeast(1), Supported | Unlisted,
		"How often producer ids are checked for age.",
	},
	{
		"producer.id.expiration.ms", integer, new("86400000"), atLeast(1), Supported | ClusterWide,
		"Time without writes after which a producer id expires.",
	},
}
