// Package assign has the server-side assignors of consumer groups (KIP-848): pure
// functions from subscriptions and current assignments to target assignments.
//
//	members: subscriptions, current assignments --+
//	                                              +--> Range | Uniform --> one Assignment per member
//	topics: numbers of partitions ----------------+
//
// Every partition of a subscribed topic gets exactly one owner, which is a subscriber of
// the topic. The result does not depend on the order of the members, and the same input
// always gives the same result.
//
// The behaviour is that of Kafka's RangeAssignor and UniformAssignor
// (org.apache.kafka.coordinator.group.assignor). Where theirs depends on the order of a
// hash map, this one uses the order of the ids. Racks are ignored, as in Kafka 4.4.0.
//
// Simple is the assignor of share groups, in which a partition may have several members.
//
// Start with assign.go, then range.go and uniform.go.
package assign
