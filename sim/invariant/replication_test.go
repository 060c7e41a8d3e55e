package invariant

import (
	"testing"

	"odradek/node/env"
	"odradek/node/meta"
)

// Seed 64202181: the controllers were not checked, and one broker loaded a snapshot before another one had replayed
// the records in it.
func TestAReplicaMayApplyADecisionThatASnapshotHasSkipped(t *testing.T) {
	x, nodes := newTestChecker(false)
	topic := env.UUID{1: 1}
	imageAt := func(epoch int32) *meta.Image {
		return imageOf(10*int64(epoch), &meta.TopicRecord{Name: "a", TopicID: topic}, &meta.PartitionRecord{
			TopicID: topic, Replicas: []int32{1, 2}, ISR: []int32{1, 2}, Leader: 1, PartitionEpoch: epoch,
		})
	}
	x.decided(nodes[0], -1, imageAt(1))
	x.decided(nodes[0], -1, imageAt(4))
	x.decided(nodes[1], 20, imageAt(2))
	r := x.partition(partitionKey{topic, 0}, "a").model.NewReplica(2)
	r.Replay(2, -1)
	if x.brokenRule != nil {
		t.Fatal(x.brokenRule)
	}
	r.Replay(3, -1) // no node has replayed it
	wantViolation(t, x.brokenRule, "replay")
}
