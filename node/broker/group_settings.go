package broker

import (
	"cmp"
	"iter"
	"slices"
	"strings"

	"odradek/node/config"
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
	c := s.config
	g := &s.groupConfig
	g.InitialRebalanceDelay = c.Duration(config.GroupInitialRebalanceDelayMs)
	g.MinSessionTimeout = c.Duration(config.GroupMinSessionTimeoutMs)
	g.MaxSessionTimeout = c.Duration(config.GroupMaxSessionTimeoutMs)
	g.ClassicMaxSize = int(c.Int(config.GroupMaxSize))
	g.ConsumerMaxSize = int(c.Int(config.GroupConsumerMaxSize))
	g.ConsumerAssignors = c.ConsumerAssignors()
	g.MigrationPolicy = strings.ToLower(c.Text(config.GroupConsumerMigrationPolicy))
	g.ClassicOnly = !slices.Contains(c.List(config.GroupCoordinatorRebalanceProtocols), "consumer")
	g.RegexRefreshInterval = c.Duration(config.GroupConsumerRegexRefreshIntervalMs)
	g.MaxMetadataBytes = int(c.Int(config.OffsetMetadataMaxBytes))
	g.OffsetsRetention = cmp.Or(c.Duration(config.OdradekOffsetsRetentionMs), c.Duration(config.OffsetsRetentionMinutes))
	g.OffsetsRetentionCheckInterval = c.Duration(config.OffsetsRetentionCheckIntervalMs)
	g.ConsumerTiming, g.Knobs = s.groupTimes, s.Out.Knobs
	s.groupLogSettings = coordinator.Settings{
		Codec:      record.Codec(c.Int(config.OffsetsTopicCompressionCodec)),
		LoadBuffer: int(c.Int(config.OffsetsLoadBufferSize)),
		Timeout:    c.Duration(config.OffsetsCommitTimeoutMs),
	}
}

// groupTimes returns the settings of one group, from the configs of the resource GROUP.
func (s *shard) groupTimes(id string) group.ConsumerTiming {
	overrides := s.image.Configs(meta.ResourceGroup, id).Map()
	return group.ConsumerTiming{
		SessionTimeout:     s.config.GroupDuration(config.ConsumerSessionTimeoutMs, overrides),
		HeartbeatInterval:  s.config.GroupDuration(config.ConsumerHeartbeatIntervalMs, overrides),
		AssignmentInterval: s.config.GroupDuration(config.ConsumerAssignmentIntervalMs, overrides),
	}
}
