package meta

// OffsetsTopic is the log of the group coordinators: committed offsets and members.
const OffsetsTopic = "__consumer_offsets"

// TransactionsTopic is the log of the transaction coordinators.
const TransactionsTopic = "__transaction_state"

// ShareStateTopic is the log of the share coordinators: which records each share group has finished.
const ShareStateTopic = "__share_group_state"

// HasCoordinators reports whether the leaders of a topic's partitions are coordinators, so that their
// logs must be open.
func HasCoordinators(topic string) bool { return IsInternal(topic) }

// IsInternal reports whether a topic is internal: clients may only read it (Kafka's
// Topic.isInternal).
func IsInternal(topic string) bool {
	return topic == OffsetsTopic || topic == TransactionsTopic || topic == ShareStateTopic
}
