package assign

import (
	"fmt"
	"reflect"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"odradek/node/env"
)

// assignable returns even numbers: not all partitions of a topic need be initialized.
func (g testGroup) assignable(id env.UUID) (all []int32) {
	for p := range g.partitionCounts[id] {
		all = append(all, 2*p)
	}
	return all
}

// checkShared checks that each partition with a subscriber has a member, and each subscriber of one has a partition.
// It returns the number of members of each partition.
func checkShared(t *rapid.T, g testGroup, got []Assignment) map[topicPartition]int {
	sharing := map[topicPartition]int{}
	for i, m := range g.members {
		for _, topic := range got[i] {
			for j, p := range topic.Partitions {
				if !slices.Contains(m.Topics, topic.ID) || !slices.Contains(g.assignable(topic.ID), p) ||
					(j > 0 && topic.Partitions[j-1] >= p) {
					t.Fatalf("%+v got %v", m, got[i])
				}
				sharing[topicPartition{topic.ID, p}]++
			}
		}
	}
	for i, m := range g.members {
		for _, id := range m.Topics {
			for _, p := range g.assignable(id) {
				if sharing[topicPartition{id, p}] == 0 || len(got[i]) == 0 {
					t.Fatalf("partition %d of %v, or member %s, is left out of %v", p, id, m.ID, got)
				}
			}
		}
	}
	return sharing
}

func TestSimpleUsesAllMembersAndPartitionsEvenlyAndKeepsItsResult(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		alike := rapid.Bool().Draw(t, "alike")
		g := drawGroup(t, alike)
		for n := range rapid.IntRange(0, 20).Draw(t, "more members") {
			g.members = append(g.members, Member{ID: fmt.Sprint("n", n), Topics: g.members[0].Topics})
		}
		g.adopt(Simple(g.members, g.assignable))
		g.changeRandomly(t)
		got := Simple(g.members, g.assignable)
		partitions := len(checkShared(t, g, got))
		var loads []int
		total := 0
		for _, a := range got {
			loads, total = append(loads, countPartitions(a)), total+countPartitions(a)
		}
		if alike && (slices.Max(loads) > slices.Min(loads)+1 || total >= len(loads)+partitions) {
			t.Fatalf("loads %v for %d partitions", loads, partitions)
		}
		g.adopt(got)
		if again := Simple(g.members, g.assignable); !reflect.DeepEqual(again, got) {
			t.Fatalf("%v became %v", got, again)
		}
	})
}
