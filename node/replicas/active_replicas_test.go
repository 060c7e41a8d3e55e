package replicas

import "testing"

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
