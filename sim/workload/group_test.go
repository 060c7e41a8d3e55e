package workload

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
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

// Seed 3819: the coordinator had neither the deletion of a topic nor its successor. It refused the new topic in place
// of the old one, and the model took its metadata for current.
func TestABarrierFailsAtABrokerThatHasMissedTheReplacementOfATopic(t *testing.T) {
	old, current := env.UUID{1}, env.UUID{2}
	l := &coordinatorLink{topics: &modelTopics{existing: []modelTopic{{id: current}}, deleted: []modelTopic{{id: old}}}}
	refusal := []kmsg.OffsetCommitResponseTopicPartition{{ErrorCode: kerr.UnknownTopicID.Code}}
	passes := func(refused, accepted env.UUID) bool {
		return l.provesTopics(&kmsg.OffsetCommitResponse{Topics: []kmsg.OffsetCommitResponseTopic{
			{TopicID: refused, Partitions: refusal},
			{TopicID: accepted, Partitions: make([]kmsg.OffsetCommitResponseTopicPartition, 1)},
		}})
	}
	if !passes(old, current) {
		t.Error("the barrier fails with current metadata")
	}
	if passes(current, old) {
		t.Error("the barrier passes with old metadata")
	}
}
