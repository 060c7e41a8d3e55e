package recovery

import (
	"maps"
	"slices"
	"strings"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/meta"
)

// A directory of a topic that the metadata do not know is of a deleted topic, or of one that was created after the
// copy was made. Only the operator can tell. A further partition of a known topic is always newer than the copy,
// because partitions are never removed.

// adoptLogs adds the surviving partitions that the image lacks, and with Request.AdoptTopics their topics.
func (d *decision) adoptLogs() error {
	byName := func(a, b env.UUID) int {
		if c := strings.Compare(d.logs.topics[a].name, d.logs.topics[b].name); c != 0 {
			return c
		}
		return slices.Compare(a[:], b[:])
	}
	for _, id := range slices.SortedFunc(maps.Keys(d.logs.topics), byName) {
		found := d.logs.topics[id]
		var records []meta.Record
		switch t := d.image.TopicByID(id); {
		case t != nil:
			records = d.newPartitions(id, int32(len(t.Partitions)), found.partitions)
		case d.AdoptTopics && d.image.Topic(found.name) == nil:
			records = d.newTopic(id, found)
			d.plan.AdoptedTopics = append(d.plan.AdoptedTopics, found.name)
		default:
			d.plan.UnknownTopics = append(d.plan.UnknownTopics, found.name)
		}
		d.isStale = d.isStale || len(records) > 0
		if err := d.add(records...); err != nil {
			return err
		}
	}
	return nil
}

// newTopic returns the records of a topic whose configs are lost. It gets configs that delete no record.
func (d *decision) newTopic(id env.UUID, t survivingTopic) []meta.Record {
	setting := func(name, value string) meta.Record {
		return &meta.ConfigRecord{ResourceType: meta.ResourceTopic, ResourceName: t.name, Name: name, Value: &value}
	}
	records := []meta.Record{&meta.TopicRecord{Name: t.name, TopicID: id}}
	var partitions int64 // coordinators are found by the number of partitions, also of those without records
	switch t.name {
	case meta.OffsetsTopic:
		partitions = d.Config.Int(config.OffsetsTopicNumPartitions)
	case meta.TransactionsTopic:
		partitions = d.Config.Int(config.TransactionStateLogNumPartitions)
	case meta.ShareStateTopic:
		partitions = d.Config.Int(config.ShareStateNumPartitions)
	}
	if meta.HasCoordinators(t.name) && t.name != meta.ShareStateTopic {
		records = append(records, setting("cleanup.policy", "compact"), setting("compression.type", "producer"))
	} else {
		records = append(records, setting("cleanup.policy", "delete"))
		records = append(records, setting("retention.ms", "-1"), setting("retention.bytes", "-1"))
	}
	return append(records, d.newPartitions(id, 0, max(t.partitions, int32(partitions)))...)
}

// newPartitions returns the records of the partitions [from, to) of a topic. Their replicas are where their logs are.
// A partition without a log is empty, and gets the brokers of the last one that has logs.
func (d *decision) newPartitions(topic env.UUID, from, to int32) (records []meta.Record) {
	last := d.logs.byPartition[meta.PartitionKey{Topic: topic, Index: d.logs.topics[topic].partitions - 1}]
	for index := from; index < to && len(last) > 0; index++ {
		replicas := d.logs.byPartition[meta.PartitionKey{Topic: topic, Index: index}]
		if len(replicas) == 0 {
			replicas = last
		}
		r := &meta.PartitionRecord{TopicID: topic, PartitionID: index, Leader: meta.NoLeader}
		for _, x := range replicas {
			if !slices.Contains(r.Replicas, x.node) {
				r.Replicas, r.Directories = append(r.Replicas, x.node), append(r.Directories, x.dir.ID)
			}
		}
		records = append(records, r)
	}
	return records
}
