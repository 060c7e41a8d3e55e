package metrics

// Share groups, at their coordinator.
var (
	ShareGroups = define(Gauge, "kafka_server_group_coordinator_metrics_share_group_count",
		"Share groups that are coordinated here.", "state")
	ShareGroupMembers = define(Gauge, "odradek_share_group_members",
		"Members of the share group.", "group")
	ShareGroupStartOffset = define(Gauge, "odradek_share_group_start_offset",
		"Offset below which all records are accepted or archived.", "group", "topic", "partition")
	ShareGroupLag = define(Gauge, "odradek_share_group_lag",
		"Offsets below the high watermark that are neither accepted nor archived.", "group", "topic", "partition")
	UnknownShareLags = define(Gauge, "odradek_share_group_unknown_lags",
		"Share partitions without a start offset, or whose lag could not be determined in this scrape.")
)
