package group

import (
	"bytes"
	"cmp"
	"slices"

	"odradek/node/env"
	"odradek/node/group/assign"
)

// topicIDPartition is a partition of a topic, which is named by its id.
type topicIDPartition struct {
	topicID   env.UUID
	partition int32
}

func (p topicIDPartition) compare(o topicIDPartition) int {
	return cmp.Or(bytes.Compare(p.topicID[:], o.topicID[:]), cmp.Compare(p.partition, o.partition))
}

// assignedPartition is a partition of a member, and the member epoch in which it was
// assigned. Commits of earlier epochs are refused: the partition may have had another owner
// (KIP-1251).
type assignedPartition struct {
	topicIDPartition
	epoch int32
}

// assignedPartitions is a sorted set of partitions.
type assignedPartitions []assignedPartition

// find returns the position of a partition, or where it would be.
func (h assignedPartitions) find(p topicIDPartition) (at int, found bool) {
	return slices.BinarySearchFunc(h, p, func(a assignedPartition, p topicIDPartition) int { return a.compare(p) })
}

// contains reports whether the set has the partition.
func (h assignedPartitions) contains(p topicIDPartition) bool {
	_, found := h.find(p)
	return found
}

// assignedInEpoch returns the partitions as assigned in an epoch.
func assignedInEpoch(partitions []topicIDPartition, since int32) (h assignedPartitions) {
	for _, p := range partitions {
		h = append(h, assignedPartition{p, since})
	}
	return h
}

// union returns a set with the partitions of both, each once.
func (h assignedPartitions) union(more assignedPartitions) assignedPartitions {
	all := slices.Concat(h, more)
	slices.SortFunc(all, func(a, b assignedPartition) int { return a.compare(b.topicIDPartition) })
	return slices.CompactFunc(all, samePartition)
}

// split returns the partitions for which keep is true, and the others.
func (h assignedPartitions) split(keep func(p topicIDPartition) bool) (matching, rest assignedPartitions) {
	for _, p := range h {
		if keep(p.topicIDPartition) {
			matching = append(matching, p)
		} else {
			rest = append(rest, p)
		}
	}
	return matching, rest
}

// byTopic returns one set for each topic.
func (h assignedPartitions) byTopic() (rows []assignedPartitions) {
	for len(h) > 0 {
		end := 1
		for end < len(h) && h[end].topicID == h[0].topicID {
			end++
		}
		rows, h = append(rows, h[:end]), h[end:]
	}
	return rows
}

// partitions returns the partition numbers.
func (h assignedPartitions) partitions() (all []int32) {
	for _, p := range h {
		all = append(all, p.partition)
	}
	return all
}

// partitionsOf returns the partitions of an assignment, in its order.
func partitionsOf(a assign.Assignment) (all []topicIDPartition) {
	for _, t := range a {
		for _, p := range t.Partitions {
			all = append(all, topicIDPartition{t.ID, p})
		}
	}
	return all
}

// assignment returns the set in the form that assignors use.
func (h assignedPartitions) assignment() (a assign.Assignment) {
	for _, row := range h.byTopic() {
		a = append(a, assign.Topic{ID: row[0].topicID, Partitions: row.partitions()})
	}
	return a
}
