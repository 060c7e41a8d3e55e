package exemption

// uncovered defines an exemption that no sentence allows. Do not add one: fix the node or the check.
func uncovered(name, effect string) *Exemption { return define(name, effect, "") }

// The node does this. "Limits that remain" in docs/evaluate/missing.md and "A clock was wrong" in
// docs/operate/recovery.md tell users, but these sentences were written after the exemptions.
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

	ReloadedCoordinator = uncovered("reloaded-coordinator",
		"A coordinator that has loaded its log again lacks the unfinished rebalance of a classic group, accepts its "+
			"heartbeats while it loads, and does not recognize a repeated epoch bump. Kafka's records lack that state.")

	TooFewClocks = uncovered("too-few-clocks",
		"A broker that has read fewer than half of the other clocks since its start, and only those that are "+
			"behind, stores an old time. Excluding that would keep it from serving while most nodes are down.")

	EarlierTopicRestored = uncovered("earlier-topic-restored",
		"No segment of an earlier topic with the same name is restored: the node would take it for its own, "+
			"because Kafka's segments have no topic id.")
)
