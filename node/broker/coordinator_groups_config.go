package broker

import (
	"cmp"
	"iter"
	"slices"
	"strconv"
	"strings"

	"odradek/node/config"
	"odradek/node/coordinator"
	"odradek/node/env"
	"odradek/node/group"
	"odradek/node/meta"
	"odradek/node/record"
)

// groupTopics is the replayed metadata as package group needs it.
type groupTopics struct{ image *meta.Image }

// ID returns the id of a topic.
func (k groupTopics) ID(name string) (env.UUID, bool) {
	t := k.image.Topic(name)
	if t == nil {
		return env.UUID{}, false
	}
	return t.ID, true
}

// Name returns the name of a topic.
func (k groupTopics) Name(id env.UUID) (string, bool) {
	t := k.image.TopicByID(id)
	if t == nil {
		return "", false
	}
	return t.Name, true
}

// Partitions returns the number of partitions of a topic.
func (k groupTopics) Partitions(id env.UUID) int32 {
	t := k.image.TopicByID(id)
	if t == nil {
		return 0
	}
	return int32(len(t.Partitions))
}

// Names returns the names of all topics, sorted.
func (k groupTopics) Names() iter.Seq[string] {
	return func(yield func(string) bool) {
		for t := range k.image.Topics() {
			if !yield(t.Name) {
				return
			}
		}
	}
}

func (g *groupService) configure(c *config.Broker) (coordinator.Settings, topicSettings) {
	g.config.InitialRebalanceDelay = c.Duration(config.GroupInitialRebalanceDelayMs)
	g.config.MinSessionTimeout = c.Duration(config.GroupMinSessionTimeoutMs)
	g.config.MaxSessionTimeout = c.Duration(config.GroupMaxSessionTimeoutMs)
	g.config.ClassicMaxSize = int(c.Int(config.GroupMaxSize))
	g.config.ConsumerMaxSize = int(c.Int(config.GroupConsumerMaxSize))
	g.config.ConsumerAssignors = c.ConsumerAssignors()
	g.config.MigrationPolicy = strings.ToLower(c.Text(config.GroupConsumerMigrationPolicy))
	g.config.ClassicOnly = !slices.Contains(c.List(config.GroupCoordinatorRebalanceProtocols), "consumer")
	g.config.RegexRefreshInterval = c.Duration(config.GroupConsumerRegexRefreshIntervalMs)
	g.config.MaxMetadataBytes = int(c.Int(config.OffsetMetadataMaxBytes))
	g.config.OffsetsRetention = cmp.Or(
		c.Duration(config.OdradekOffsetsRetentionMs),
		c.Duration(config.OffsetsRetentionMinutes),
	)
	g.config.OffsetsRetentionCheckInterval = c.Duration(config.OffsetsRetentionCheckIntervalMs)
	g.config.ConsumerTiming = func(id string) group.ConsumerTiming { return groupTiming(c, g.image, id) }
	g.config.ShareMaxSize = int(c.Int(config.GroupShareMaxSize))
	g.config.ShareInitializeRetry = c.Duration(config.GroupShareInitializeRetryIntervalMs)
	g.config.ShareTiming = func(id string) group.ConsumerTiming { return shareGroupTiming(c, g.image, id) }
	g.config.ShareCoordinator = g.shareCoordinator
	g.config.Knobs = g.machine.Out.Knobs
	log := coordinator.Settings{
		Codec:      record.Codec(c.Int(config.OffsetsTopicCompressionCodec)),
		LoadBuffer: int(c.Int(config.OffsetsLoadBufferSize)),
		Timeout:    c.Duration(config.OffsetsCommitTimeoutMs),
	}
	return log, topicSettings{
		partitions:  c.Int(config.OffsetsTopicNumPartitions),
		factor:      c.Int(config.OffsetsTopicReplicationFactor),
		isFactorSet: c.IsSet(config.OffsetsTopicReplicationFactor),
		configs: [][2]string{
			{"cleanup.policy", "compact"}, {"compression.type", "producer"},
			{"segment.bytes", strconv.FormatInt(c.Int(config.OffsetsTopicSegmentBytes), 10)},
		},
	}
}

// groupTiming returns the settings of one group, from the configs of the resource GROUP.
func groupTiming(c *config.Broker, image *meta.Image, id string) group.ConsumerTiming {
	overrides := image.Configs(meta.ResourceGroup, id).Map()
	return group.ConsumerTiming{
		SessionTimeout:     c.GroupDuration(config.ConsumerSessionTimeoutMs, overrides),
		HeartbeatInterval:  c.GroupDuration(config.ConsumerHeartbeatIntervalMs, overrides),
		AssignmentInterval: c.GroupDuration(config.ConsumerAssignmentIntervalMs, overrides),
	}
}

// shareGroupTiming is groupTiming for a share group.
func shareGroupTiming(c *config.Broker, image *meta.Image, id string) group.ConsumerTiming {
	overrides := image.Configs(meta.ResourceGroup, id).Map()
	return group.ConsumerTiming{
		SessionTimeout:     c.GroupDuration(config.ShareSessionTimeoutMs, overrides),
		HeartbeatInterval:  c.GroupDuration(config.ShareHeartbeatIntervalMs, overrides),
		AssignmentInterval: c.GroupDuration(config.ShareAssignmentIntervalMs, overrides),
	}
}

// shareCoordinator implements group.Config.ShareCoordinator.
func (g *groupService) shareCoordinator(key string) (coordinator.Partition, bool) {
	p, ok := g.topics.partitionOrCreate(meta.ShareStateTopic, key)
	return coordinator.Partition(p), ok
}
