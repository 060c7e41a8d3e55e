package replicas

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/machine"
	"odradek/node/meta"
	"odradek/node/partition"
	"odradek/node/storage"
)

// noOwner is an owner that ignores everything.
type noOwner struct{}

func (noOwner) ReplicaChanged(*Replica)      {}
func (noOwner) WakeFetch(uint64)             {}
func (noOwner) ConfigChanged(*config.Broker) {}
func (noOwner) VerifyTransaction(*Replica, *Transaction, partition.Producer, func(error)) {
}

// stepper steps the machine of a set that has no shard.
type stepper struct{ *Set }

func (stepper) Event(env.Event) {}

// step calls the timers that are due at a time.
func step(s *Set, at time.Duration) {
	s.Run(stepper{s}, env.Time{Mono: at}, env.Wake{}, env.NewOutbox(1))
}

// newReplica returns a replica whose log is not open.
func newReplica(s *Set, index int32, replicas ...int32) *Replica {
	r := &Replica{s: s, key: meta.PartitionKey{Index: index}, topic: &topic{name: "t"}, partition: partition.New(1)}
	r.partition.Apply(s.Now, partition.State{Replicas: replicas, Leader: 1, BrokerStatus: s.brokerStatus}, env.NewOutbox(1))
	return r
}

// indices returns the partition indexes of replicas as text.
func indices(list []*Replica) string {
	var all []int32
	for _, r := range list {
		all = append(all, r.key.Index)
	}
	return fmt.Sprint(all)
}

func TestLogsThatNoRequestNeedsAreOpenedInTheBackground(t *testing.T) {
	s := &Set{Machine: &machine.Machine{}, foundDirs: map[string]*logdir.Dir{}, stopping: true} // so that no log is opened
	s.Out = env.NewOutbox(1)
	l := &s.loader
	l.s, l.openAtStartLeft = s, 2
	for index := range int32(20) {
		s.foundDirs[logdir.DirName("t", index)] = &logdir.Dir{}
	}
	coordinators := newReplica(s, 5, 1, 2, 3)
	coordinators.topic.name = meta.TransactionsTopic
	if l.add(coordinators); indices(l.urgent) != "[5]" {
		t.Errorf("first: %s", indices(l.urgent))
	}
	l.urgent = nil
	l.add(newReplica(s, 0, 1, 2, 3))
	l.add(newReplica(s, 77, 1))
	for index := range int32(19) {
		l.add(newReplica(s, 1+index, 1))
	}
	if got := indices(l.queue); got != "[0 77 1 2]" {
		t.Errorf("at once: %s", got)
	}
	if len(l.background) != 17 || l.scheduled {
		t.Errorf("in the background: %s", indices(l.background))
	}
	s.stopping = false
	l.loading = maxParallelLoads
	l.scheduleBackground()
	for round, want := range []int{14, 21, 21} {
		step(s, s.Now.Mono+backgroundOpenInterval)
		if len(l.queue) != want {
			t.Errorf("after round %d: %s", round, indices(l.queue))
		}
	}
	if !slices.IsSortedFunc(l.queue[4:], func(a, b *Replica) int { return a.key.Compare(b.key) }) || l.scheduled {
		t.Errorf("in the end: %s", indices(l.queue))
	}
}

func TestReplicasWaitForTheirDirectoryName(t *testing.T) {
	s := &Set{Machine: &machine.Machine{}, owner: noOwner{}, image: meta.NewImage(), stopping: true}
	s.Out = env.NewOutbox(1)
	s.loader.s = s
	r := newReplica(s, 0, 1)
	r.dir = &logdir.Dir{Path: "d"}
	lines := 0
	for range 3 {
		r.logLoaded(fmt.Errorf("%w: operation not permitted", storage.ErrNotRenamed))
		for _, e := range s.Out.Take() {
			switch e := e.(type) {
			case env.Log:
				lines++
			case *env.Disk, env.Send:
				t.Errorf("%+v", e)
			}
		}
	}
	if r.failure != nil || lines != 1 {
		t.Errorf("failed: %v, logged %d times", r.failure, lines)
	}
	if step(s, loadRetryInterval); len(s.loader.urgent) == 0 {
		t.Error("it does not try again")
	}
}

func TestALogWithRecordsInAnOldJournalWaitsForTheReplay(t *testing.T) {
	s := &Set{Machine: &machine.Machine{}, foundDirs: map[string]*logdir.Dir{}, oldJournals: map[string]logdir.JournalEnds{"d": {"t-0": 5, "t-1": 7}}}
	s.Out = env.NewOutbox(1)
	l := &s.loader
	l.s = s
	unneeded, needed, other := newReplica(s, 0, 1), newReplica(s, 1, 1), newReplica(s, 2, 1)
	for _, r := range []*Replica{unneeded, needed, other} {
		r.dir = &logdir.Dir{Path: "d"}
	}
	needed.loadWaiters = append(needed.loadWaiters, func() {})
	if !l.waitsForJournal(unneeded) || !l.waitsForJournal(needed) || l.waitsForJournal(other) {
		t.Fatal("logs with records in an old journal must wait, and no others")
	}
	if !needed.replayRequested || unneeded.replayRequested || indices(l.waitingForJournal) != "[0]" || needed.oldJournalEnd() != 7 {
		t.Fatalf("requested %v %v, waiting %s", needed.replayRequested, unneeded.replayRequested, indices(l.waitingForJournal))
	}
}
