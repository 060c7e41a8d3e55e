package groups

import (
	"testing"
	"time"

	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/workload/logs"
	"odradek/sim/workload/offsets"
)

// Seed 727656 with groups and journals: a static member and its predecessor, which did not know
// yet that it was replaced, both owned a partition, and another partition had no owner.
func TestGroupsAreStableWhenEachPartitionHasOneOwner(t *testing.T) {
	first, second := kafka.Partition{Topic: "t"}, kafka.Partition{Topic: "t", Index: 1}
	owner := func(g *group, x kafka.Partition) *member {
		return &member{Committer: offsets.Committer{Env: &client.Env{}}, group: g, joined: true,
			owned:            []*logs.Cursor{{Partition: x}},
			committedOffsets: map[kafka.Partition]int64{x: 0}, endReachedAt: map[kafka.Partition]time.Duration{x: 1}}
	}
	for _, test := range []struct {
		other    kafka.Partition
		complete bool
	}{{first, false}, {second, true}} {
		g := &group{allPartitions: []kafka.Partition{first, second}}
		g.members = []*member{owner(g, first), owner(g, test.other)}
		if got := g.isComplete(); got != test.complete {
			t.Errorf("owned are %v and %v: settled %v", first.ForChecker(), test.other.ForChecker(), got)
		}
	}
}
