package meta

import (
	"testing"

	"odradek/node/env"
)

func TestAnImageCountsItsPartitionsWithoutALeader(t *testing.T) {
	id, im := env.UUID{1}, NewImage()
	put := func(index, leader int32) Record {
		return &PartitionRecord{TopicID: id, PartitionID: index, Replicas: []int32{1}, Leader: leader}
	}
	elect := func(index, leader int32) Record {
		return &PartitionChangeRecord{TopicID: id, PartitionID: index, Leader: leader, LeaderRecoveryState: -1}
	}
	for i, step := range []struct {
		record Record
		want   int
	}{
		{&TopicRecord{"t", id}, 0}, {put(0, 1), 0}, {put(1, NoLeader), 1}, {put(1, NoLeader), 1},
		{elect(0, NoLeader), 2}, {elect(0, LeaderUnchanged), 2}, {elect(1, 1), 1}, {&RemoveTopicRecord{id}, 0},
	} {
		im.MustReplay(int64(i), step.record)
		listed := 0
		for range im.LeaderlessPartitions() {
			listed++
		}
		if im.leaderless != step.want || listed != step.want {
			t.Fatalf("after record %d: %d are counted and %d listed, want %d", i, im.leaderless, listed, step.want)
		}
	}
}
