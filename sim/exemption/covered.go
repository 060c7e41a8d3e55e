package exemption

// Sentences that allow several exemptions.
const (
	premises = "Premises: unclean leader election is off, `flush.messages` is 1, a majority of the metadata " +
		"voters keeps its storage, and a voter that lost its storage does not vote until it was removed and " +
		"added again ([quorum.md](../operate/quorum.md))."
	unprotectedOrder = "The order is not protected if the first batch went to another broker, or to one that did " +
		"not know the topic yet."
	t3 = "**T3:** if all N replicas are in the ISR, losing the storage of N-1 of them loses none, provided that " +
		"the last one stays healthy, and in ISR or ELR until another one has copied its records."
)

// The limits of the guarantees.
var (
	OverBudget = define("over-budget",
		"Data is lost, or a partition stays offline, after the last healthy replica has left ISR and ELR.",
		t3)

	HealthyNode = define("healthy-node",
		"The node with the last healthy replica gets no faults, and is not restarted while others need it.",
		t3)

	LossBudget = define("loss-budget",
		"A loss of storage waits until the guarantees cover it. Topics with a lower minimum ISR may lose records.",
		"**T2:** losing the storage of `min.insync.replicas - 1` replicas at a time loses none.")

	NoCopyLeft = define("no-copy-left",
		"Records may be lost with all their replicas: those of the hostile client, of the workload rot, and in "+
			"the campaigns that exceed the guarantees. These have no workloads that need all records. A partition "+
			"that has lost all its replicas stays offline, and no dead letters go to a topic with only one.",
		"**Law:** a committed record survives while one member of ISR or ELR keeps its storage.")

	DamagedReplica = define("damaged-replica",
		"A node whose files were damaged or lost may lack records, and its log is not compared with its files.",
		"A replica whose files were deleted or damaged has lost its storage in this sense, until it has copied "+
			"what it lacks.")

	UnsafeTopic = define("unsafe-topic",
		"A topic with unclean elections or a larger flush.messages may lose and replace committed records.",
		premises)

	UnsyncedRecords = define("unsynced-records",
		"The shared topics have a larger flush.messages only in runs without crashes.",
		"If all replicas of such a partition crash, it needs an unclean election; other topics are not affected.")

	AcksOne = define("acks-one",
		"A record that was acknowledged with acks=1 may be lost in a cluster.",
		"A record is **committed** if it was acknowledged with acks=all, or returned to a consumer, or lies "+
			"before an acknowledged offset commit.")

	UnknownOutcome = define("unknown-outcome",
		"A batch that was refused with some errors may be in the log.",
		"An error after an append means that the record may or may not have been stored.")

	ExpiredProducer = define("expired-producer",
		"A partition may accept any sequence number of a producer that may have expired.",
		"A producer that is new to a partition, or has expired, may begin with any sequence number, as in Kafka.")

	ExpiredState = define("expired-state",
		"A tenant need not reach a shared limit if its groups or transactional ids expire while it adds more.",
		"Groups and transactional ids that have expired no longer count for the shared limits.")

	OrderAfterExpiry = define("order-after-expiry",
		"A producer that may have expired does not have batches in flight to two brokers.",
		unprotectedOrder)

	WrappedSequence = define("wrapped-sequence",
		"A batch whose sequence number has wrapped to 0 waits for the producer's first acknowledgement, if the "+
			"batches in flight went to another broker, or to one that did not know the topic.",
		unprotectedOrder)
)

// The metadata quorum.
var (
	QuorumMajority = define("quorum-majority",
		"Damage to the metadata log of a voter waits until the others have all of it. Such runs remove no voter.",
		premises)

	OtherMetadataLog = define("other-metadata-log",
		"A node that runs after most voters have lost their storage is checked only for mixing two metadata logs.",
		"Without the premise about the voters one guarantee remains: **no node mixes two metadata logs**.")

	QuorumSurvivors = define("quorum-survivors",
		"The loss of the quorum waits until the surviving nodes have all that is committed.",
		"If most voters are lost, the guarantees hold after [`odradek cluster "+
			"recover`](../operate/recovery.md#rebuild-the-quorum), provided that it is given the survivors.")

	LostMetadata = define("lost-metadata",
		"Changes of the metadata are neither made nor checked if all their copies are lost.",
		"| `.log` or `.checkpoint` in `__cluster_metadata-0`, or all of it | `cluster recover` | the metadata "+
			"that no node has; no records |")

	RecoveredDeletion = define("recovered-deletion",
		"Deleted records may come back in the partitions that the plan of a recovery names.",
		"So may those that the longest replica has kept, after `odradek cluster recover`; its plan names them.")
)

// Damaged files.
var (
	CurrentStorageMark = define("current-storage-mark",
		"Files are not restored from a copy that has the current storage mark.",
		"A copy of a directory may have the current mark if it was made less than `odradek.storage.mark.ms` "+
			"before the node stopped, or while the node could not reach the active controller or waited for [another "+
			"directory](#log-directories). It is then accepted, although it lacks the records since.")

	LastSecond = define("last-second",
		"Runs with damaged files have a journal, and no records are removed in the first second of a process.",
		"If a journal or a `.log` file was cut short, lost records of the last second may go unnoticed when no "+
			"journal has them.")

	LostRecoveryPoint = define("lost-recovery-point",
		"Deleted records may come back if a fault hits a recovery point. None are deleted in runs in which all nodes "+
			"lose the same files.",
		"If `recovery-point` is lost, records that were deleted in the last second may come back.")

	OlderTimeIndex = define("older-time-index",
		"After damage to a time index, searches are rehearsed only in uncompacted logs whose timestamps ascend.",
		"**A search by time can miss records** if a `.timeindex` was cut short or is an older copy, and the "+
			"largest timestamp of its segment is not in the last batches.")

	OlderCompactedSegment = define("older-compacted-segment",
		"Rehearsals restore no single segment of a compacted log.",
		"**An older copy of one compacted segment is not noticed** if it has the same offsets.")

	RepairAfterFlip = define("repair-after-flip",
		"A rehearsal ends when the log has found a flipped bit of a segment.",
		"**A repair can leave a damaged batch** if the length of the batch before it was damaged.")

	RestoreWhileRunning = define("restore-while-running",
		"The operator deletes a replica whose files were restored under its running node. Other restored directories "+
			"stay.",
		"Stop a node before you restore its files.")

	IncompleteState = define("incomplete-state",
		"The producers and the last stable offset of a replica with damaged records are not checked, nor the "+
			"producers of deleted records on a node that has lost files.",
		"What is rebuilt from records is only as complete as they are.")

	RenewedStorageMark = define("renewed-storage-mark",
		"The metadata of a quiet cluster may change in runs that renew the storage mark often.",
		"The node writes a new one to all its log directories before it registers, and then every minute "+
			"(`odradek.storage.mark.ms`). It reports the mark to the controller, which keeps it in the metadata.")

	FailedDisk = define("failed-disk",
		"A node may stop after an error of its disk, or damage to files that belong to no partition.",
		"**A broker keeps running if the log directory with its metadata log fails**, and has another one. It "+
			"stops, as in Kafka, if that is a separate `metadata.log.dir`, or if it is the only controller.")

	DeletionInSnapshot = define("deletion-in-snapshot",
		"A node that has restarted, and has a snapshot, may keep the directory of a replica that it no longer has.",
		"If it finds the change only in a snapshot of the metadata, it keeps the directory until you delete it.")

	UnknownDirectory = define("unknown-directory",
		"A start may keep the directory of a replica that it no longer has, if it cannot see that the directory "+
			"belongs to its metadata log: the topic id is damaged, or the topic exists and the storage mark is "+
			"missing.",
		"No broker gives up a partition because another log does not assign it")

	DeleteDelay = define("delete-delay",
		"The renamed directories of the hostile client's deleted topics may stay: it sets any delay.",
		"**`file.delete.delay.ms` keeps only the files of deleted topics**, also over a restart")

	StrayDirectory = define("stray-directory",
		"A directory with the suffix -stray may stay.",
		"The node neither reads nor deletes such a directory.")
)

// Time, groups and transactions.
var (
	LateDeletion = define("late-deletion",
		"Nothing has to expire or be removed in time if a clock jumps.",
		"So a wrong clock can delay a deletion, but not cause one.")

	WrongMajority = define("wrong-majority",
		"The time of the nodes is not checked after half of the clocks or more were wrong.",
		"If a majority is right, the true time lies in a range that follows from these readings; usually it is a "+
			"single point.")

	ClockTolerance = define("clock-tolerance",
		"Things may expire early, and stored times be behind, if the time of a node is wrong by a few seconds at most.",
		"A clock within two seconds of the range is used as it is.")

	LatestTime = define("latest-time",
		"A stored time may be as late as the clock that is furthest ahead.",
		"| `Now.Wall` | the latest | times that are stored: commits, `LogAppendTime`, delete horizons |")

	FastClock = define("fast-clock",
		"A fetch may end early on a node whose monotonic clock runs fast.",
		"Timeouts use the monotonic clock.")

	PausedTimers = define("paused-timers",
		"A member may outlive its timeout while the offsets topic is below its minimum ISR.",
		"Sessions and transactions do not time out meanwhile.")

	OldTransactionProtocol = define("old-transaction-protocol",
		"A delayed request of a client older than Kafka 4 may end or join its next transaction.",
		"**Each transaction has its own epoch**, if the client is of Kafka 4 or later. A delayed request can then "+
			"not end up in the next transaction.")
)
