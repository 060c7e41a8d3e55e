package partition_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/env"
	"odradek/node/partition"
	"odradek/node/record"
	"odradek/node/storage"
	"odradek/node/storage/loss"
)

// follower is replica 1, which follows replica 2.
type follower struct {
	*world
	t          *testing.T
	fetchReady int // number of calls of FetchReady
}

func (f *follower) Name() string                      { return "follower" }
func (f *follower) AlterPartition(partition.Proposal) {}
func (f *follower) FetchReady()                       { f.fetchReady++ }
func (f *follower) LeaderLacksRecords(_, _ int32)     {}

// newFollower returns a follower with an empty log.
func newFollower(t *testing.T) *follower {
	f := &follower{world: newWorld(1), t: t}
	f.p.SetOwner(f, maxLag)
	f.setLeader(2, 5)
	config := storage.DefaultConfig()
	f.open(&config)
	return f
}

// setLeader applies metadata with another leader.
func (f *follower) setLeader(id, epoch int32) {
	s := partition.State{
		Leader: id, LeaderEpoch: epoch, PartitionEpoch: epoch, Replicas: []int32{1, 2, 3}, ISR: []int32{2}, MinISR: 1,
	}
	f.p.Apply(f.now, s, f.out)
}

// nextFetch returns the next fetch, which must exist.
func (f *follower) nextFetch() partition.Fetch {
	f.t.Helper()
	x, ok := f.p.Follower().NextFetch()
	if !ok {
		f.t.Fatal("the follower cannot fetch")
	}
	return x
}

// handle passes the response to a fetch to the follower.
func (f *follower) handle(x partition.Fetch, r partition.Response) error {
	return f.p.Follower().HandleResponse(f.now, x, r, f.out)
}

// batch returns a batch of two records with an offset and leader epoch.
func batch(t *testing.T, offset int64, epoch int32) record.Batch {
	b := newBatch(t, -1).Batch
	record.Assign(b, offset, epoch)
	return b
}

// receive handles a response with batches, and makes them durable.
func (f *follower) receive(high int64, batches ...record.Batch) {
	f.t.Helper()
	r := partition.Response{HighWatermark: high}
	for _, b := range batches {
		r.Records = append(r.Records, b...)
	}
	if err := f.handle(f.nextFetch(), r); err != nil {
		f.t.Fatal(err)
	}
	f.sync()
}

func TestFollowersFetchAgainAfterTheirSync(t *testing.T) {
	f := newFollower(t)
	r := partition.Response{HighWatermark: 2, Records: batch(t, 0, 5)}
	if err := f.handle(f.nextFetch(), r); err != nil {
		t.Fatal(err)
	}
	f.runDisk()
	if _, ok := f.p.Follower().NextFetch(); ok || f.p.HighWatermark() != 0 {
		t.Fatal("the follower fetches more before its records are durable")
	}
	before := f.fetchReady
	f.sync()
	x := f.nextFetch()
	if f.fetchReady != before+1 || x.Offset != 2 || x.LastEpoch != 5 || x.LeaderEpoch != 5 || x.Leader != 2 ||
		f.p.HighWatermark() != 2 {
		t.Fatalf("%+v, FetchReady was called %d times", x, f.fetchReady-before)
	}
}

func TestAFollowerKeepsCommittedRecordsThatItsLeaderLacks(t *testing.T) {
	if end := endAfterShorterLeader(t); end != 4 {
		t.Errorf("4 records are committed, and the log ends at %d", end)
	}
}

// endAfterShorterLeader returns the end of a follower with 4 committed records whose leader has 2.
func endAfterShorterLeader(t *testing.T) int64 {
	f := newFollower(t)
	f.receive(4, batch(t, 0, 1), batch(t, 2, 1))
	diverged := partition.Response{HighWatermark: 2, Diverged: true, Epoch: 1, End: 2}
	if err := f.handle(f.nextFetch(), diverged); err != nil {
		t.Fatal(err)
	}
	f.runDisk()
	return f.p.Log().End()
}

func TestAFollowerTruncatesItsLogWhereItDivergesFromTheLeaders(t *testing.T) {
	f := newFollower(t)
	f.receive(0, batch(t, 0, 1), batch(t, 2, 2), batch(t, 4, 4))
	for _, c := range []struct {
		epoch     int32
		end       int64
		left      int64
		lastEpoch int32
	}{
		{3, 5, 4, 2}, // we have nothing of epoch 3: what we have of 2 is asked next
		{2, 2, 2, 1}, // the leader's ends first
		{0, 0, 0, -1},
	} {
		r := partition.Response{HighWatermark: 6, Diverged: true, Epoch: c.epoch, End: c.end}
		if err := f.handle(f.nextFetch(), r); err != nil {
			t.Fatal(err)
		}
		f.runDisk()
		if x := f.nextFetch(); x.Offset != c.left || x.LastEpoch != c.lastEpoch || f.p.HighWatermark() != 0 {
			t.Fatalf("parting at %d of %d: %+v, high watermark %d", c.end, c.epoch, x, f.p.HighWatermark())
		}
	}
}

func TestAResponseToAnEarlierFetchIsDropped(t *testing.T) {
	f := newFollower(t)
	before := f.nextFetch()
	f.setLeader(2, 6) // the same leader
	err := f.handle(before, partition.Response{HighWatermark: 2, Records: batch(t, 0, 5)})
	if err != partition.ErrStaleResponse || f.p.Log().End() != 0 {
		t.Fatal(err)
	}
	f.receive(0, batch(t, 0, 5), batch(t, 2, 6))
	before = f.nextFetch()
	if err := f.handle(before, partition.Response{Diverged: true, Epoch: 5, End: 2}); err != nil {
		t.Fatal(err)
	}
	f.runDisk()
	err = f.handle(before, partition.Response{Diverged: true, Epoch: 5, End: 0})
	if err != partition.ErrStaleResponse || f.p.Log().End() != 2 {
		t.Fatal(err, f.p.Log().End())
	}
}

func TestOnlySoundRecordsAreTaken(t *testing.T) {
	rotten := batch(t, 2, 5)
	rotten[len(rotten)-1] ^= 1
	for name, b := range map[string]record.Batch{
		"a flipped bit":    rotten,
		"a gap":            batch(t, 3, 5),
		"an overlap":       batch(t, 1, 5),
		"an epoch to come": batch(t, 2, 6),
		"an epoch gone by": batch(t, 2, 4),
	} {
		f := newFollower(t)
		r := partition.Response{HighWatermark: 9, Records: slices.Concat(batch(t, 0, 5), b)}
		if err := f.handle(f.nextFetch(), r); err == nil || f.p.Log().End() != 2 {
			t.Errorf("%s: %v, the end is %d", name, err, f.p.Log().End())
		}
	}
}

func TestAPieceOfABatchIsLeftForTheNextFetch(t *testing.T) {
	f := newFollower(t)
	whole, more := batch(t, 0, 5), batch(t, 2, 5)
	f.receive(2, whole, more[:len(more)-5])
	if x := f.nextFetch(); x.Offset != 2 {
		t.Fatalf("%+v", x)
	}
}

func TestAFollowerBelowTheLeadersStartBeginsThere(t *testing.T) {
	f := newFollower(t)
	f.receive(2, batch(t, 0, 5))
	outOfRange := partition.Response{Err: kerr.OffsetOutOfRange, LogStart: 7, End: 20}
	if err := f.handle(f.nextFetch(), outOfRange); err != nil {
		t.Fatal(err)
	}
	f.runDisk()
	x := f.nextFetch()
	if x.Offset != 7 || x.LogStart != 7 || x.LastEpoch != -1 || f.p.HighWatermark() != 7 ||
		f.p.Follower().CommittedTruncations() > 0 {
		t.Fatalf("%+v, high watermark %d", x, f.p.HighWatermark())
	}
	f.receive(8, batch(t, 6, 5)) // which holds offset 7
	if f.p.Log().Start() != 7 || f.p.Log().End() != 8 {
		t.Fatal(f.p.Log().Start(), f.p.Log().End())
	}
}

// No checksum covers the leader epoch of a batch.
func TestAFollowerGivesUpABatchOfAFutureEpoch(t *testing.T) {
	f := newFollower(t)
	f.receive(2, batch(t, 0, 5), batch(t, 2, 5))
	f.p.Log().Epochs().Assign(5+1<<20, 2)
	if err := f.handle(f.nextFetch(), partition.Response{Err: kerr.OffsetOutOfRange, End: 20}); err != nil {
		t.Fatal(err)
	}
	f.runDisk()
	if x := f.nextFetch(); x.Offset != 2 || x.LastEpoch != 5 {
		t.Errorf("%+v", x)
	}
}

// Seed 3012 of T1: the records were deleted, and there was no space for the new first segment.
func TestAFollowerThatHasDeletedAllRecordsTakesABatchAcrossItsEnd(t *testing.T) {
	f := newFollower(t)
	f.receive(2, batch(t, 0, 4))
	overlapping := partition.Response{HighWatermark: 3, LogStart: 2, Records: batch(t, 1, 5)}
	for _, r := range []partition.Response{{HighWatermark: 2, LogStart: 2}, overlapping, overlapping} {
		if err := f.handle(f.nextFetch(), r); err != nil {
			t.Fatal(err)
		}
		f.runDisk()
	}
	if l := f.p.Log(); l.Start() != 2 || l.End() != 3 {
		t.Errorf("the log has the offsets from %d to %d", l.Start(), l.End())
	}
}

func TestAHighWatermarkStaysWithinALogThatAFullDiskTook(t *testing.T) {
	for steps, going := 0, true; going; steps++ {
		f := newFollower(t)
		f.receive(2, batch(t, 0, 5))
		outOfRange := partition.Response{Err: kerr.OffsetOutOfRange, LogStart: 7, End: 20}
		if err := f.handle(f.nextFetch(), outOfRange); err != nil {
			t.Fatal(err)
		}
		for range steps {
			going = f.step()
		}
		f.disk.SetFull(true)
		f.runDisk()
		if l := f.p.Log(); f.p.HighWatermark() < l.Start() || f.p.HighWatermark() > l.End() {
			t.Errorf("full after %d steps: high watermark %d of [%d, %d]",
				steps, f.p.HighWatermark(), l.Start(), l.End())
		}
	}
}

func TestCommittedRecordsAreDeletedOnlyAfterAnUncleanElection(t *testing.T) {
	for _, unclean := range []bool{false, true} {
		f := newFollower(t)
		f.receive(4, batch(t, 0, 5), batch(t, 2, 5))
		end, broken := int64(4), 0
		if unclean {
			s := f.p.State()
			s.UncleanEpoch, end, broken = s.LeaderEpoch+1, 2, 1
			f.p.Apply(f.now, s, f.out)
		}
		outOfRange := partition.Response{Err: kerr.OffsetOutOfRange, LogStart: 0, End: 2}
		if err := f.handle(f.nextFetch(), outOfRange); err != nil {
			t.Fatal(err)
		}
		logged := slices.ContainsFunc(f.out.Effects, func(e env.Effect) bool {
			l, ok := e.(env.Log)
			return ok && l.Level == env.Error
		})
		f.runDisk()
		_, fetches := f.p.Follower().NextFetch()
		if fetches != unclean || !logged || f.p.Follower().CommittedTruncations() != broken || f.p.Log().End() != end ||
			f.p.HighWatermark() != end {
			t.Error(unclean, fetches, logged, f.p.Follower().CommittedTruncations(), f.p.Log().End(),
				f.p.HighWatermark())
		}
	}
}

func TestAHighWatermarkStaysWithinALogThatIsTruncatedInsideABatch(t *testing.T) {
	f := newFollower(t)
	f.receive(4, batch(t, 0, 5), batch(t, 2, 5))
	s := f.p.State()
	s.UncleanEpoch = s.LeaderEpoch + 1
	f.p.Apply(f.now, s, f.out)
	if err := f.handle(f.nextFetch(), partition.Response{Err: kerr.OffsetOutOfRange, End: 3}); err != nil {
		t.Fatal(err)
	}
	f.runDisk()
	if end, high := f.p.Log().End(), f.p.HighWatermark(); end != 2 || high != 2 {
		t.Errorf("the log ends at %d, with the high watermark %d", end, high)
	}
}

func TestFollowersDeleteWithTheLeader(t *testing.T) {
	f := newFollower(t)
	f.receive(4, batch(t, 0, 5), batch(t, 2, 5))
	err := f.handle(f.nextFetch(), partition.Response{HighWatermark: 4, LogStart: 3})
	if err != nil {
		t.Fatal(err)
	}
	f.runDisk()
	if f.p.Log().Start() != 3 {
		t.Fatal(f.p.Log().Start())
	}
}

// The leader says in a session only once where its log begins.
func TestFollowersDeleteOnlyDurableRecords(t *testing.T) {
	f := newFollower(t)
	records := slices.Concat(batch(t, 0, 5), batch(t, 2, 5))
	r := partition.Response{HighWatermark: 4, LogStart: 3, Records: records}
	if err := f.handle(f.nextFetch(), r); err != nil {
		t.Fatal(err)
	}
	f.sync()
	if f.p.HighWatermark() != 4 || f.p.Log().Start() != 3 {
		t.Fatal(f.p.HighWatermark(), f.p.Log().Start())
	}
}

// Seed 731830 with groups and journals: there was no room for the new start, the leader had
// said it, and the replica never joined.
func TestDeletionIsRepeatedAfterAFullDisk(t *testing.T) {
	f := newFollower(t)
	f.receive(4, batch(t, 0, 5), batch(t, 2, 5))
	f.disk.SetFull(true)
	err := f.handle(f.nextFetch(), partition.Response{HighWatermark: 4, LogStart: 3})
	if err != nil {
		t.Fatal(err)
	}
	f.runDisk()
	if start := f.p.Log().Start(); start != 0 || f.p.IsIdle() {
		t.Fatalf("the log starts at %d; calm: %v", start, f.p.IsIdle())
	}
	f.disk.SetFull(false)
	f.p.Follower().FollowLeaderStart(f.now, f.out)
	f.runDisk()
	if start := f.p.Log().Start(); start != 3 || !f.p.IsIdle() {
		t.Errorf("the log starts at %d; calm: %v", start, f.p.IsIdle())
	}
}

func TestLostReplicasWaitUntilTheyLeaveISRAndELR(t *testing.T) {
	f := &follower{world: newWorld(1), t: t}
	f.p.SetOwner(f, maxLag)
	f.p.Loss().Declare(loss.BelowManifest)
	config := storage.DefaultConfig()
	s := partition.State{
		Leader: 1, LeaderEpoch: 4, PartitionEpoch: 1, Replicas: []int32{1, 2}, ISR: []int32{1}, MinISR: 1,
	}
	f.p.Apply(f.now, s, f.out)
	f.open(&config)
	for _, left := range []func(){
		func() {},
		func() { s.Leader, s.ISR = 2, []int32{2, 1} },
		func() { s.ISR, s.ELR = []int32{2}, []int32{1} },
	} {
		left()
		f.p.Apply(f.now, s, f.out)
		_, fetches := f.p.Follower().NextFetch()
		_, err := f.p.Append(f.now, newBatch(t, -1), 1, f.out)
		if !f.p.Loss().IsPending() || f.p.Leads() || fetches || !errors.Is(err, kerr.NotLeaderForPartition) {
			t.Fatalf("%+v: a replica that lost its storage serves", s)
		}
	}
	s.ELR = nil
	f.p.Apply(f.now, s, f.out)
	f.nextFetch()
	if f.p.Loss().IsPending() || f.fetchReady == 0 {
		t.Fatal("the replica does not follow again")
	}
}

func TestLostReplicasWaitUntilNoEarlierFetchCanAddThemToTheISR(t *testing.T) {
	f := newFollower(t)
	s := f.p.State()
	isPendingWith := func(change func()) bool {
		change()
		f.p.Loss().Declare(loss.BelowManifest)
		f.p.Apply(f.now, s, f.out)
		return f.p.Loss().IsPending()
	}
	for _, step := range []struct {
		name      string
		change    func()
		isPending bool
	}{
		{"before the registration", func() { s.Leader, s.AwaitsRegistration = -1, true }, true},
		{"after the registration", func() { s.Leader, s.AwaitsRegistration = 2, false }, false},
		{"after a fetch", func() { f.nextFetch() }, true},
		{"in a new partition epoch", func() { s.PartitionEpoch++ }, true},
		{"in a new leader epoch", func() { s.LeaderEpoch++ }, false},
		{"in place of another replica", f.p.AssumeFetched, true},
		{"in a new leader epoch without a leader", func() { s.Leader, s.LeaderEpoch = -1, s.LeaderEpoch+1 }, false},
	} {
		if got := isPendingWith(step.change); got != step.isPending {
			t.Errorf("%s: the loss is pending: %v", step.name, got)
		}
	}
}
