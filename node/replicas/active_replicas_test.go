package replicas

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/storage"
	"odradek/node/storage/manifest"
)

func TestAReplicaIsListedOnceHoweverOftenItBecomesActive(t *testing.T) {
	s := newSet(t)
	var all []*Replica
	for _, index := range []int32{3, 1, 2} {
		all = append(all, newReplica(s, index))
	}
	for range 2 {
		for _, r := range all {
			r.setActive()
		}
	}
	for range s.active.openLogs() {
		t.Fatal("a replica without a log is open")
	}
	for i, r := range s.active.list {
		if r.key.Index != int32(i+1) {
			t.Fatalf("place %d has partition %d", i, r.key.Index)
		}
	}
	s.tickPartitions()
	if len(s.active.list) > 0 {
		t.Fatalf("%d are active", len(s.active.list))
	}
}

func TestUnsavedBytesOfARemovedReplicaDoNotCount(t *testing.T) {
	s := newSet(t)
	r := newReplica(s, 0)
	r.unsaved, s.checkpointer.unsaved = 500, 700
	r.setActive()
	r.transition(eventRemoved)
	s.tickPartitions()
	if s.checkpointer.unsaved != 200 {
		t.Fatalf("%d bytes are left", s.checkpointer.unsaved)
	}
}

func TestDeletedReplicasDoNotWaitForTheClosingOfIdleLogs(t *testing.T) {
	s := newSet(t)
	stays, idle, active := newReplica(s, 0, 1), newReplica(s, 1, 1), newReplica(s, 2, 1)
	for _, r := range []*Replica{stays, idle, active} {
		r.log = storage.NewIdleLog(manifest.IdleLog{}, &r.topic.log)
		r.partition.AttachClosed(r.log)
		r.transition(eventOpened)
	}
	s.idleLogs.add(idle)
	s.idleLogs.add(stays)
	s.detach(idle, kerr.UnknownTopicOrPartition)
	s.detach(active, kerr.UnknownTopicOrPartition)
	s.tickPartitions()
	if queue := s.idleLogs.queue; len(queue) != 1 || queue[0].r != stays {
		t.Errorf("%d replicas stay in memory for log.max.idle.ms", len(queue))
	}
}
