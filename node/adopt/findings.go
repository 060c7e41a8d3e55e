package adopt

func newFinding(s Severity, problem, remedy string) Finding {
	return Finding{Severity: s, Problem: problem, Remedy: remedy}
}

// Findings of both directions.
var (
	movingReplica = newFinding(Refused, "replicas are being moved between log directories",
		"Let the node run until the moves are complete, or cancel them.")
	secondMetadataLog = newFinding(Refused, "there is a metadata log outside of the metadata directory",
		"Keep metadata.log.dir and the order of log.dirs as they were. If they are, move __cluster_metadata-0 away.")
	missingLogDir = newFinding(Refused, "the broker has log directories that the configuration lacks, with the ids",
		"Keep process.roles and log.dirs as they were.")
	tieredTopic = newFinding(Refused, "topics are tiered, and Kafka and Odradek cannot read each other's objects",
		"Copy these topics to ones that are not tiered, and delete them. Or give up their remote records: "+
			"set remote.storage.enable=false,remote.log.delete.on.disable=true.")
	otherVoters = newFinding(Refused, "controller.quorum.voters differs from the voters in the metadata log",
		"Name exactly these, or use controller.quorum.bootstrap.servers, on all controllers.")
)

const restartKafka = "Start Kafka, wait until its replicas are in sync, and stop it with SIGTERM. " +
	`It needs its quorum for that: run "odradek adopt --undo" on nodes that are adopted already.`

// Findings of FromKafka.
var (
	uncleanKafka = newFinding(Refused, "Kafka was not stopped cleanly",
		restartKafka+" With controlled.shutdown.enable=false the last node does not wait for the others.")
	incompleteKafkaLog = newFinding(Refused, "logs are damaged, or need a recovery by Kafka",
		"Delete .kafka_cleanshutdown in their log directory. "+restartKafka)
	incompleteKafkaMetadata = newFinding(Refused, "the metadata log is damaged, or needs a recovery by Kafka",
		"If no majority of the voters is intact, first replace its files, except for quorum-state, by those of "+
			"the node with the longest one; brokers have it, too. "+restartKafka)
	missingReplica = newFinding(Refused, "the directories of replicas with records are missing",
		"Put them back, or copy them from a replica that was in sync. Otherwise this broker could lead with "+
			"an empty log. To give them up: "+restartKafka)
	invalidConfig = newFinding(Refused, "dynamic configs have values that Odradek and Kafka 4.4 do not accept",
		"Change or delete them with kafka-configs, while Kafka runs on all nodes.")
	oldRecordFormat = newFinding(Refused, "partitions have records of format 0 or 1, from before Kafka 0.11",
		"Delete these records with kafka-delete-records, or copy the topics to new ones.")
	oldMetadata = newFinding(Refused, "the metadata are older than Kafka 4.0",
		"Upgrade Kafka, and run: kafka-features upgrade --release-version 4.0")
	unknownFeature = newFinding(Refused, "features are newer than Kafka 4.4",
		"Lower them with kafka-features downgrade, or use a newer version of Odradek.")
	unknownVoters = newFinding(Refused, "neither the metadata log nor the configuration names the voters",
		"Set controller.quorum.voters as it was.")
	streamsGroups = newFinding(Refused, "applications use streams groups (KIP-1071), which Odradek does not have",
		"While Kafka runs, stop all instances of each, wait until its group is empty, and start them with "+
			"group.protocol=classic; the offsets are kept. Delete unused groups with kafka-streams-groups --delete.")
	delegationTokens = newFinding(Lost, "delegation tokens, of the owners",
		"Give the clients that use them SCRAM users first.")
	ignoredConfig = newFinding(Lost, "dynamic configs are kept, but have no effect",
		"Check that you can do without them; see docs/reference/configuration.md.")
	withoutELR = newFinding(Note, "eligible leader replicas (KIP-966) stay off",
		"The guarantees in docs/internals/design.md need them: "+
			"kafka-features upgrade --feature eligible.leader.replicas.version=1")
	noEligibleReplica = newFinding(Note, "partitions have no replica that is known to be complete, such as",
		`They stay offline until you run "odradek cluster elect-leaders".`)
)

const restartOdradek = "Start the cluster, wait until all replicas are in sync, and stop it with SIGTERM."

// Findings of ToKafka.
var (
	uncleanOdradek       = newFinding(Refused, "Odradek was not stopped cleanly", restartOdradek)
	incompleteOdradekLog = newFinding(Refused, "logs need a recovery or a repair by Odradek", restartOdradek)
	foreignDirectory     = newFinding(Refused, "Kafka does not start beside directories that are no partitions",
		"Move them out of the log directory.")
	objectStore = newFinding(Lost, "the backups in the object store are not continued",
		"Kafka needs none of its objects. After another adoption, use an empty store.")
)
