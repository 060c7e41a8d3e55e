package exemption

// uncovered defines an exemption that no sentence allows. Do not add one: fix the node or the check.
func uncovered(name, effect string) *Exemption { return define(name, effect, "") }

// The node does this. "Limits that remain" in docs/missing.md tells users, but was written after these exemptions.
var (
	CorruptRead = uncovered("corrupt-read",
		"A consumer may get damaged records, or miss them, until the node has found the damage. A fetch does not "+
			"verify checksums, because it sends the file without reading it.")

	FlippedHeader = uncovered("flipped-header",
		"No checksum covers the base offset and the leader epoch of a batch. Runs with flipped bits do not check "+
			"them, and have no lookups. The format is Kafka's.")

	DeposedNode = uncovered("deposed-node",
		"In a cluster a deposed leader, coordinator or controller may respond with an old state, a new leader "+
			"with an older high watermark, and any node with old metadata. Excluding that would cost a round "+
			"trip to other nodes for each read.")

	InterruptedDeletion = uncovered("interrupted-deletion",
		"After errors of a disk, a node that has restarted may keep the directory of a replica that it no longer "+
			"has. A start tries only once, and deletes nothing in a log directory that lacks the storage mark.")

	DeletionWithLoss = uncovered("deletion-with-loss",
		"No records are deleted in runs that lose storage: a replica that starts empty resets the low watermark.")

	WrappedSequence = uncovered("wrapped-sequence",
		"A producer whose sequence numbers wrap to 0 before its first acknowledgement waits for that: the node would "+
			"take the batch for its first one. Only the simulator's FirstSequence gets there.")

	EarlierTopicRestored = uncovered("earlier-topic-restored",
		"No segment of an earlier topic with the same name is restored: the node would take it for its own, "+
			"because Kafka's segments have no topic id.")
)

// A check is left out in more cases than a sentence allows, because it cannot tell them apart.
var (
	Disturbed = uncovered("disturbed",
		"Only runs without faults, reassignments and moves check: early ends of sessions and fetches, classic "+
			"rebalances, restarts of static members, UNKNOWN_SERVER_ERROR and NOT_COORDINATOR for groups, repeated "+
			"epoch bumps, lists of transactions, preferred elections, refused broker configs, files that a move "+
			"leaves, and the administration of share groups before the faults end.")

	AnyLostFile = uncovered("any-lost-file",
		"No run that may lose files checks these, even for healthy nodes: leftover directories, the end of "+
			"reassignments, deleted records, open transactions, last stable offsets of fetches, producers of deleted "+
			"records, readiness, sums of metrics, the last move and draining. The workloads acls and management "+
			"write no records there, and no dead letter topic is created automatically.")

	AnyWrongClock = uncovered("any-wrong-clock",
		"If any clock jumps, clients check no stored times and send no invalid timestamps, and no dead letter topic "+
			"is created automatically. They do not check early expiry if a minority jumps by less than an hour, or "+
			"also drifts.")

	AnyLostQuorum = uncovered("any-lost-quorum",
		"Runs that recover the quorum check neither cordons nor gaps in the store, and the models of groups and "+
			"transactions change no topics, even if the newest metadata survive.")
)
