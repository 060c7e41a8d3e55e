package metrics

// Share sessions and share partitions.
var (
	ShareSessions = define(Gauge, "kafka_server_sharesessioncache_sharesessionscount",
		"Share sessions.")
	ShareSessionPartitions = define(Gauge, "kafka_server_sharesessioncache_sharepartitionscount",
		"Partitions in share sessions.")
	ShareAcknowledgements = define(Counter, "kafka_server_sharegroupmetrics_recordacknowledgements_total",
		"Records that members of share groups have acknowledged.", "ackType")
	ShareLoadTime = define(Quantiles, "kafka_server_sharegroupmetrics_partitionloadtimems",
		"Time that a leader takes to load a share partition, in ms.", "quantile")
	DeadLetters = define(Counter, "kafka_server_sharegroupmetrics_deadletterqueuerecordcount_total",
		"Dead letters that were written.")
	FailedDeadLetters = define(Counter, "kafka_server_sharegroupmetrics_deadletterqueuefailedproducerequests_total",
		"Failed attempts to write dead letters.")
	DeadLetterFailingPartitions = define(Gauge, "odradek_share_dead_letter_failing_partitions",
		"Share partitions that keep rejected records because their dead letters cannot be written.")
	ShareExpiredLocks = define(Counter, "kafka_server_sharepartitionmetrics_acquisitionlocktimeout_total",
		"Records that were not acknowledged before the end of their locks.")
	ShareInFlight = define(Gauge, "kafka_server_sharepartitionmetrics_inflightmessagecount",
		"Records that are locked or waiting.", "group", "topic", "partition")
	ShareWaiting = define(Gauge, "odradek_share_waiting_records",
		"Records that wait for their key, backoff, next consumer or dead letter.", "group", "topic", "partition")
	ShareFullPartitions = define(Gauge, "odradek_share_full_partitions",
		"Share partitions that take no further records from the log, because too many are unfinished.")
)
