package config

// transactionKeys configure transactions.
var transactionKeys = []Key{
	{
		"add.partitions.to.txn.retry.backoff.max.ms", integer, new("100"), atLeast(0), Supported,
		"How long adding a partition to a transaction is tried on the server.",
	},
	{
		"add.partitions.to.txn.retry.backoff.ms", integer, new("20"), atLeast(1), 0,
		"Pause between attempts to add a partition to a transaction on the server.",
	},
	{
		"transaction.abort.timed.out.transaction.cleanup.interval.ms", integer, new("10000"), atLeast(1), 0,
		"How often transactions are checked for their timeout.",
	},
	{
		"transaction.max.timeout.ms", integer, new("900000"), atLeast(1), Supported,
		"Longest timeout that a producer may ask for.",
	},
	{
		"transaction.partition.verification.enable", boolean, new("true"), nil, ClusterWide | Supported,
		"Whether an append is checked to belong to a running transaction.",
	},
	{
		"transaction.remove.expired.transaction.cleanup.interval.ms", integer, new("3600000"), atLeast(1), Supported,
		"How often transactional ids are checked for age.",
	},
	{
		"transaction.state.log.load.buffer.size", integer, new("5242880"), atLeast(1), Supported,
		"Bytes read at a time when transactions are loaded.",
	},
	{
		"transaction.state.log.min.isr", integer, new("2"), atLeast(1), Supported,
		"Replicas of the transaction topic that must be in sync.",
	},
	{
		"transaction.state.log.num.partitions", integer, new("50"), between(1, 10000), Supported,
		"Partitions of the transaction topic.",
	},
	{"transaction.state.log.replication.factor", short, new("3"), atLeast(1), Supported,
		"Replicas of the transaction topic."},
	{
		"transaction.state.log.segment.bytes", integer, new("104857600"), atLeast(1048576), Supported,
		"Segment size of the transaction topic.",
	},
	{
		"transaction.two.phase.commit.enable", boolean, new("false"), nil, 0,
		"Whether an outside coordinator may prepare and commit transactions.",
	},
	{
		"transactional.id.expiration.ms", integer, new("604800000"), atLeast(1), Supported,
		"Time without use after which a transactional id expires.",
	},
}
