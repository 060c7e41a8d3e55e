// Package group is Kafka's group coordinator for one partition of __consumer_offsets:
// classic groups, consumer groups (KIP-848), their committed offsets, and share groups (KIP-932).
// It is a deterministic state machine; package coordinator connects it to the partition's log.
//
//	request --> Coordinator.Handle --> records --> Coordinator.Replay --> groups, offsets
//	                        |             |
//	                        |             +--> Outcome.Batch: appended to the log
//	                        +--> Outcome.Responses: sent when that batch, and all before it, are committed
//
// Only Replay changes the durable state: subscriptions, assignments, epochs and offsets. A
// coordinator that loads the log therefore gets the same state as the one that wrote it.
// If an append fails, the owner discards the coordinator and loads a new one; no change is
// ever undone. Sessions, pending requests and a classic rebalance in progress exist in
// memory only, and start again with Loaded.
//
// The coordinator has no clock, log or connections. The time is an argument of each step,
// the owner calls Fire at the time that Next returns, and a Token names the request that a
// response belongs to.
//
// # Where to start reading
//
//   - coordinator.go: Coordinator, its steps, and the dispatch of requests
//   - group.go: what all types of groups have in common
//   - classic.go: classicGroup and its states; classic_join.go, classic_sync.go and
//     classic_rebalance.go: a rebalance from the first JoinGroup to the assignment
//   - consumer.go: consumerGroup; consumer_heartbeat.go: a heartbeat from the subscription
//     to the new assignment
//   - consumer_subscriptions.go: the topics that its members want; consumer_regex_match.go: the
//     lookup of their regular expressions
//   - share.go: shareGroup; share_heartbeat.go: its members; share_state.go: how the state of its
//     partitions is initialized and deleted at the share coordinators
//   - topic_catalog.go: names and ids of the topics that exist
//   - offset_store.go, offset_commit.go, offset_fetch.go, offset_expiry.go: committed offsets
//   - offset_txn.go, offset_pending.go: offsets in transactions
//   - migrate.go: how a group changes its type while it works
//   - size.go: the memory of groups, which is charged to principals
//   - record_keys.go: the records in the log
//
// The behaviour is that of Kafka's GroupMetadataManager and OffsetMetadataManager (module
// group-coordinator), with its record formats. Differences are stated where they occur.
package group
