package metrics

// Names that begin with kafka_ are those that Strimzi's rules give to Kafka's MBeans, or those of kafka_exporter.
// Only kafka_consumergroup_lag_seconds is in neither.

// Families are all metrics, in the order of this file.
var Families []*Family

func define(kind Kind, name, help string, labels ...string) *Family {
	f := &Family{name, kind, help, labels}
	Families = append(Families, f)
	return f
}

// Traffic, for each topic, and without the label for all topics together.
var (
	BytesIn = define(Counter, "kafka_server_brokertopicmetrics_bytesin_total",
		"Bytes of batches appended as leader.", "topic")
	MessagesIn = define(Counter, "kafka_server_brokertopicmetrics_messagesin_total",
		"Records appended as leader.", "topic")
	BytesOut = define(Counter, "kafka_server_brokertopicmetrics_bytesout_total",
		"Bytes of batches sent to consumers.", "topic")
	ReplicationBytesOut = define(Counter, "kafka_server_brokertopicmetrics_replicationbytesout_total",
		"Bytes of batches sent to other replicas.")
	ReassignmentBytesIn = define(Counter, "kafka_server_brokertopicmetrics_reassignmentbytesin_total",
		"Bytes of batches received by replicas that a reassignment adds.")
	ReassignmentBytesOut = define(Counter, "kafka_server_brokertopicmetrics_reassignmentbytesout_total",
		"Bytes of batches sent to replicas that a reassignment adds.")
	Produces = define(Counter, "kafka_server_brokertopicmetrics_totalproducerequests_total",
		"Appends, one for each partition of a request.", "topic")
	FailedProduces = define(Counter, "kafka_server_brokertopicmetrics_failedproducerequests_total",
		"Appends that failed with an unusual error.", "topic")
	Fetches = define(Counter, "kafka_server_brokertopicmetrics_totalfetchrequests_total",
		"Reads, one for each partition of a request that is not idle.", "topic")
	FailedFetches = define(Counter, "kafka_server_brokertopicmetrics_failedfetchrequests_total",
		"Reads that failed with a storage error or an unknown one.", "topic")
)

// Requests to the listeners of a broker.
var (
	Requests = define(Counter, "kafka_network_requestmetrics_requests_total",
		"Finished requests.", "request", "version")
	RequestErrors = define(Counter, "kafka_network_requestmetrics_errors_total",
		"Error codes in responses, one for each partition or other item. NONE is not counted.", "request", "error")
	TotalTime = define(Quantiles, "kafka_network_requestmetrics_totaltimems",
		"Time from reading a request until its response is ready to be sent, in ms.", "request", "quantile")
	TotalTimeCount = define(Counter, "kafka_network_requestmetrics_totaltimems_count",
		"Requests whose times were measured.", "request")
	QueueTime = define(Quantiles, "kafka_network_requestmetrics_requestqueuetimems",
		"Time from reading a request until it starts, in ms.", "request", "quantile")
	RemoteTime = define(Quantiles, "kafka_network_requestmetrics_remotetimems",
		"Time that a request waits for disks, replicas or records, in ms.", "request", "quantile")
	Throttles = define(Counter, "odradek_quota_throttles_total",
		"Times that a client was found above its quota.", "quota")
	LimitSize = define(Gauge, "odradek_limit_size",
		"Size of a limit that all clients share.", "limit")
	LimitUsed = define(Gauge, "odradek_limit_used",
		"What all clients together use of a shared limit.", "limit")
	LimitRefusals = define(Counter, "odradek_limit_refusals_total",
		"Requests that were refused at a shared limit, or at a limit of a topic prefix.", "limit")
	PrefixStoredBytes = define(MaxGauge, "odradek_topic_prefix_stored_bytes",
		"Bytes that the whole cluster stores of a topic prefix with a limit.", "prefix")
	PrefixMaxStoredBytes = define(MaxGauge, "odradek_topic_prefix_max_stored_bytes",
		"The limit for these bytes.", "prefix")
	Denials = define(Counter, "odradek_authorizer_denials_total",
		"Actions that ACLs deny, or would deny if they were enforced.")
)

// Replicas of a broker, all together.
var (
	Replicas = define(Gauge, "kafka_server_replicamanager_partitioncount",
		"Replicas on this broker.")
	Leaders = define(Gauge, "kafka_server_replicamanager_leadercount",
		"Partitions that this broker leads.")
	UnderReplicated = define(Gauge, "kafka_server_replicamanager_underreplicatedpartitions",
		"Partitions led here with a replica outside the ISR.")
	Reassigning = define(Gauge, "kafka_server_replicamanager_reassigningpartitions",
		"Partitions led here with a reassignment in progress.")
	AtMinISR = define(Gauge, "kafka_server_replicamanager_atminisrpartitioncount",
		"Partitions led here whose ISR has just min.insync.replicas.")
	UnderMinISR = define(Gauge, "kafka_server_replicamanager_underminisrpartitioncount",
		"Partitions led here whose ISR is below min.insync.replicas.")
	ISRShrinks = define(Counter, "kafka_server_replicamanager_isrshrinks_total",
		"Times that the ISR of a partition led here became smaller.")
	ISRExpands = define(Counter, "kafka_server_replicamanager_isrexpands_total",
		"Times that the ISR of a partition led here became larger.")
	OfflineReplicas = define(Gauge, "kafka_server_replicamanager_offlinereplicacount",
		"Replicas on this broker whose log cannot be used.")
	LateTransactions = define(Gauge, "kafka_server_replicamanager_partitionswithlatetransactionscount",
		"Partitions led here with a transaction that is open for too long.")
	FreeBytes = define(Gauge, "odradek_log_dir_free_bytes",
		"Free space on the disk of the log directory, unless odradek.reserve.bytes is 0.", "dir")
	ClockOffset = define(Gauge, "odradek_clock_offset_seconds",
		"By how much the clock of the machine is ahead of the time that the node uses; negative: behind.")
	ClockJumps = define(Counter, "odradek_clock_jumps_total",
		"Jumps of the machine's clock by more than two seconds.")
	ClockConfirmed = define(Gauge, "odradek_clock_confirmed",
		"1 if enough nodes agree on the time. While it is 0, records and offsets expire late or not at all.")
	OfflineDirs = define(Gauge, "kafka_log_logmanager_offlinelogdirectorycount",
		"Log directories that have failed.")
	IsDirOffline = define(Gauge, "kafka_log_logmanager_logdirectoryoffline",
		"1 if the log directory has failed.", "logdirectory")
	IsDirFull = define(Gauge, "odradek_log_dir_full",
		"1 if the disk of the log directory is full, so that its replicas take no records.", "dir")
)

// Each replica of a broker.
var (
	LogSize = define(Gauge, "kafka_log_log_size",
		"Bytes in the segments of the replica.", "topic", "partition")
	PartitionReplicas = define(Gauge, "kafka_cluster_partition_replicascount",
		"Replicas of the partition; 0 on followers.", "topic", "partition")
	PartitionAtMinISR = define(Gauge, "kafka_cluster_partition_atminisr",
		"1 on the leader if the ISR has just min.insync.replicas.", "topic", "partition")
	PartitionUnderMinISR = define(Gauge, "kafka_cluster_partition_underminisr",
		"1 on the leader if the ISR is below min.insync.replicas.", "topic", "partition")
)

// Each partition that a broker leads.
var (
	StableOffsetLag = define(Gauge, "kafka_cluster_partition_laststableoffsetlag",
		"Offsets that read_committed consumers cannot read yet.", "topic", "partition")
	CurrentOffset = define(Gauge, "kafka_topic_partition_current_offset",
		"High watermark.", "topic", "partition")
	OldestOffset = define(Gauge, "kafka_topic_partition_oldest_offset",
		"Log start offset.", "topic", "partition")
	AssignedReplicas = define(Gauge, "kafka_topic_partition_replicas",
		"Replicas of the partition.", "topic", "partition")
	InSyncReplicas = define(Gauge, "kafka_topic_partition_in_sync_replica",
		"Replicas in the ISR.", "topic", "partition")
	IsUnderReplicated = define(Gauge, "kafka_topic_partition_under_replicated_partition",
		"1 if a replica is outside the ISR.", "topic", "partition")
	IsPreferredLeader = define(Gauge, "kafka_topic_partition_leader_is_preferred",
		"1 if the first replica leads.", "topic", "partition")
)

// Groups and transactions, from their coordinator.
var (
	GroupOffset = define(Gauge, "kafka_consumergroup_current_offset",
		"Committed offset.", "consumergroup", "topic", "partition")
	GroupLag = define(Gauge, "kafka_consumergroup_lag",
		"Offsets from the committed one to the high watermark.", "consumergroup", "topic", "partition")
	GroupLagSeconds = define(Gauge, "kafka_consumergroup_lag_seconds",
		"Age of the first batch at or after the committed offset; 0 if there is none.",
		"consumergroup", "topic", "partition")
	GroupMembers = define(Gauge, "kafka_consumergroup_members",
		"Members of the group.", "consumergroup")
	UnknownLags = define(Gauge, "odradek_consumergroup_unknown_lags",
		"Committed offsets whose lag could not be determined in this scrape.")
	OpenTransactions = define(Gauge, "odradek_transactions_open",
		"Transactions coordinated here that are ongoing or ending.")
	StoredSharePartitions = define(Gauge, "odradek_share_coordinator_partitions",
		"Share partitions whose state is coordinated here.")
)

// Tiered storage, on nodes with an object store: for each topic, and without the label for all topics together.
var (
	RemoteCopyBytes = define(Counter, "kafka_server_brokertopicmetrics_remotecopybytes_total",
		"Bytes uploaded and verified.", "topic")
	RemoteCopyRequests = define(Counter, "kafka_server_brokertopicmetrics_remotecopyrequests_total",
		"Uploads of an object; each is one write and one read.", "topic")
	RemoteCopyErrors = define(Counter, "kafka_server_brokertopicmetrics_remotecopyerrors_total",
		"Uploads of an object that failed.", "topic")
	RemoteFetchBytes = define(Counter, "kafka_server_brokertopicmetrics_remotefetchbytes_total",
		"Bytes read from the store into the cache.", "topic")
	RemoteFetchRequests = define(Counter, "kafka_server_brokertopicmetrics_remotefetchrequests_total",
		"Reads from the store into the cache.", "topic")
	RemoteFetchErrors = define(Counter, "kafka_server_brokertopicmetrics_remotefetcherrors_total",
		"Reads from the store that failed, or returned damaged bytes.", "topic")
	RemoteDeleteRequests = define(Counter, "kafka_server_brokertopicmetrics_remotedeleterequests_total",
		"Deletions of an object by this controller. The topic is always empty.", "topic")
	RemoteDeleteErrors = define(Counter, "kafka_server_brokertopicmetrics_remotedeleteerrors_total",
		"Deletions of an object that failed.", "topic")
	RemoteCopyLagBytes = define(Gauge, "kafka_server_brokertopicmetrics_remotecopylagbytes",
		"Bytes in closed segments of tiered partitions led here that are not uploaded.", "topic")
	RemoteCopyLagSegments = define(Gauge, "kafka_server_brokertopicmetrics_remotecopylagsegments",
		"Closed segments of tiered partitions led here that are not uploaded.", "topic")
	RemoteLogSize = define(Gauge, "kafka_server_brokertopicmetrics_remotelogsizebytes",
		"Bytes of batches that the store has of the partitions led here.", "topic")
	RemoteSegments = define(Gauge, "kafka_server_brokertopicmetrics_remotelogmetadatacount",
		"Segments that the store has of the partitions led here.", "topic")
	RemoteFailingPartitions = define(Gauge, "odradek_remote_failing_partitions",
		"Partitions led here whose last upload, retention or restore has failed.")
	RemoteDamagedRanges = define(Gauge, "odradek_remote_damaged_ranges",
		"Ranges of records that are missing or damaged in the store, at most 100.")
	RemoteStoreUsable = define(Gauge, "odradek_remote_store_usable",
		"1 if the store answers and belongs to this cluster.")
	RemoteBackupLag = define(MaxGauge, "odradek_remote_backup_lag_seconds",
		"Age of the oldest committed record, offset or metadata that the store lacks; 0: none.")
)

// Compaction.
var (
	UncleanablePartitions = define(Gauge, "kafka_log_logcleanermanager_uncleanable_partitions_count",
		"Logs whose last cleaning failed.")
	UncleanableBytes = define(Gauge, "kafka_log_logcleanermanager_uncleanable_bytes",
		"Bytes of those logs that are not compacted.")
	MaxDirtyPercent = define(MaxGauge, "kafka_log_logcleanermanager_max_dirty_percent",
		"Largest percentage of a log that is not compacted, from 0 to 100.")
	TimeSinceCleanerRun = define(MaxGauge, "kafka_log_logcleanermanager_time_since_last_run_ms",
		"Time since the cleaner last looked for work.")
	CleanerBufferPercent = define(MaxGauge, "kafka_log_logcleaner_max_buffer_utilization_percent",
		"Use of the offset map in the last cleaning, from 0 to 100.")
	CleanerRecopyPercent = define(MaxGauge, "kafka_log_logcleaner_cleaner_recopy_percent",
		"Percentage of the bytes that the last cleaning kept, from 0 to 100.")
	MaxCleanTime = define(MaxGauge, "kafka_log_logcleaner_max_clean_time_secs",
		"Duration of the last cleaning.")
	MaxCompactionDelay = define(MaxGauge, "kafka_log_logcleaner_max_compaction_delay_secs",
		"Longest time by which max.compaction.lag.ms is exceeded.")
)

// The cluster. Only the active controller reports more than 0, so that sums over all nodes are right.
var (
	ActiveControllers = define(Gauge, "kafka_controller_kafkacontroller_activecontrollercount",
		"1 on the active controller.")
	ActiveBrokers = define(Gauge, "kafka_controller_kafkacontroller_activebrokercount",
		"Brokers that are not fenced.")
	FencedBrokers = define(Gauge, "kafka_controller_kafkacontroller_fencedbrokercount",
		"Brokers that are registered and fenced.")
	Topics = define(Gauge, "kafka_controller_kafkacontroller_globaltopiccount",
		"Topics of the cluster.")
	Partitions = define(Gauge, "kafka_controller_kafkacontroller_globalpartitioncount",
		"Partitions of the cluster.")
	OfflinePartitions = define(Gauge, "kafka_controller_kafkacontroller_offlinepartitionscount",
		"Partitions without a leader.")
	ImbalancedPartitions = define(Gauge, "kafka_controller_kafkacontroller_preferredreplicaimbalancecount",
		"Partitions that their first replica does not lead.")
	UncleanElections = define(Counter, "kafka_controller_controllerstats_uncleanleaderelections_total",
		"Elections by this node of a replica that may lack committed records.")
	TopicPartitions = define(Gauge, "kafka_topic_partitions",
		"Partitions of the topic.", "topic")
)

// The metadata quorum.
var (
	QuorumState = define(Gauge, "kafka_server_raftmetrics_current_state",
		"1 for the role of this node: leader, follower, unattached or observer.", "current_state")
	QuorumLeader = define(Gauge, "kafka_server_raftmetrics_current_leader",
		"Node id of the quorum's leader; -1 if it is unknown.")
	QuorumVote = define(Gauge, "kafka_server_raftmetrics_current_vote",
		"Node id that this node voted for in the epoch; -1 for none.")
	QuorumEpoch = define(Gauge, "kafka_server_raftmetrics_current_epoch",
		"Epoch of the quorum; on observers that of the last record.")
	QuorumHighWatermark = define(Gauge, "kafka_server_raftmetrics_high_watermark",
		"High watermark of the metadata log.")
	QuorumLogEnd = define(Gauge, "kafka_server_raftmetrics_log_end_offset",
		"End of the metadata log.")
	QuorumConflicts = define(Gauge, "odradek_metadata_log_conflicts",
		"Nodes with another metadata log that this node has met in the last 30 s.")
	QuorumCommitLatency = define(Gauge, "kafka_server_raftmetrics_commit_latency_avg",
		"Mean time to commit a change of the metadata, in ms.")
	QuorumAppendRate = define(Gauge, "kafka_server_raftmetrics_append_records_rate",
		"Metadata records per second committed as leader.")
	QuorumFetchRate = define(Gauge, "kafka_server_raftmetrics_fetch_records_rate",
		"Committed metadata records per second replayed in another role.")
	QuorumSent = define(Counter, "kafka_server_raftchannelmetrics_request_total",
		"Messages sent to other voters.")
	QuorumReceived = define(Counter, "kafka_server_raftchannelmetrics_response_total",
		"Messages received from other voters.")
	QuorumBytesOut = define(Counter, "kafka_server_raftchannelmetrics_outgoing_byte_total",
		"Bytes sent to other voters.")
	QuorumBytesIn = define(Counter, "kafka_server_raftchannelmetrics_incoming_byte_total",
		"Bytes received from other voters.")
)

// The node.
var (
	BrokerInfo = define(Gauge, "kafka_broker_info",
		"1, with the first advertised address of this broker.", "id", "address")
	BuildInfo = define(Gauge, "odradek_build_info",
		"1, with the version of this node's binary.", "version")
	SupportedLevel = define(Gauge, "odradek_version_supported_level",
		"Highest level of odradek.version that this node's binary supports.")
	FinalizedLevel = define(Gauge, "odradek_version_finalized_level",
		"Finalized level of odradek.version. While it is below the supported one, the upgrade can be undone.")
	Omitted = define(Gauge, "odradek_metrics_omitted",
		"Topics, partitions, groups or offsets without series of their own (odradek.metrics.limit).", "kind")
)

// The process, from node/host.
var (
	Connections = define(Gauge, "kafka_server_socket_server_metrics_connection_count",
		"Accepted connections, by the index of their machine.", "listener", "networkProcessor")
	HandlerIdle = define(MeanGauge, "kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent",
		"Fraction of the time in which the shards wait for work, from 0 to 1.")
	NetworkIdle = define(MeanGauge, "kafka_network_socketserver_networkprocessoravgidle_percent",
		"Also the idle fraction of the shards: there are no network threads.")
	DiskReadBytes = define(Gauge, "kafka_server_kafkaserver_linux_disk_read_bytes",
		"Bytes that the process has read from disks; only on Linux.")
	DiskWriteBytes = define(Gauge, "kafka_server_kafkaserver_linux_disk_write_bytes",
		"Bytes that the process has written to disks; only on Linux.")
	CertificateExpiry = define(Gauge, "odradek_certificate_expiry_timestamp_seconds",
		"When the certificate of the listener expires, as Unix time.", "listener")
)

// HostFamilies are those that the simulator does not have.
var HostFamilies = []*Family{Connections, HandlerIdle, NetworkIdle, DiskReadBytes, DiskWriteBytes, CertificateExpiry}
