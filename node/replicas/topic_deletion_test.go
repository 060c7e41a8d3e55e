package replicas

import (
	"math/rand/v2"
	"testing"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/machine"
	"odradek/node/meta"
)

func TestANewTopicWaitsUntilTheOldOneOfItsNameIsDeleted(t *testing.T) {
	settings, _, err := config.Load(nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	s := New(&machine.Machine{Index: 1}, settings, noOwner{}, meta.NewImage(), nil, rand.New(rand.NewPCG(0, 0)))
	s.Out, s.stopping = env.NewOutbox(1), true // so that no log is opened
	topic := func(id byte) []meta.Record {
		return []meta.Record{&meta.TopicRecord{Name: "t", TopicID: env.UUID{id}},
			&meta.PartitionRecord{TopicID: env.UUID{id}, Replicas: []int32{settings.NodeID}, ISR: []int32{settings.NodeID}, Leader: settings.NodeID}}
	}
	s.Open(&logdir.Startup{Dirs: []*logdir.Dir{{Path: "d"}}, Records: topic(1), Version: 1})
	s.Replay(2, append([]meta.Record{&meta.RemoveTopicRecord{TopicID: env.UUID{1}}}, topic(2)...), func() {})
	recreated := s.Get(meta.PartitionKey{Topic: env.UUID{2}})
	s.withReplica(recreated.key, func(*Replica, error) {})
	for r := s.loader.next(); r != nil; r = s.loader.next() {
		if r == recreated {
			t.Fatal("the directory of the deleted topic may still exist")
		}
	}
	if s.nameFreed("t"); s.loader.next() != recreated {
		t.Fatal("the log must be opened now")
	}
}

func TestATopicThatIsDeletedWhileItWaitsForItsNameHasNoFiles(t *testing.T) {
	s := &Set{Machine: &machine.Machine{}, owner: noOwner{}, image: meta.NewImage(), replicas: map[meta.PartitionKey]*Replica{}, stopping: true}
	s.Out = env.NewOutbox(1)
	s.loader.s = s
	r := newReplica(s, 0, 1)
	r.dir, r.waitsForName, s.replicas[r.key] = &logdir.Dir{Path: "d"}, true, r
	var waiting error
	s.withReplica(r.key, func(_ *Replica, err error) { waiting = err })
	done := false
	s.deleteReplica(r, env.ErrNotExist, 0, func() { done = true })
	if !done || waiting != env.ErrNotExist || len(s.replicas) != 0 {
		t.Errorf("done %v, the waiting request got %v, %d replicas are left", done, waiting, len(s.replicas))
	}
}
