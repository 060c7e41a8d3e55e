package partition_test

import (
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/env"
	"odradek/node/partition"
	"odradek/node/storage"
)

// leader is replica 1 of three, which leads. The tests send the fetches of its followers.
type leader struct {
	*world
	t         *testing.T
	proposals []partition.Proposal
	brokers   map[int32]broker
}

func (l *leader) Name() string                        { return "leader" }
func (l *leader) AlterPartition(p partition.Proposal) { l.proposals = append(l.proposals, p) }
func (l *leader) FetchReady()                         {}
func (l *leader) LeaderLacksRecords(_, _ int32)       {}

// newLeader returns a leader with an empty log.
func newLeader(t *testing.T, isr ...int32) *leader {
	l := &leader{world: newWorld(1), t: t, brokers: map[int32]broker{1: {epoch: 10}, 2: {epoch: 20}, 3: {epoch: 30}}}
	l.now = env.Time{Mono: time.Hour}
	l.p.SetOwner(l, maxLag)
	config := storage.DefaultConfig()
	l.apply(func(s *partition.State) { s.ISR = isr })
	l.open(&config)
	return l
}

// apply changes the metadata, with a new partition epoch.
func (l *leader) apply(change func(*partition.State)) {
	s := l.p.State()
	if s.Leader < 0 {
		s = partition.State{Leader: 1, LeaderEpoch: 5, PartitionEpoch: 7, Replicas: []int32{1, 2, 3}, MinISR: 1}
		s.BrokerStatus = func(id int32) (int64, bool) { return l.brokers[id].epoch, l.brokers[id].active() }
	}
	change(&s)
	s.PartitionEpoch++
	l.p.Apply(l.now, s, l.out)
}

// produce appends two records and makes them durable.
func (l *leader) produce() {
	l.t.Helper()
	if _, err := l.p.Append(l.now, newBatch(l.t, -1), 1, l.out); err != nil {
		l.t.Fatal(err)
	}
	l.sync()
}

// followerFetch sends the fetch of a follower that has all records before offset.
func (l *leader) followerFetch(id int32, offset int64) (partition.FollowerFetchResult, error) {
	x := partition.FollowerFetchRequest{
		Replica: id, BrokerEpoch: int64(id) * 10, LeaderEpoch: l.p.State().LeaderEpoch, Offset: offset, LastEpoch: -1,
	}
	if offset > 0 {
		x.LastEpoch = l.p.Log().Epochs().EpochAt(offset - 1)
	}
	return l.p.Leader().HandleFetch(l.now, x)
}

// wantHighWatermark checks the high watermark.
func (l *leader) wantHighWatermark(want int64) {
	l.t.Helper()
	if got := l.p.HighWatermark(); got != want {
		l.t.Fatalf("high watermark %d, want %d", got, want)
	}
}

// wantProposals checks the number of proposals and the ISR of the last one, which it returns.
func (l *leader) wantProposals(n int, isr ...int32) partition.Proposal {
	l.t.Helper()
	if len(l.proposals) != n {
		l.t.Fatalf("%d proposals, want %d: %+v", len(l.proposals), n, l.proposals)
	}
	if n == 0 {
		return partition.Proposal{}
	}
	p := l.proposals[n-1]
	if !slices.Equal(p.IDs(), isr) {
		l.t.Fatalf("proposed %v, want %v", p.IDs(), isr)
	}
	return p
}

func TestHighWatermarkIsTheMinimumOfTheISR(t *testing.T) {
	l := newLeader(t, 1, 2)
	l.produce()
	l.wantHighWatermark(0)
	l.followerFetch(3, 2) // it is not in the ISR, but soon will be
	l.wantHighWatermark(0)
	l.followerFetch(2, 2)
	l.wantHighWatermark(2)
}

func TestTheLatestOffsetIsUnknownUntilTheStartOfTheLeaderEpochIsCommitted(t *testing.T) {
	l := newLeader(t, 1, 2)
	l.produce()
	l.apply(func(s *partition.State) { s.LeaderEpoch++ })
	if l.p.Leader().IsLatestOffsetKnown() {
		t.Fatal("known, before a follower has said anything")
	}
	l.followerFetch(2, 2)
	if !l.p.Leader().IsLatestOffsetKnown() {
		t.Fatal("not known, and all is committed")
	}
}

func TestAFollowerThatHasCaughtUpJoins(t *testing.T) {
	l := newLeader(t, 1)
	l.produce()
	l.followerFetch(2, 0)
	if len(l.proposals) > 0 {
		t.Fatal(l.proposals)
	}
	l.followerFetch(2, 2)
	p := l.wantProposals(1, 1, 2)
	if p.ISR[1].Epoch != 20 || p.ISR[0].Epoch != 10 || p.LeaderEpoch != 5 || p.PartitionEpoch != 8 {
		t.Fatalf("%+v", p)
	}
	l.produce()
	l.wantHighWatermark(2) // it waits for the one that is about to join
	l.p.Leader().HandleProposalResponse(l.now, p, nil)
	l.wantHighWatermark(2)
	l.apply(func(s *partition.State) { s.ISR = []int32{1, 2} })
	l.followerFetch(2, 4)
	l.wantHighWatermark(4)
}

// Seed 962 with groups and journals: it led later, with what had been deleted.
func TestFollowersJoinTheISRWithTheLeadersLogStart(t *testing.T) {
	l := newLeader(t, 1)
	l.produce()
	l.p.Log().Retention().AdvanceStart(l.now, 1, l.out, func(env.Time, error, *env.Outbox) {})
	l.runDisk()
	l.followerFetch(2, 2)
	l.wantProposals(0)
	if _, err := l.p.Leader().HandleFetch(l.now, partition.FollowerFetchRequest{
		Replica: 2, BrokerEpoch: 20, LeaderEpoch: 5, Offset: 2, LastEpoch: 5, LogStart: 1,
	}); err != nil {
		t.Fatal(err)
	}
	l.wantProposals(1, 1, 2)
}

func TestARefusedFollowerIsNotWaitedFor(t *testing.T) {
	l := newLeader(t, 1)
	l.followerFetch(2, 0)
	l.produce()
	l.brokers[2] = broker{epoch: 20, fenced: true}
	l.p.Leader().HandleProposalResponse(l.now, l.wantProposals(1, 1, 2), kerr.IneligibleReplica)
	l.wantHighWatermark(2)
}

// Campaign crashes, seed 27: NEW_LEADER_ELECTED says that it was done, and that another
// leads now.
func TestAnIsrChangeThatMovedTheLeaderWasNotRefused(t *testing.T) {
	l := newLeader(t, 1)
	l.followerFetch(2, 0)
	l.produce()
	l.brokers[2] = broker{epoch: 20, fenced: true}
	l.p.Leader().HandleProposalResponse(l.now, l.wantProposals(1, 1, 2), kerr.NewLeaderElected)
	l.wantHighWatermark(0)
}

func TestMissingResponsesAreNoRefusals(t *testing.T) {
	for _, err := range []error{errNoResponse, kerr.NotController, kerr.RequestTimedOut, kerr.CoordinatorNotAvailable} {
		l := newLeader(t, 1)
		l.followerFetch(2, 0)
		l.produce()
		l.brokers[2] = broker{epoch: 20, fenced: true}
		l.p.Leader().HandleProposalResponse(l.now, l.wantProposals(1, 1, 2), err)
		l.wantHighWatermark(0)
		l.p.Leader().Tick(l.now)
		again := l.wantProposals(2, 1, 2)
		// of an attempt long given up
		l.p.Leader().HandleProposalResponse(l.now, l.proposals[0], kerr.IneligibleReplica)
		l.wantHighWatermark(0)

		// The first attempt may still arrive and be accepted: what is refused
		// is only the second. A new partition epoch puts an end to it.
		l.p.Leader().HandleProposalResponse(l.now, again, kerr.IneligibleReplica)
		l.wantHighWatermark(0)
		l.p.Leader().Tick(l.now)
		l.wantProposals(3, 1)
		l.apply(func(*partition.State) {})
		l.wantHighWatermark(2)
	}
}

func TestMetadataOfTheSamePartitionEpochLeavesTheProposalAlone(t *testing.T) {
	l := newLeader(t, 1)
	l.followerFetch(2, 0)
	l.produce()
	l.brokers[2] = broker{epoch: 20, fenced: true}
	l.p.Apply(l.now, l.p.State(), l.out) // a configuration changed
	l.wantHighWatermark(0)
}

func TestAFollowerThatLagsTooLongLeaves(t *testing.T) {
	l := newLeader(t, 1, 2, 3)
	l.produce()
	l.followerFetch(2, 2)
	l.followerFetch(3, 0)
	l.now.Mono += maxLag
	l.p.Leader().Tick(l.now)
	if len(l.proposals) > 0 {
		t.Fatal(l.proposals)
	}
	l.now.Mono++
	l.p.Leader().Tick(l.now)
	l.wantProposals(1, 1, 2) // 2 has all that there is
	l.wantHighWatermark(0)   // until it is decided
	l.apply(func(s *partition.State) { s.ISR = []int32{1, 2} })
	l.wantHighWatermark(2)
}

func TestFollowersAtThePreviousEndAreCaughtUp(t *testing.T) {
	l := newLeader(t, 1, 2)
	for i := range int64(10) {
		l.produce()
		l.followerFetch(2, 2*i) // always one batch behind
		l.now.Mono += maxLag / 2
		l.p.Leader().Tick(l.now)
	}
	if len(l.proposals) > 0 {
		t.Fatal(l.proposals)
	}
}

func TestAFetchThatDoesNotCountGetsKafkasError(t *testing.T) {
	l := newLeader(t, 1, 2)
	l.produce()
	good := partition.FollowerFetchRequest{Replica: 2, BrokerEpoch: 20, LeaderEpoch: 5, Offset: 2, LastEpoch: 5}
	for _, c := range []struct {
		name string
		make func(*partition.FollowerFetchRequest)
		want error
	}{
		{"no replica", func(x *partition.FollowerFetchRequest) { x.Replica = 9 }, kerr.NotLeaderForPartition},
		{"old leader epoch", func(x *partition.FollowerFetchRequest) { x.LeaderEpoch = 4 }, kerr.FencedLeaderEpoch},
		{"new leader epoch", func(x *partition.FollowerFetchRequest) { x.LeaderEpoch = 6 }, kerr.UnknownLeaderEpoch},
		{"old broker epoch", func(x *partition.FollowerFetchRequest) { x.BrokerEpoch = 19 },
			kerr.NotLeaderForPartition},
		{"beyond the end", func(x *partition.FollowerFetchRequest) {
			x.Offset = 3
			x.LastEpoch = -1
		}, kerr.OffsetOutOfRange},
	} {
		x := good
		c.make(&x)
		v, err := l.p.Leader().HandleFetch(l.now, x)
		if err != c.want || (err == kerr.OffsetOutOfRange && (v.LogStart != 0 || v.End != 2)) {
			t.Errorf("%s: %v, %+v", c.name, err, v)
		}
		l.wantHighWatermark(0)
	}
	x := good
	x.LastEpoch, x.Offset = 4, 2
	if v, err := l.p.Leader().HandleFetch(l.now, x); err != nil || !v.Diverged || v.Epoch != 4 || v.End != 0 {
		t.Errorf("another history: %v, %+v", err, v)
	}
	l.wantHighWatermark(0)
}

func TestTooFewInSyncHoldTheHighWatermark(t *testing.T) {
	l := newLeader(t, 1, 2)
	l.apply(func(s *partition.State) { s.ISR, s.MinISR = []int32{1}, 2 })
	l.produce()
	l.wantHighWatermark(0)
	x := &ackWaiter{}
	l.p.AwaitAcks(1, partition.AcksAll, x)
	l.apply(func(s *partition.State) { s.MinISR = 1 })
	l.wantHighWatermark(2)
	if x.calls != 1 || x.err != nil {
		t.Fatal(x)
	}
	l.apply(func(s *partition.State) { s.MinISR = 2 })
	late := &ackWaiter{}
	l.p.AwaitAcks(1, partition.AcksAll, late)
	if late.err != kerr.NotEnoughReplicasAfterAppend {
		t.Fatal(late)
	}
}

// In the same leader epoch nothing else may come to lie where followers have read.
func TestFullDiskKeepsRecordsThatFollowersMayHave(t *testing.T) {
	l := newLeader(t, 1, 2)
	l.produce()
	if _, err := l.p.Append(l.now, newBatch(t, -1), 1, l.out); err != nil {
		t.Fatal(err)
	}
	l.runDisk() // written, not synced
	if v, err := l.followerFetch(2, 2); err != nil || v.Limit != 4 {
		t.Fatal(v, err)
	}
	l.disk.SetFull(true)
	if _, err := l.p.Append(l.now, newBatch(t, -1), 1, l.out); err != nil {
		t.Fatal(err)
	}
	l.runDisk()
	if l.p.Log().End() != 4 || l.p.Log().CheckAppendable() != nil {
		t.Fatal(l.p.Log().End(), l.p.Log().CheckAppendable())
	}
}

// A replica is elected before it has written the last records of the old leader, which its follower has.
func TestAFullDiskVoidsTheAcknowledgementsOfUnwrittenRecords(t *testing.T) {
	l := newLeader(t, 1, 2)
	l.produce()
	l.apply(func(s *partition.State) { s.Leader, s.LeaderEpoch = 3, 6 })
	last := newBatch(t, -1)
	last.Assign(2, 6)
	x, _ := l.p.Follower().NextFetch()
	if err := l.p.Follower().HandleResponse(l.now, x, partition.Response{Records: last.Batch}, l.out); err != nil {
		t.Fatal(err)
	}
	l.apply(func(s *partition.State) { s.Leader, s.LeaderEpoch = 1, 7 })
	if v, err := l.followerFetch(2, 4); err != nil || v.Diverged {
		t.Fatal(v, err)
	}
	l.disk.SetFull(true)
	l.runDisk()
	l.disk.SetFull(false)
	l.produce()
	if end := l.p.Log().Durable(); end != 4 {
		t.Fatalf("the log ends at %d", end)
	}
	l.wantHighWatermark(2)
}

func TestDescribeShowsWhereEveryReplicaIs(t *testing.T) {
	l := newLeader(t, 1)
	l.produce()
	l.followerFetch(2, 2)
	l.now.Mono += time.Second
	want := []partition.ReplicaStatus{
		{ID: 1, End: 2, InISR: true, Eligible: true},
		{ID: 2, End: 2, LagTime: time.Second, Joining: true, Eligible: true},
		{ID: 3, End: -1, Start: -1, Lag: -1, LagTime: -1},
	}
	if got := l.p.Leader().DescribeReplicas(l.now); !slices.Equal(got, want) {
		t.Fatalf("%+v", got)
	}
}

func TestFollowersSeeWrittenAndConsumersCommittedRecords(t *testing.T) {
	l := newLeader(t, 1, 2)
	consumer, reader := &watcher{}, &watcher{}
	l.p.Watch(consumer)
	l.p.WatchWritten(reader)
	l.produce()
	if consumer.calls != 0 || reader.calls != 1 {
		t.Fatal(consumer, reader)
	}
	l.followerFetch(2, 2)
	if consumer.calls != 1 {
		t.Fatal(consumer)
	}
}
