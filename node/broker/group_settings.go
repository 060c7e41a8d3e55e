package broker

import (
	"cmp"
	"iter"
	"slices"
	"strings"
	"time"

	"odradek/node/coordinator"
	"odradek/node/env"
	"odradek/node/group"
	"odradek/node/meta"
	"odradek/node/record"
)

// groupTopics is the replayed metadata as package group needs it.
type groupTopics struct{ s *shard }

// ID returns the id of a topic.
func (k groupTopics) ID(name string) (env.UUID, bool) {
	t := k.s.image.Topic(name)
	if t == nil {
		return env.UUID{}, false
	}
	return t.ID, true
}

// Name returns the name of a topic.
func (k groupTopics) Name(id env.UUID) (string, bool) {
	t := k.s.image.TopicByID(id)
	if t == nil {
		return "", false
	}
	return t.Name, true
}

// Partitions returns the number of partitions of a topic.
func (k groupTopics) Partitions(id env.UUID) int32 {
	t := k.s.image.TopicByID(id)
	if t == nil {
		return 0
	}
	return int32(len(t.Partitions))
}

// Names returns the names of all topics, sorted.
func (k groupTopics) Names() iter.Seq[string] {
	return func(yield func(string) bool) {
		for t := range k.s.image.Topics() {
			if !yield(t.Name) {
				return
			}
		}
	}
}

// configureGroups updates the settings of groups from the node's configuration.
func (s *shard) configureGroups() {
	num := func(key string) int {
		n, _ := s.config.Int(key)
		return int(n)
	}
	duration := s.config.Duration
	g := &s.groupConfig
	g.InitialRebalanceDelay = duration("group.initial.rebalance.delay.ms")
	g.MinSessionTimeout = duration("group.min.session.timeout.ms")
	g.MaxSessionTimeout = duration("group.max.session.timeout.ms")
	g.ClassicMaxSize = num("group.max.size")
	g.ConsumerMaxSize = num("group.consumer.max.size")
	g.ConsumerAssignors = s.config.ConsumerAssignors()
	g.MigrationPolicy = strings.ToLower(s.config.Text("group.consumer.migration.policy"))
	g.ClassicOnly = !slices.Contains(s.config.List("group.coordinator.rebalance.protocols"), "consumer")
	g.RegexRefreshInterval = duration("group.consumer.regex.refresh.interval.ms")
	g.MaxMetadataBytes = num("offset.metadata.max.bytes")
	g.OffsetsRetention = cmp.Or(duration("odradek.offsets.retention.ms"), duration("offsets.retention.minutes"))
	g.OffsetsRetentionCheckInterval = duration("offsets.retention.check.interval.ms")
	g.ConsumerTiming, g.Knobs = s.groupTimes, s.Out.Knobs
	s.groupLogSettings = coordinator.Settings{
		Codec: record.Codec(num("offsets.topic.compression.codec")), LoadBuffer: num("offsets.load.buffer.size"),
		Timeout: duration("offsets.commit.timeout.ms"),
	}
}

// groupTimes returns the settings of one group, from the configs of the resource GROUP.
func (s *shard) groupTimes(id string) group.ConsumerTiming {
	overrides := s.image.Configs(meta.ResourceGroup, id).Map()
	millis := func(key string) time.Duration {
		return time.Duration(s.config.GroupInt(key, overrides)) * time.Millisecond
	}
	return group.ConsumerTiming{
		SessionTimeout:     millis("consumer.session.timeout.ms"),
		HeartbeatInterval:  millis("consumer.heartbeat.interval.ms"),
		AssignmentInterval: millis("consumer.assignment.interval.ms"),
	}
}
