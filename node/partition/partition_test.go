package partition_test

import (
	"errors"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/faults"
	"odradek/node/env"
	"odradek/node/partition"
	"odradek/node/record"
	"odradek/node/storage"
)

// ackWaiter waits for an acknowledgement, and counts the calls.
type ackWaiter struct {
	last  int64
	acks  int16
	calls int
	err   error
}

func (a *ackWaiter) Done(err error) { a.calls, a.err = a.calls+1, err }

type watcher struct{ calls int }

func (w *watcher) Changed() { w.calls++ }

// soleLeaderState returns the metadata of a partition with one replica.
func soleLeaderState(epoch int32) partition.State {
	return partition.State{Leader: 1, LeaderEpoch: epoch, Replicas: []int32{1}, ISR: []int32{1}, MinISR: 1}
}

// newBatch returns a validated batch of two records. A negative sequence number means no producer
// id.
func newBatch(t interface{ Fatal(...any) }, sequence int32) *record.Validated {
	b := record.NewBuilder(nil)
	if sequence >= 0 {
		b.ProducerID, b.ProducerEpoch, b.BaseSequence = 9, 0, sequence
	}
	b.Append(record.Record{Timestamp: 5, Value: []byte("one")})
	b.Append(record.Record{Timestamp: 6, Value: []byte("two")})
	batch, err := b.Build()
	if err != nil {
		t.Fatal(err)
	}
	return &record.Validated{
		Batch: batch, Count: 2, Max: record.TimestampOffset{Timestamp: 6, Offset: 1}, AppendTime: record.NoTimestamp,
	}
}

// newSoleLeader returns the leader and only replica of a new partition.
func newSoleLeader(t *testing.T) *world {
	config := storage.DefaultConfig()
	w := newWorld(1)
	w.p.Apply(env.Time{}, soleLeaderState(3), w.out)
	w.open(&config)
	return w
}

func TestBatchesOfACoordinatorAreNoDuplicatesOfEachOther(t *testing.T) {
	w := newSoleLeader(t)
	for want := int64(0); want < 6; want += 2 {
		v := newBatch(t, 0)
		v.Coordinator = true
		a, err := w.p.Append(env.Time{}, v, partition.AcksAll, w.out)
		if err != nil || a.Duplicate || a.BaseOffset != want {
			t.Fatalf("%+v, %v", a, err)
		}
	}
}

func (w *world) append(t *testing.T, sequence int32) partition.AppendInfo {
	t.Helper()
	a, err := w.p.Append(env.Time{}, newBatch(t, sequence), partition.AcksAll, w.out)
	if err != nil {
		t.Fatal(err)
	}
	return a
}

func (w *world) sync() {
	w.p.Log().Drained(env.Time{}, w.out)
	w.runDisk()
}

func TestAnAcknowledgementWaitsForTheSync(t *testing.T) {
	w := newSoleLeader(t)
	a := w.append(t, -1)
	one, all := &ackWaiter{}, &ackWaiter{}
	w.p.AwaitAcks(a.LastOffset, 1, one)
	w.p.AwaitAcks(a.LastOffset, partition.AcksAll, all)
	w.runDisk()
	if one.calls+all.calls != 0 || w.p.HighWatermark() != 0 {
		t.Fatal("acknowledged before the sync")
	}
	w.sync()
	if one.calls != 1 || all.calls != 1 || one.err != nil || all.err != nil || w.p.HighWatermark() != 2 {
		t.Fatal(one, all, w.p.HighWatermark())
	}
	w.p.AwaitAcks(a.LastOffset, 1, one)
	if one.calls != 2 {
		t.Fatal("what is durable is not acknowledged at once")
	}
}

func TestARepeatedBatchIsTheOneInTheLogAndWaitsForIt(t *testing.T) {
	w := newSoleLeader(t)
	first, again := w.append(t, 0), w.append(t, 0)
	if !again.Duplicate || again.BaseOffset != first.BaseOffset || again.LastOffset != first.LastOffset ||
		w.p.Log().End() != 2 {
		t.Fatal(first, again)
	}
	x := &ackWaiter{}
	w.p.AwaitAcks(again.LastOffset, partition.AcksAll, x)
	if x.calls != 0 {
		t.Fatal("a duplicate was acknowledged before its original")
	}
	w.sync()
	if x.calls != 1 || x.err != nil {
		t.Fatal(x)
	}
}

func TestOnlyALeaderWithEnoughReplicasAppends(t *testing.T) {
	w := newSoleLeader(t)
	for _, c := range []struct {
		state partition.State
		acks  int16
		want  error
	}{
		{partition.State{Leader: 2, LeaderEpoch: 4, ISR: []int32{2}, MinISR: 1}, 1, kerr.NotLeaderForPartition},
		{partition.State{Leader: 1, LeaderEpoch: 5, ISR: []int32{1}, MinISR: 2}, partition.AcksAll,
			kerr.NotEnoughReplicas},
		{partition.State{Leader: 1, LeaderEpoch: 5, ISR: []int32{1}, MinISR: 2}, 1, nil},
	} {
		w.p.Apply(env.Time{}, c.state, w.out)
		if _, err := w.p.Append(env.Time{}, newBatch(t, -1), c.acks, w.out); err != c.want {
			t.Errorf("%+v, acks %d: %v", c.state, c.acks, err)
		}
	}
}

func TestAnEpochIsCheckedBothWays(t *testing.T) {
	w := newSoleLeader(t)
	for epoch, want := range map[int32]error{-1: nil, 3: nil, 2: kerr.FencedLeaderEpoch, 4: kerr.UnknownLeaderEpoch} {
		if err := w.p.CheckEpoch(epoch); err != want {
			t.Errorf("epoch %d: %v", epoch, err)
		}
	}
}

func TestAFullDiskEndsWaitsWithAnErrorAndTheNextAppendSucceeds(t *testing.T) {
	w := newSoleLeader(t)
	w.append(t, 0)
	w.sync()
	w.disk.SetFull(true)
	lost := w.append(t, 2)
	x := &ackWaiter{}
	w.p.AwaitAcks(lost.LastOffset, partition.AcksAll, x)
	for x.calls == 0 && w.step() {
	}
	if x.err != kerr.KafkaStorageError || w.p.Failure() != nil {
		t.Fatal(x, w.p.Failure())
	}
	// The producer knows better than to wait: what it repeats now was cut off.
	if _, err := w.p.Append(env.Time{}, newBatch(t, 2), partition.AcksAll, w.out); err != kerr.KafkaStorageError {
		t.Fatalf("a repeated batch that is being cut off: %v", err)
	}
	w.runDisk()
	w.disk.SetFull(false)
	if again := w.append(t, 2); again.Duplicate || again.BaseOffset != 2 {
		t.Fatal(again)
	}
	w.sync()
	if w.p.HighWatermark() != 4 || w.p.Log().Epochs().Latest() != 3 {
		t.Fatal(w.p.HighWatermark())
	}
}

func TestATruncationKeepsTheLeaderEpoch(t *testing.T) {
	w := newSoleLeader(t)
	w.disk.SetFull(true)
	w.append(t, -1)
	w.runDisk()
	if epoch, end := w.p.Log().Epochs().EndOffset(3, 0); epoch != 3 || end != 0 {
		t.Fatal(epoch, end)
	}
}

func TestAFailedDiskEndsThePartition(t *testing.T) {
	w := newSoleLeader(t)
	w.append(t, -1)
	w.sync()
	lost, x, seen := w.append(t, -1), &ackWaiter{}, &watcher{}
	w.p.AwaitAcks(lost.LastOffset, 1, x)
	w.p.Watch(seen)
	w.disk.FailNext(faults.EIOSync)
	w.sync()
	if x.err != kerr.KafkaStorageError || seen.calls != 1 || w.p.HighWatermark() != 2 {
		t.Fatal(x, seen, w.p.HighWatermark())
	}
	var device *env.IOError
	if !errors.As(w.p.Failure(), &device) {
		t.Fatal(w.p.Failure())
	}
	if _, err := w.p.Append(env.Time{}, newBatch(t, -1), 1, w.out); err != kerr.KafkaStorageError {
		t.Fatal(err)
	}
}

func TestCloseEndsAllWaitsWithTheReason(t *testing.T) {
	w := newSoleLeader(t)
	x, seen := &ackWaiter{}, &watcher{}
	w.p.AwaitAcks(w.append(t, -1).LastOffset, 1, x)
	w.p.Watch(seen)
	w.p.Close(kerr.UnknownTopicOrPartition)
	if x.err != kerr.UnknownTopicOrPartition || x.calls != 1 || seen.calls != 1 {
		t.Fatal(x, seen)
	}
}

// handleFetchResponse handles a response to the next fetch, and makes the records durable.
func (w *world) handleFetchResponse(t *testing.T, r partition.Response) {
	t.Helper()
	f, ok := w.p.Follower().NextFetch()
	if !ok {
		t.Fatal("there is no next fetch")
	}
	if err := w.p.Follower().HandleResponse(env.Time{}, f, r, w.out); err != nil {
		t.Fatal(err)
	}
	w.runDisk()
	w.sync()
}

func TestAFollowerMayBeginInsideABatch(t *testing.T) {
	w := newSoleLeader(t)
	s := soleLeaderState(4)
	s.Leader, s.Replicas, s.ISR = 2, []int32{1, 2}, []int32{2}
	w.p.Apply(env.Time{}, s, w.out)
	// the leader's first record but one
	w.handleFetchResponse(t, partition.Response{Err: kerr.OffsetOutOfRange, LogStart: 1, End: 9})
	batch := newBatch(t, 0).Batch
	batch.SetBaseOffset(0)
	batch.SetLeaderEpoch(3)
	w.handleFetchResponse(t, partition.Response{HighWatermark: 2, LogStart: 1, Records: batch})
	l := w.p.Log()
	if l.Start() != 1 || l.End() != 2 || w.p.HighWatermark() != 2 || w.p.Follower().CommittedTruncations() != 0 {
		t.Fatal(l.Start(), l.End(), w.p.HighWatermark(), w.p.Follower().CommittedTruncations())
	}
}
