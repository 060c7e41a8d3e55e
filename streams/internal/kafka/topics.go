package kafka

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/streams/internal/core"
)

var (
	compactedConfig = map[string]*string{
		"cleanup.policy": new("compact"), "segment.bytes": new("67108864"),
		"delete.retention.ms": new(fmt.Sprint(core.TombstoneRetention.Milliseconds())),
	}
	// Each start reads all of the progress topic, so its segments are small.
	progressConfig = map[string]*string{"cleanup.policy": new("compact"), "segment.bytes": new("1048576")}
	// Repartitioned records keep their event time, and stay until they are processed.
	repartitionConfig = map[string]*string{
		"cleanup.policy":                 new("delete"),
		"segment.bytes":                  new("67108864"),
		"retention.ms":                   new("-1"),
		"retention.bytes":                new("-1"),
		"message.timestamp.type":         new("CreateTime"),
		"message.timestamp.after.max.ms": new(fmt.Sprint(int64(math.MaxInt64))),
	}
)

// Ping returns an error if no broker responds.
func (c *Client) Ping() error { return c.data.Ping(c.ctx) }

// Prepare checks that the topology fits the cluster, and creates its internal topics.
func (c *Client) Prepare() (plan *core.Plan, err error) {
	external := map[string]kmsg.MetadataResponseTopic{}
	for _, topic := range c.Topology.ExternalTopics() {
		external[topic], err = c.describe(topic)
		if errors.Is(err, kerr.UnknownTopicOrPartition) {
			return nil, fmt.Errorf("topic %s does not exist: create it (odradek topic create %[1]s)", topic)
		} else if err != nil {
			return nil, c.failure("topic "+topic, err)
		}
	}
	c.plan, err = core.NewPlan(c.Topology, func(topic string) int32 { return int32(len(external[topic].Partitions)) })
	if err != nil {
		return nil, err
	}
	for topic, t := range external {
		c.plan.TopicIDs[topic] = t.TopicID
	}
	if err := c.prepareInternalTopics(); err != nil {
		return nil, err
	}
	return c.plan, c.loadLimits()
}

// describe returns the metadata of a topic, without the cache of franz-go.
func (c *Client) describe(topic string) (t kmsg.MetadataResponseTopic, err error) {
	req := kmsg.MetadataRequest{Topics: []kmsg.MetadataRequestTopic{{Topic: &topic}}}
	resp, err := req.RequestWith(c.ctx, c.data)
	if err != nil {
		return t, err
	} else if len(resp.Topics) != 1 {
		return t, errIncomplete
	}
	return resp.Topics[0], kerr.ErrorForCode(resp.Topics[0].ErrorCode)
}

// await returns the metadata of a topic that may be too new for some brokers.
func (c *Client) await(topic string) (t kmsg.MetadataResponseTopic, err error) {
	err = c.retry(func() error {
		t, err = c.describe(topic)
		return err
	})
	return t, c.failure("topic "+topic, err)
}

// ensure creates a topic if it does not exist.
func (c *Client) ensure(topic string, partitions int32) (kmsg.MetadataResponseTopic, error) {
	t, err := c.describe(topic)
	if !errors.Is(err, kerr.UnknownTopicOrPartition) {
		return t, c.failure("topic "+topic, err)
	}
	config := compactedConfig
	if strings.HasSuffix(topic, "-repartition") {
		config = repartitionConfig
	} else if topic == c.plan.ProgressPartition().Topic {
		config = progressConfig
	}
	if _, err := c.admin.CreateTopic(c.ctx, partitions, c.Replicas, config, topic); err != nil &&
		!errors.Is(err, kerr.TopicAlreadyExists) {
		return t, c.failure("create topic "+topic, err)
	}
	return c.await(topic)
}

func (c *Client) prepareInternalTopics() error {
	m, err := c.openManifest()
	if err != nil {
		return err
	}
	defer m.client.Close()
	if _, err := c.checkUpgrade(m); err != nil {
		return err
	}
	schemas := c.Topology.Schemas()
	for _, topic := range slices.Sorted(maps.Keys(schemas)) {
		if err := c.prepareInternalTopic(m, topic, schemas[topic]); err != nil {
			return err
		}
	}
	for topic, e := range m.entries {
		if _, ok := schemas[topic]; !ok {
			c.Log.Warn(e.Name+" is no longer part of the application: its records are not used", "topic", topic)
		}
	}
	return nil
}

func (c *Client) prepareInternalTopic(m *manifest, topic string, schema core.Schema) error {
	want := c.plan.Partitions[topic]
	t, err := c.ensure(topic, want)
	if err != nil {
		return err
	}
	if len(t.Partitions) != int(want) {
		return c.plan.Incompatible(fmt.Sprintf("%s has %d partitions, but its input now has %d",
			schema.Name, len(t.Partitions), want))
	}
	c.plan.TopicIDs[topic] = t.TopicID
	return m.register(topic, manifestEntry{schema, fmt.Sprintf("%x", t.TopicID)})
}
