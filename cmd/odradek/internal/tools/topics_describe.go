package tools

import (
	"cmp"
	"errors"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/admin"
	"odradek/cmd/odradek/internal/console"
	"odradek/cmd/odradek/internal/java"
)

// topicDescriber is kafka-topics --describe.
type topicDescriber struct {
	*call
	filter  admin.Health // zero: all partitions, and a line for each topic
	hasELR  bool         // the topics are from DescribeTopicPartitions, not from Metadata
	topics  []admin.TopicInfo
	details *admin.TopicDetails
}

func describeTopics(c *call) error {
	d := topicDescriber{call: c, filter: admin.Health{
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
func inDescribedOrder(all []admin.TopicInfo) []admin.TopicInfo {
	hash := func(t admin.TopicInfo) int32 { return java.Hash(*t.Topic) }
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
	d.topics, err = admin.DescribeTopics(d.admin.Context(), d.admin, mapped(found, topicName),
		max(d.Int("partition-size-limit-per-response"), 1))
	d.hasELR = !errors.Is(err, kerr.UnsupportedVersion)
	if !d.hasELR {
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
	return cmp.Or(
		err,
		failIf(d.topics == nil && !d.Has("if-exists"), "TopicId '%s' does not exist as expected", d.Text("topic-id")),
	)
}

func describedFromMetadata(t kmsg.MetadataResponseTopic) admin.TopicInfo {
	return admin.TopicInfo{
		Topic:   t.Topic,
		TopicID: t.TopicID,
		Partitions: mapped(t.Partitions, func(p kmsg.MetadataResponseTopicPartition) admin.PartitionInfo {
			return admin.PartitionInfo{Partition: p.Partition, LeaderID: p.Leader, Replicas: p.Replicas, ISR: p.ISR}
		}),
	}
}

// loadDetails requests configs, brokers and reassignments. An error of one topic ends the tool.
func (d *topicDescriber) loadDetails() (err error) {
	for _, t := range d.topics {
		if t.ErrorCode != 0 || t.Topic == nil || len(t.Partitions) == 0 {
			return java.Error(cmp.Or(t.ErrorCode, kerr.UnknownTopicOrPartition.Code), nil)
		}
	}
	d.details, err = admin.LoadTopicDetails(d.admin.Context(), d.admin, d.topics)
	if err != nil {
		return err
	}
	configErr := func(t admin.TopicInfo) error { return d.details.Configs[*t.Topic].Err }
	if err := untilError(d.topics, configErr); err != nil {
		return err
	}
	return d.details.LoadReassignments(d.admin.Context(), d.admin)
}

func (d *topicDescriber) printTopic(t admin.TopicInfo) {
	var overrides []string
	hash := func(e admin.ConfigEntry) int32 { return java.Hash(e.Name) }
	for _, e := range java.HashOrder(d.details.Configs[*t.Topic].Entries, hash) {
		if e.Source != kmsg.ConfigSourceDefaultConfig {
			overrides = append(overrides, e.Name+"="+java.OrNull(e.Value))
		}
	}
	if d.filter == (admin.Health{}) && (overrides != nil || !d.Has("topics-with-overrides")) {
		d.printf("%s", console.FormatTopic(t, d.details.ReplicationFactor(*t.Topic, &t.Partitions[0]), overrides))
	}
}

func (d *topicDescriber) printPartition(topic string, p *admin.PartitionInfo) {
	if d.Has("topics-with-overrides") ||
		(d.filter != (admin.Health{}) && !d.details.Health(topic, p).Matches(d.filter)) {
		return
	}
	line := console.FormatReplicas(topic, p)
	if r, ok := d.details.Moving[admin.PartitionOf(topic, p.Partition)]; ok {
		line += "\tAdding Replicas: " + join(r.AddingReplicas, ",") + "\tRemoving Replicas: " +
			join(r.RemovingReplicas, ",")
	}
	d.println(line + choose(d.hasELR, console.FormatELR(p), "\tElr: N/A\tLastKnownElr: N/A"))
}
