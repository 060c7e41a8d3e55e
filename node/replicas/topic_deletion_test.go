package replicas

import (
	"testing"

	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/meta"
)

func TestANewTopicWaitsUntilTheOldOneOfItsNameIsDeleted(t *testing.T) {
	s := newSet(t)
	node := s.shard.nodeID()
	s.shard.stopping = true // so that no log is opened
	topic := func(id byte) []meta.Record {
		return []meta.Record{&meta.TopicRecord{Name: "t", TopicID: env.UUID{id}},
			&meta.PartitionRecord{TopicID: env.UUID{id}, Replicas: []int32{node}, ISR: []int32{node}, Leader: node}}
	}
	s.Open(&logdir.Startup{Dirs: []*logdir.Dir{{Path: "d"}}, Records: topic(1), Version: 1})
	s.Replay(2, append([]meta.Record{&meta.RemoveTopicRecord{TopicID: env.UUID{1}}}, topic(2)...), func() {})
	recreated := s.Get(meta.PartitionKey{Topic: env.UUID{2}})
	s.loader.withReplica(recreated.key, func(*Replica, error) {})
	for r := s.loader.next(); r != nil; r = s.loader.next() {
		if r == recreated {
			t.Fatal("the directory of the deleted topic may still exist")
		}
	}
	s.nameFreed("t")
	if s.loader.next() != recreated {
		t.Fatal("the log must be opened now")
	}
}

func TestATopicThatIsDeletedWhileItWaitsForItsNameHasNoFiles(t *testing.T) {
	s := newSet(t)
	s.shard.stopping = true // so that no log is opened
	r := newReplica(s, 0, 1)
	r.jobs.add(jobAwaitName)
	s.replicas.add(r)
	var waiting error
	s.loader.withReplica(r.key, func(_ *Replica, err error) { waiting = err })
	done := false
	s.deleteReplica(r, env.ErrNotExist, 0, func() { done = true })
	if !done || waiting != env.ErrNotExist || len(s.All()) != 0 {
		t.Errorf("done %v, the waiting request got %v, %d replicas are left", done, waiting, len(s.All()))
	}
}
