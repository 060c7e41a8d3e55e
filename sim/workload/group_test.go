package workload

import (
	"testing"
	"time"
)

// Seed 727656 with groups and journals: a static member and its predecessor, which did not know
// yet that it was replaced, both owned a partition, and another partition had no owner.
func TestGroupsAreStableWhenEachPartitionHasOneOwner(t *testing.T) {
	first, second := topicPartition{topic: "t"}, topicPartition{topic: "t", index: 1}
	owner := func(g *group, x topicPartition) *member {
		return &member{committer: committer{environment: &environment{}}, group: g, joined: true,
			owned:            []*cursor{{topicPartition: x}},
			committedOffsets: map[topicPartition]int64{x: 0}, endReachedAt: map[topicPartition]time.Duration{x: 1}}
	}
	for _, test := range []struct {
		other    topicPartition
		complete bool
	}{{first, false}, {second, true}} {
		g := &group{allPartitions: []topicPartition{first, second}}
		g.members = []*member{owner(g, first), owner(g, test.other)}
		if got := g.isComplete(); got != test.complete {
			t.Errorf("owned are %v and %v: settled %v", first.forChecker(), test.other.forChecker(), got)
		}
	}
}
