package group

import (
	"iter"
	"time"

	"odradek/node/coordinator"
	"odradek/node/env"
)

// Topics is the coordinator's view of the cluster metadata. It may change between steps;
// then TopicsChanged is called.
type Topics interface {
	ID(name string) (env.UUID, bool)
	Name(id env.UUID) (string, bool)
	Partitions(id env.UUID) int32 // the number of partitions; 0 if the topic does not exist
	Names() iter.Seq[string]      // of all topics, sorted
}

// Config holds the broker's group settings. Each is named after its key in Kafka.
type Config struct {
	// Classic groups: group.initial.rebalance.delay.ms, group.min.session.timeout.ms,
	// group.max.session.timeout.ms, group.max.size.
	InitialRebalanceDelay time.Duration
	MinSessionTimeout     time.Duration
	MaxSessionTimeout     time.Duration
	ClassicMaxSize        int

	// Consumer groups: group.consumer.max.size, group.consumer.assignors,
	// group.consumer.migration.policy, group.consumer.regex.refresh.interval.ms.
	ClassicOnly          bool // group.coordinator.rebalance.protocols does not contain "consumer"
	ConsumerMaxSize      int
	ConsumerAssignors    []string // the first one is the default
	MigrationPolicy      string   // disabled, upgrade, downgrade, bidirectional
	RegexRefreshInterval time.Duration

	// Offsets: offset.metadata.max.bytes, offsets.retention.minutes,
	// offsets.retention.check.interval.ms.
	MaxMetadataBytes              int
	OffsetsRetention              time.Duration
	OffsetsRetentionCheckInterval time.Duration

	// MaxBatchBytes is the size limit of a batch: max.message.bytes of __consumer_offsets.
	// A request whose records exceed it fails and changes nothing.
	MaxBatchBytes int

	// ConsumerTiming returns the timing of one consumer group: its own configs
	// (consumer.session.timeout.ms, consumer.heartbeat.interval.ms,
	// consumer.assignment.interval.ms of the resource GROUP), or the broker's defaults
	// (the same keys with the prefix "group.").
	ConsumerTiming func(group string) ConsumerTiming

	// Share groups: group.share.max.size, group.share.initialize.retry.interval.ms, and the keys of
	// ConsumerTiming with "share" for "consumer".
	ShareMaxSize         int
	ShareInitializeRetry time.Duration
	ShareTiming          func(group string) ConsumerTiming

	// ShareCoordinator returns the partition of __share_group_state for a key; false: the topic does not exist yet.
	ShareCoordinator func(key string) (coordinator.Partition, bool)

	// Knobs are those of the node.
	Knobs env.Knobs

	// pauseEnd is the time of the next slice of regular expressions, or the next target assignment
	// of a large group. The coordinators of a shard have the same Config, and take turns.
	pauseEnd time.Duration
}

// ConsumerTiming holds the intervals of one consumer group or share group.
type ConsumerTiming struct {
	SessionTimeout     time.Duration // a member that sends no heartbeat for so long is removed
	HeartbeatInterval  time.Duration // between two heartbeats of a member
	AssignmentInterval time.Duration // the least time between two target assignments; 0: no limit
}
