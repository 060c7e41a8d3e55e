package kafka

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/streams/internal/core"
)

// manifest is the topic APP-topology. It has a record for each internal topic of the application,
// with that topic's name as the key, and one for each version that has run. `odradek streams reset`
// reads it, too.
type manifest struct {
	owner     *Client
	client    *kgo.Client
	partition core.Partition
	position  int64
	entries   map[string]manifestEntry
	versions  core.Versions
}

// versionPrefix begins the key of a core.Version. No topic has such a name.
const versionPrefix = "version "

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
		isValid := m.take(string(r.Key), r.Value)
		if !isValid {
			return fmt.Errorf(
				"offset %d of topic %s was not written by this library: give the application another name",
				r.Offset, r.Topic)
		}
		m.position = r.Offset + 1
	}
	return m.owner.failure("read "+m.partition.Topic, fetches.Err())
}

// take applies a record, and reports whether it is valid.
func (m *manifest) take(key string, value []byte) bool {
	if id, isVersion := strings.CutPrefix(key, versionPrefix); isVersion {
		v := &core.Version{}
		err := json.Unmarshal(value, v)
		m.versions = m.versions.With(v)
		return err == nil && v.ID == id
	}
	var e manifestEntry
	err := json.Unmarshal(value, &e)
	m.entries[key] = e
	return err == nil && e.TopicID != ""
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
	return m.write(topic, e)
}

func (m *manifest) write(key string, value any) error {
	record := &kgo.Record{Topic: m.partition.Topic, Key: []byte(key), Value: toJSON(value)}
	return m.owner.failure("write "+record.Topic, m.client.ProduceSync(m.owner.ctx, record).FirstErr())
}
