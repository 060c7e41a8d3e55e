package partition_test

import (
	"testing"
	"time"

	"odradek/node/env"
	"odradek/node/partition"
	"odradek/node/storage"
	"odradek/node/storage/epochs"
	"odradek/node/storage/manifest"
)

// newIdleFollower returns a leader whose follower 2 has all records and knows the high watermark,
// and the last fetch of that follower.
func newIdleFollower(t *testing.T) (*leader, partition.FollowerFetchRequest) {
	l := newLeader(t, 1, 2, 3)
	l.apply(func(s *partition.State) { s.Replicas, s.ISR = []int32{1, 2}, []int32{1, 2} })
	l.produce()
	for range 2 { // the second tells it how much is committed
		if _, err := l.followerFetch(2, 2); err != nil {
			t.Fatal(err)
		}
	}
	x := partition.FollowerFetchRequest{Replica: 2, BrokerEpoch: 20, LeaderEpoch: 5, Offset: 2, LastEpoch: 5}
	if !l.p.Leader().HasNothingNewFor(x) || !l.p.IsIdle() {
		t.Fatal("there is something left to tell")
	}
	return l, x
}

func TestAnIdleFollowerLagsFromTheNextRecordOn(t *testing.T) {
	l, _ := newIdleFollower(t)
	l.now.Mono += 10 * maxLag // it had nothing to ask
	l.produce()
	l.now.Mono += maxLag
	l.p.Leader().Tick(l.now)
	l.wantProposals(0)
	l.produce() // which gives it no more time
	l.now.Mono++
	l.p.Leader().Tick(l.now)
	l.wantProposals(1, 1)
}

// A fetch that waits for an idle partition reads it again only when it is notified.
func TestAnIdleFollowerIsNotifiedOfEveryChange(t *testing.T) {
	for name, change := range map[string]func(*leader){
		"a record": (*leader).produce,
		"a deletion": func(l *leader) {
			l.p.Log().Retention().AdvanceStart(l.now, 1, l.out, func(env.Time, error, *env.Outbox) {})
			l.runDisk()
		},
		"another leader epoch": func(l *leader) { l.apply(func(s *partition.State) { s.LeaderEpoch++ }) },
		"another leader": func(l *leader) {
			l.apply(func(s *partition.State) { s.Leader, s.LeaderEpoch = 2, 6 })
		},
		"it left the ISR": func(l *leader) { l.apply(func(s *partition.State) { s.ISR = []int32{1} }) },
		"the end":         func(l *leader) { l.p.Close(errNoResponse) },
	} {
		t.Run(name, func(t *testing.T) {
			l, _ := newIdleFollower(t)
			w := &watcher{}
			l.p.WatchWritten(w)
			change(l)
			if w.calls != 1 {
				t.Fatalf("notified %d times", w.calls)
			}
		})
	}
}

func TestAFollowerOutsideTheISRIsNotifiedPeriodically(t *testing.T) {
	l, x := newIdleFollower(t)
	l.brokers[2] = broker{epoch: 20, fenced: true}
	l.apply(func(s *partition.State) { s.ISR = []int32{1} })
	l.followerFetch(2, 2)
	l.wantProposals(0)
	if !l.p.Leader().HasNothingNewFor(x) || !l.p.IsIdle() {
		t.Fatal("a fenced follower keeps its leader or its fetch active")
	}
	w := &watcher{}
	l.p.WatchWritten(w)
	l.brokers[2] = broker{epoch: 20}
	if l.p.IsIdle() {
		t.Fatal("the leader is idle although its follower may join")
	}
	l.now.Mono += time.Second
	l.p.Leader().Tick(l.now)
	if w.calls != 1 {
		t.Fatal("the follower was not notified")
	}
	l.followerFetch(2, 2)
	l.wantProposals(1, 1, 2)
	if !l.p.IsIdle() {
		t.Fatal("the leader is not idle while it waits for the controller")
	}
}

// resultWaiter counts the ends of a wait.
type resultWaiter struct{ calls int }

func (w *resultWaiter) Done(error) { w.calls++ }

// The fence of a follower outside of the ISR changes no partition, so only a tick notices it.
func TestALeaderIsNotIdleWhileADeletionWaitsForAFollowerThatHasNotFetched(t *testing.T) {
	l := newLeader(t, 1, 2, 3)
	l.apply(func(s *partition.State) { s.Replicas, s.ISR = []int32{1, 2}, []int32{1} })
	if !l.p.IsIdle() {
		t.Fatal("a follower that has not fetched keeps its leader active")
	}
	w := &resultWaiter{}
	l.p.Leader().AwaitLogStart(0, w)
	if l.p.IsIdle() || w.calls != 0 {
		t.Fatalf("idle: %t, the wait has ended %d times", l.p.IsIdle(), w.calls)
	}
	l.brokers[2] = broker{epoch: 20, fenced: true}
	l.p.Leader().Tick(l.now)
	if !l.p.IsIdle() || w.calls != 1 {
		t.Fatalf("after the fence, idle: %t, the wait has ended %d times", l.p.IsIdle(), w.calls)
	}
}

// While the log was closed, an older copy of its files was restored: it may have records that
// were cut off since, and others were committed in their place.
func TestALogThatWasLongerWhenItWasClosedIsNotTakenForCommitted(t *testing.T) {
	f := newFollower(t)
	if err := f.handle(f.nextFetch(), partition.Response{Records: batch(t, 0, 5)}); err != nil {
		t.Fatal(err)
	}
	f.sync()
	copy, config := f.p.Log(), storage.DefaultConfig()
	f.p.AttachClosed(storage.NewIdleLog(manifest.IdleLog{End: 10, Epochs: &epochs.Cache{}}, &config))
	if err := f.handle(f.nextFetch(), partition.Response{HighWatermark: 10}); err != nil {
		t.Fatal(err)
	}
	f.p.Attach(f.now, copy)
	if copy.End() != 2 || f.p.HighWatermark() > 0 {
		t.Fatalf("the log ends at %d, and all below %d is committed", copy.End(), f.p.HighWatermark())
	}
}
