package admin

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
)

// Partition names a partition of a topic.
type Partition struct {
	Topic string `json:"topic"`
	Index int32  `json:"partition"`
}

// PartitionOf returns a Partition.
func PartitionOf(topic string, index int32) Partition { return Partition{topic, index} }

// PartitionsOf returns some partitions of a topic.
func PartitionsOf(topic string, indexes []int32) (all []Partition) {
	for _, index := range indexes {
		all = append(all, Partition{topic, index})
	}
	return all
}

func (p Partition) String() string { return fmt.Sprintf("%s-%d", p.Topic, p.Index) }

// Compare orders partitions by topic and index.
func (p Partition) Compare(q Partition) int {
	return cmp.Or(cmp.Compare(p.Topic, q.Topic), cmp.Compare(p.Index, q.Index))
}

// Sorted returns the keys of a map, sorted.
func Sorted[V any](m map[Partition]V) []Partition {
	return slices.SortedFunc(maps.Keys(m), Partition.Compare)
}

// ByTopic returns the indexes of partitions by topic.
func ByTopic(all []Partition) map[string][]int32 {
	topics := map[string][]int32{}
	for _, p := range all {
		topics[p.Topic] = append(topics[p.Topic], p.Index)
	}
	return topics
}

// TopicsOf returns the topics of partitions, sorted.
func TopicsOf(all []Partition) []string { return slices.Sorted(maps.Keys(ByTopic(all))) }
