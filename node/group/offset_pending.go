package group

import (
	"cmp"
	"maps"
	"slices"

	"odradek/node/probe"
	"odradek/node/record"
)

// pendingOffsets holds the offsets of open transactions (KIP-98). They become committed offsets, or
// are dropped, when the marker of their producer is replayed:
//
//	TxnOffsetCommit --> pendingOffsets --commit marker--> committed offsets
//	                          |
//	                          +--abort marker--> dropped
//
// Invariant: producers names a producer for a partition if, and only if, offsets has its offset.
type pendingOffsets struct {
	offsets   map[int64]map[groupPartition]committedOffset // by producer id; the inner maps are never empty
	producers map[string]map[topicPartition][]int64        // ids, by group; neither maps nor slices are ever empty
}

// groupPartition is a partition whose offset a group commits.
type groupPartition struct {
	group string
	topicPartition
}

func (p topicPartition) compare(o topicPartition) int {
	return cmp.Or(cmp.Compare(p.topic, o.topic), cmp.Compare(p.partition, o.partition))
}

func (p groupPartition) compare(o groupPartition) int {
	return cmp.Or(cmp.Compare(p.group, o.group), p.topicPartition.compare(o.topicPartition))
}

func newPendingOffsets() pendingOffsets {
	return pendingOffsets{map[int64]map[groupPartition]committedOffset{}, map[string]map[topicPartition][]int64{}}
}

// putPending sets the offset that a producer's transaction will commit for a partition.
func (o *offsetStore) putPending(producer int64, at groupPartition, to committedOffset) {
	o.removePendingOf(producer, at)
	if o.pending.offsets[producer] == nil {
		o.pending.offsets[producer] = map[groupPartition]committedOffset{}
	}
	if o.pending.producers[at.group] == nil {
		o.pending.producers[at.group] = map[topicPartition][]int64{}
	}
	o.pending.offsets[producer][at] = to
	o.sizes.add(at.group, to.size(at.group, at.topic))
	o.pending.producers[at.group][at.topicPartition] = append(o.pending.producers[at.group][at.topicPartition],
		producer)
	o.countByTopic[topicKey{at.topic, to.topicID}]++
}

// removePendingOf removes the pending offset of one producer for a partition, if there is one.
func (o *offsetStore) removePendingOf(producer int64, at groupPartition) {
	old, found := o.pending.offsets[producer][at]
	if !found {
		return
	}
	addCount(o.countByTopic, topicKey{at.topic, old.topicID}, -1)
	o.sizes.add(at.group, -old.size(at.group, at.topic))
	delete(o.pending.offsets[producer], at)
	if len(o.pending.offsets[producer]) == 0 {
		delete(o.pending.offsets, producer)
	}
	partitions := o.pending.producers[at.group]
	partitions[at.topicPartition] = slices.DeleteFunc(partitions[at.topicPartition], func(id int64) bool {
		return id == producer
	})
	if len(partitions[at.topicPartition]) == 0 {
		delete(partitions, at.topicPartition)
	}
	if len(partitions) == 0 {
		delete(o.pending.producers, at.group)
	}
}

// removePending removes the pending offsets of all producers for a partition.
func (o *offsetStore) removePending(group string, p topicPartition) {
	for _, producer := range slices.Clone(o.pending.producers[group][p]) {
		probe.Reach("group: an offset is deleted while a transaction commits it")
		o.removePendingOf(producer, groupPartition{group, p})
	}
}

// isPending reports whether an open transaction has an offset of a group for a partition.
func (o *offsetStore) isPending(group string, p topicPartition) bool {
	return len(o.pending.producers[group][p]) > 0
}

// hasPending reports whether an open transaction has an offset of a group.
func (o *offsetStore) hasPending(group string) bool {
	return len(o.pending.producers[group]) > 0
}

// hasAny reports whether a group has a committed or a pending offset for a partition.
func (o *offsetStore) hasAny(group string, p topicPartition) bool {
	_, committed := o.get(group, p)
	return committed || o.isPending(group, p)
}

// partitions returns the partitions for which a group has a committed or a pending offset.
func (o *offsetStore) partitions(group string) (all []topicPartition) {
	for p := range o.all(group) {
		all = append(all, p)
	}
	for _, p := range slices.SortedFunc(maps.Keys(o.pending.producers[group]), topicPartition.compare) {
		if _, committed := o.get(group, p); !committed {
			all = append(all, p)
		}
	}
	return all
}

// isOfTopic reports whether the committed or a pending offset for a partition is of one of the
// topics. Their ids count, too.
func (o *offsetStore) isOfTopic(group string, p topicPartition, topics map[topicKey]bool) bool {
	if committed, found := o.get(group, p); found && topics[topicKey{p.topic, committed.topicID}] {
		return true
	}
	return slices.ContainsFunc(o.pending.producers[group][p], func(producer int64) bool {
		return topics[topicKey{p.topic, o.pending.offsets[producer][groupPartition{group, p}].topicID}]
	})
}

// ReplayMarker ends the transaction of a producer: its pending offsets are committed, or dropped.
// An offset that was committed after a pending one remains. Like Replay, it applies the markers of
// the log while the coordinator is loading, later its own.
func (c *Coordinator) ReplayMarker(m Marker) {
	ended := maps.Clone(c.offsets.pending.offsets[m.Producer.ID])
	for _, at := range slices.SortedFunc(maps.Keys(ended), groupPartition.compare) {
		c.offsets.removePendingOf(m.Producer.ID, at)
		probe.When(c.offsets.isPending(at.group, at.topicPartition), "group: two transactions commit the same offset")
		committed, found := c.offsets.get(at.group, at.topicPartition)
		if m.Type == record.Commit && (!found || committed.position < ended[at].position) {
			c.ensureGroup(at.group)
			c.offsets.put(at.group, at.topicPartition, ended[at])
		}
	}
}
