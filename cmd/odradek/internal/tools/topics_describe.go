package tools

import (
	"cmp"
	"errors"
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/cmd/odradek/internal/client"
	"odradek/cmd/odradek/internal/cluster"
	"odradek/cmd/odradek/internal/console"
	"odradek/cmd/odradek/internal/java"
)

type (
	describedTopic     = kmsg.DescribeTopicPartitionsResponseTopic
	describedPartition = kmsg.DescribeTopicPartitionsResponseTopicPartition
)

// topicDescriber is kafka-topics --describe.
type topicDescriber struct {
	*call
	filter  console.Health // zero: all partitions, and a line for each topic
	hasELR  bool           // the topics are from DescribeTopicPartitions, not from Metadata
	topics  []describedTopic
	configs map[string][]client.ConfigEntry
	live    []int32
	moving  map[client.Partition]client.Reassignment
}

func describeTopics(c *call) error {
	d := topicDescriber{call: c, filter: console.Health{
		UnderReplicated: c.Has("under-replicated-partitions"), Unavailable: c.Has("unavailable-partitions"),
		AtMinISR: c.Has("at-min-isr-partitions"), UnderMinISR: c.Has("under-min-isr-partitions"),
	}}
	if err := d.loadTopics(); err != nil || len(d.topics) == 0 {
		return err
	}
	if err := d.loadDetails(); err != nil {
		return err
	}
	for _, t := range inDescribedOrder(d.topics) {
		d.printTopic(t)
		for i := range t.Partitions {
			d.printPartition(*t.Topic, &t.Partitions[i])
		}
	}
	return nil
}

// inDescribedOrder returns the order of Java's admin client, which copies the topics from one HashMap to a smaller one.
func inDescribedOrder(all []describedTopic) []describedTopic {
	hash := func(t describedTopic) int32 { return java.Hash(*t.Topic) }
	return java.HashOrderFrom(len(all), java.HashOrderFrom(len(all)*4/3+1, all, hash), hash)
}

func (d *topicDescriber) loadTopics() error {
	id, err := java.ParseUUID(d.Text("topic-id"))
	if err != nil && d.Has("topic-id") {
		return err
	}
	if id != [16]byte{} {
		return d.loadByID(id)
	}
	found, err := selectTopics(d.call)
	if err != nil || len(found) == 0 {
		return err
	}
	d.topics, err = cluster.DescribeTopics(d.admin.Context(), d.admin, mapped(found, topicName), max(d.Int("partition-size-limit-per-response"), 1))
	if d.hasELR = !errors.Is(err, kerr.UnsupportedVersion); !d.hasELR {
		d.topics, err = mapped(found, describedFromMetadata), nil
	}
	return err
}

func (d *topicDescriber) loadByID(id [16]byte) error {
	all, err := d.admin.Topics()
	for _, t := range all {
		if t.TopicID == id && !(t.IsInternal && d.Has("exclude-internal")) {
			d.topics = append(d.topics, describedFromMetadata(t))
		}
	}
	return cmp.Or(err, failIf(d.topics == nil && !d.Has("if-exists"), "TopicId '%s' does not exist as expected", d.Text("topic-id")))
}

func describedFromMetadata(t kmsg.MetadataResponseTopic) describedTopic {
	return describedTopic{Topic: t.Topic, TopicID: t.TopicID, Partitions: mapped(t.Partitions, func(p kmsg.MetadataResponseTopicPartition) describedPartition {
		return describedPartition{Partition: p.Partition, LeaderID: p.Leader, Replicas: p.Replicas, ISR: p.ISR}
	})}
}

// loadDetails requests configs, brokers and reassignments. The last are optional.
func (d *topicDescriber) loadDetails() (err error) {
	var names []string
	for _, t := range d.topics {
		if t.ErrorCode != 0 || t.Topic == nil || len(t.Partitions) == 0 {
			return java.Error(cmp.Or(t.ErrorCode, kerr.UnknownTopicOrPartition.Code), nil)
		}
		names = append(names, *t.Topic)
	}
	if d.configs, err = d.admin.Configs(kmsg.ConfigResourceTypeTopic, names...); err != nil {
		return err
	}
	if d.live, err = d.admin.NodeIDs(); err != nil {
		return err
	}
	d.moving, err = d.admin.Reassignments()
	return ignore(err, kerr.ClusterAuthorizationFailed, kerr.UnsupportedVersion)
}

// replicationFactor does not count replicas that a reassignment is adding.
func (d *topicDescriber) replicationFactor(topic string, p *describedPartition) int {
	return len(without(p.Replicas, d.moving[client.PartitionOf(topic, p.Partition)].AddingReplicas...))
}

func (d *topicDescriber) printTopic(t describedTopic) {
	var overrides []string
	for _, e := range java.HashOrder(d.configs[*t.Topic], func(e client.ConfigEntry) int32 { return java.Hash(e.Name) }) {
		if e.Source != kmsg.ConfigSourceDefaultConfig {
			overrides = append(overrides, e.Name+"="+java.OrNull(e.Value))
		}
	}
	if d.filter == (console.Health{}) && (overrides != nil || !d.Has("topics-with-overrides")) {
		d.printf("%s", console.FormatTopic(t, d.replicationFactor(*t.Topic, &t.Partitions[0]), overrides))
	}
}

func (d *topicDescriber) printPartition(topic string, p *describedPartition) {
	if d.Has("topics-with-overrides") || d.filter != (console.Health{}) && !d.health(topic, p).Matches(d.filter) {
		return
	}
	line := console.FormatReplicas(topic, p)
	if r, ok := d.moving[client.PartitionOf(topic, p.Partition)]; ok {
		line += "\tAdding Replicas: " + join(r.AddingReplicas, ",") + "\tRemoving Replicas: " + join(r.RemovingReplicas, ",")
	}
	d.println(line + choose(d.hasELR, console.FormatELR(p), "\tElr: N/A\tLastKnownElr: N/A"))
}

func (d *topicDescriber) health(topic string, p *describedPartition) console.Health {
	minISR := 0
	for _, e := range d.configs[topic] {
		if e.Name == "min.insync.replicas" {
			minISR, _ = strconv.Atoi(java.OrNull(e.Value)) // 0 if the broker does not return it
		}
	}
	h := console.HealthOf(p, minISR, d.live)
	h.UnderReplicated = len(p.ISR) < d.replicationFactor(topic, p)
	h.UnderMinISR = h.UnderMinISR || p.LeaderID < 0
	return h
}
