package kafka

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/streams/internal/core"
)

// manifest is the topic APP-topology. It has a record for each internal topic of the application,
// with that topic's name as the key. `odradek streams reset` reads it, too.
type manifest struct {
	owner     *Client
	client    *kgo.Client
	partition core.Partition
	position  int64
	entries   map[string]manifestEntry
}

type manifestEntry struct {
	core.Schema
	TopicID string `json:"topicId"`
}

func (c *Client) openManifest() (*manifest, error) {
	topic := c.plan.Name + "-topology"
	if _, err := c.ensure(topic, 1); err != nil {
		return nil, err
	}
	client, err := c.newClient(
		kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{topic: {0: kgo.NewOffset().AtStart()}}),
		kgo.RecordPartitioner(kgo.ManualPartitioner()))
	return &manifest{
		owner: c, client: client, partition: core.Partition{Topic: topic}, entries: map[string]manifestEntry{},
	}, err
}

// refresh reads the topic to its end, and checks that the topology is compatible with it.
func (m *manifest) refresh() error {
	starts, ends, err := m.owner.Bounds([]core.Partition{m.partition})
	for err == nil && max(m.position, starts[m.partition]) < ends[m.partition] {
		err = m.read()
	}
	if err != nil {
		return err
	}
	schemas := map[string]core.Schema{}
	for topic, e := range m.entries {
		schemas[topic] = e.Schema
	}
	return m.owner.Topology.CheckSchemas(schemas)
}

func (m *manifest) read() error {
	ctx, cancel := context.WithTimeout(m.owner.ctx, m.owner.Timeout)
	defer cancel()
	fetches := m.client.PollFetches(ctx)
	for r := range fetches.RecordsAll() {
		var e manifestEntry
		if err := json.Unmarshal(r.Value, &e); err != nil || e.TopicID == "" {
			return fmt.Errorf(
				"offset %d of topic %s was not written by this library: give the application another name",
				r.Offset, r.Topic)
		}
		m.entries[string(r.Key)], m.position = e, r.Offset+1
	}
	return m.owner.failure("read "+m.partition.Topic, fetches.Err())
}

// register ensures that the manifest lists a topic, and that it was not replaced since then.
func (m *manifest) register(topic string, e manifestEntry) error {
	if _, ok := m.entries[topic]; !ok {
		return m.add(topic, e)
	}
	if m.entries[topic].TopicID != e.TopicID {
		return m.owner.plan.Incompatible(fmt.Sprintf("%s has lost its records, because topic %s was deleted",
			e.Name, topic))
	}
	return nil
}

// add lists a topic if it is empty. Instances write to a topic only after it is listed, so any
// other records are those of another application.
func (m *manifest) add(topic string, e manifestEntry) error {
	c := m.owner
	var partitions []core.Partition
	for i := range c.plan.Partitions[topic] {
		partitions = append(partitions, core.Partition{Topic: topic, Index: i})
	}
	_, ends, err := c.Bounds(partitions)
	if err == nil {
		err = m.refresh()
	}
	if _, ok := m.entries[topic]; ok || err != nil {
		return err
	}
	if slices.Max(slices.Collect(maps.Values(ends))) > 0 {
		return fmt.Errorf(
			"topic %s has records of another application, or %s was deleted: rename %s, or delete the topic",
			topic, m.partition.Topic, e.Name)
	}
	record := &kgo.Record{Topic: m.partition.Topic, Key: []byte(topic), Value: toJSON(e)}
	return c.failure("write "+record.Topic, m.client.ProduceSync(c.ctx, record).FirstErr())
}
