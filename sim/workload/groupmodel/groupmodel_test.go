package groupmodel

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/env"
)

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
