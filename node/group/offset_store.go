package group

import (
	"iter"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/coordinator"
	"odradek/node/env"
)

// committedOffset is the value of an OffsetCommit record.
type committedOffset struct {
	offset      int64
	leaderEpoch int32 // noLeaderEpoch: unknown
	metadata    string
	committedAt int64 // ms
	expiresAt   int64 // ms, from the retention time in OffsetCommit v2 to v4; noExpiry: by the broker's settings
	topicID     env.UUID
	position    int // of the record among all OffsetCommit records in the log: the last one is valid
}

// offsetStore holds the committed and pending offsets of all groups in memory. They are stored
// durably as OffsetCommit records in the log of a partition of __consumer_offsets (see
// record_keys.go). When the coordinator loads this log, replayOffset fills the offsetStore.
type offsetStore struct {
	// by group, topic, partition; the inner maps are never empty
	byGroup      map[string]map[string]map[int32]committedOffset
	pending      pendingOffsets   // of open transactions
	countByTopic map[topicKey]int // number of offsets, with pending ones
	lastPosition int
	sizes        sizes // also of the other records
}

// topicKey is the name and id of a topic. The id is zero in offsets that Kafka wrote before
// 4.1.
type topicKey struct {
	name string
	id   env.UUID
}

// topicPartition is a partition of a topic, which is named by its name.
type topicPartition struct {
	topic     string
	partition int32
}

func newOffsetStore() offsetStore {
	return offsetStore{
		byGroup:      map[string]map[string]map[int32]committedOffset{},
		pending:      newPendingOffsets(),
		countByTopic: map[topicKey]int{},
		sizes:        sizes{byGroup: map[string]int64{}, byKey: map[string]int64{}},
	}
}

// get returns the committed offset of a group for a partition.
func (o *offsetStore) get(group string, p topicPartition) (committedOffset, bool) {
	found, ok := o.byGroup[group][p.topic][p.partition]
	return found, ok
}

// put sets the committed offset of a group for a partition.
func (o *offsetStore) put(group string, p topicPartition, to committedOffset) {
	o.remove(group, p)
	if o.byGroup[group] == nil {
		o.byGroup[group] = map[string]map[int32]committedOffset{}
	}
	if o.byGroup[group][p.topic] == nil {
		o.byGroup[group][p.topic] = map[int32]committedOffset{}
	}
	o.byGroup[group][p.topic][p.partition] = to
	o.sizes.add(group, to.size(group, p.topic))
	o.countByTopic[topicKey{p.topic, to.topicID}]++
}

// remove removes the committed offset of a group for a partition, if there is one.
func (o *offsetStore) remove(group string, p topicPartition) {
	old, found := o.get(group, p)
	if !found {
		return
	}
	addCount(o.countByTopic, topicKey{p.topic, old.topicID}, -1)
	o.sizes.add(group, -old.size(group, p.topic))
	delete(o.byGroup[group][p.topic], p.partition)
	if len(o.byGroup[group][p.topic]) == 0 {
		delete(o.byGroup[group], p.topic)
	}
	if len(o.byGroup[group]) == 0 {
		delete(o.byGroup, group)
	}
}

// countOf returns the number of a group's committed offsets.
func (o *offsetStore) countOf(group string) (n int) {
	for _, topic := range slices.Sorted(maps.Keys(o.byGroup[group])) {
		n += len(o.byGroup[group][topic])
	}
	return n
}

// all iterates over a group's committed offsets, sorted by topic and partition. They may be removed
// during the iteration.
func (o *offsetStore) all(group string) iter.Seq2[topicPartition, committedOffset] {
	return func(yield func(topicPartition, committedOffset) bool) {
		for _, topic := range slices.Sorted(maps.Keys(o.byGroup[group])) {
			partitions := o.byGroup[group][topic]
			for _, p := range slices.Sorted(maps.Keys(partitions)) {
				if !yield(topicPartition{topic, p}, partitions[p]) {
					return
				}
			}
		}
	}
}

// record returns the OffsetCommit record. It has the newest version, except for offsets
// with an expiry time.
func (o committedOffset) record(group string, p topicPartition) Record {
	v := kmsg.OffsetCommitValue{
		Version: offsetVersion, Offset: o.offset, LeaderEpoch: o.leaderEpoch, Metadata: o.metadata,
		CommitTimestamp: o.committedAt, ExpireTimestamp: o.expiresAt, TopicID: o.topicID,
	}
	if o.expiresAt != noExpiry {
		v.Version = offsetExpiryVersion
	}
	return assertValue(group, coordinator.Encode(offsetKey(group, p), &v), o, parseOffset)
}

// replayOffset applies an OffsetCommit record or its tombstone. The tombstone removes pending
// offsets, too. from is the producer to whose transaction the record belongs, or nil.
func (c *Coordinator) replayOffset(r Record, from *Producer) error {
	var k kmsg.OffsetCommitKey
	if err := k.ReadFrom(r.Key); err != nil {
		return err
	}
	p := topicPartition{k.Topic, k.Partition}
	if r.Value == nil {
		c.offsets.remove(k.Group, p)
		c.offsets.removePending(k.Group, p)
		return nil
	}
	o, err := parseOffset(r.Value)
	if err != nil {
		return err
	}
	c.offsets.lastPosition++
	o.position = c.offsets.lastPosition
	c.ensureGroup(k.Group)
	if from != nil {
		c.offsets.putPending(from.ID, groupPartition{k.Group, p}, o)
	} else {
		c.offsets.put(k.Group, p, o)
	}
	return nil
}

// ensureGroup creates a group that gets an offset, if it does not exist: an empty classic group
// without a protocol type.
func (c *Coordinator) ensureGroup(id string) {
	if c.groups[id] == nil {
		c.groups[id] = newClassicGroup(c, id)
	}
}

// parseOffset parses the value of an OffsetCommit record, in any version.
func parseOffset(value []byte) (committedOffset, error) {
	v := kmsg.NewOffsetCommitValue()
	if err := v.ReadFrom(value); err != nil {
		return committedOffset{}, err
	}
	o := committedOffset{
		offset: v.Offset, leaderEpoch: noLeaderEpoch, metadata: v.Metadata, committedAt: v.CommitTimestamp,
		expiresAt: noExpiry, topicID: v.TopicID,
	}
	if v.Version >= 3 {
		o.leaderEpoch = v.LeaderEpoch
	}
	if v.Version == offsetExpiryVersion {
		o.expiresAt = v.ExpireTimestamp
	}
	return o, nil
}
