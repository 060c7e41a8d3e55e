package partition_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/partition"
	"odradek/node/record"
)

// producerNine is the producer of transactionalBatch.
var producerNine = partition.Producer{ID: 9, Epoch: 1}

// transactionalBatch returns a batch of one record in the transaction of producerNine.
func transactionalBatch(t *testing.T, sequence int32) *record.Validated {
	b := record.NewBuilder(nil)
	b.ProducerID, b.ProducerEpoch, b.BaseSequence, b.Transactional = producerNine.ID, producerNine.Epoch, sequence, true
	b.Append(record.Record{Timestamp: 5})
	batch, err := b.Build()
	if err != nil {
		t.Fatal(err)
	}
	return &record.Validated{
		Batch: batch, Count: 1, Max: record.TimestampOffset{Timestamp: 5}, AppendTime: record.NoTimestamp,
	}
}

// appender appends a batch when its transaction is verified, and notes the result.
type appender struct {
	w     *world
	batch *record.Validated
	done  bool
	err   error
}

func (a *appender) Done(err error) {
	a.done = true
	if err == nil {
		_, err = a.w.p.Append(a.w.now, a.batch, partition.AcksAll, a.w.out)
	}
	a.err = err
}

// endOfTransaction returns the marker that aborts the transaction of producerNine.
func endOfTransaction(epoch int16) *partition.Marker {
	return &partition.Marker{
		Producer: partition.Producer{ID: producerNine.ID, Epoch: epoch}, Type: record.Abort, TransactionVersion: 2,
	}
}

// unverifiedAppend returns the result of an append without verification.
func unverifiedAppend(t *testing.T) error {
	w := newSoleLeader(t)
	_, err := w.p.Append(w.now, transactionalBatch(t, 0), partition.AcksAll, w.out)
	return err
}

func TestATransactionBeginsOnlyAfterItsVerification(t *testing.T) {
	if err := unverifiedAppend(t); err != kerr.InvalidTxnState {
		t.Errorf("appended without verification: %v", err)
	}
	w := newSoleLeader(t)
	first, second := &appender{w: w, batch: transactionalBatch(t, 0)}, &appender{w: w, batch: transactionalBatch(t, 1)}
	v := w.p.AwaitVerification(producerNine, true, first)
	if w.p.AwaitVerification(producerNine, true, second) != nil || first.done || second.done {
		t.Fatal("the second batch does not wait for the verification of the first one")
	}
	w.p.EndVerification(v, nil)
	if first.err != nil || second.err != nil || w.p.Log().End() != 2 || w.p.NeedsVerification(producerNine) {
		t.Errorf("%v, %v, the log ends at %d", first.err, second.err, w.p.Log().End())
	}
}

func TestAMarkerEndsAVerification(t *testing.T) {
	w := newSoleLeader(t)
	a := &appender{w: w, batch: transactionalBatch(t, 0)}
	v := w.p.AwaitVerification(producerNine, true, a)
	if _, err := w.p.AppendMarker(w.now, endOfTransaction(producerNine.Epoch+1), w.out); err != nil {
		t.Fatal(err)
	}
	if !a.done || a.err != kerr.InvalidProducerEpoch {
		t.Errorf("the batch of the ended transaction: done %v, %v", a.done, a.err)
	}
	w.p.EndVerification(v, nil) // the coordinator's answer is about the ended transaction
	if w.p.Log().End() != 1 {
		t.Errorf("the log ends at %d after a marker", w.p.Log().End())
	}
}

func TestAMarkerOfTheLastTransactionDoesNotEndTheVerificationOfTheNextOne(t *testing.T) {
	for _, x := range []struct {
		version2 bool
		want     error
	}{{true, nil}, {false, kerr.InvalidTxnState}} { // the marker of version 2 has the next epoch
		w := newSoleLeader(t)
		a := &appender{w: w, batch: transactionalBatch(t, 0)}
		v := w.p.AwaitVerification(producerNine, x.version2, a)
		if _, err := w.p.AppendMarker(w.now, endOfTransaction(producerNine.Epoch), w.out); err != nil {
			t.Fatal(err)
		}
		w.p.EndVerification(v, nil)
		if !a.done || a.err != x.want {
			t.Errorf("version 2: %v; done %v, %v, want %v", x.version2, a.done, a.err, x.want)
		}
	}
}

func TestANewLeaderEpochEndsVerifications(t *testing.T) {
	l := newLeader(t, 1)
	a := &appender{w: l.world, batch: transactionalBatch(t, 0)}
	l.p.AwaitVerification(producerNine, true, a)
	l.apply(func(s *partition.State) { s.LeaderEpoch++ })
	if a.err != kerr.NotLeaderForPartition {
		t.Errorf("the waiting batch: done %v, %v", a.done, a.err)
	}
}

func TestALaterEpochFencesWaitingBatches(t *testing.T) {
	w := newSoleLeader(t)
	a, b, c := &appender{w: w, batch: transactionalBatch(t, 0)}, &appender{w: w}, &appender{w: w}
	w.p.AwaitVerification(producerNine, true, a)
	w.p.AwaitVerification(partition.Producer{ID: 9, Epoch: 2}, true, b)
	w.p.AwaitVerification(producerNine, true, c)
	if a.err != kerr.InvalidProducerEpoch || b.done || c.err != kerr.InvalidProducerEpoch {
		t.Errorf("epoch 1: %v, epoch 2: %v, epoch 1 again: %v", a.err, b.err, c.err)
	}
}

func TestOnlyTheMarkerOfTheOpenTransactionEndsIt(t *testing.T) {
	w := newSoleLeader(t)
	a := &appender{w: w, batch: transactionalBatch(t, 0)}
	w.p.EndVerification(w.p.AwaitVerification(producerNine, true, a), nil)
	for _, x := range []struct {
		epoch int16
		want  error
	}{
		{1, kerr.InvalidProducerEpoch}, // late
		{2, nil},                       // expected
		{2, nil},                       // repeated
		{1, kerr.InvalidProducerEpoch}, // late
	} {
		if err := w.p.CheckMarker(endOfTransaction(x.epoch)); err != x.want {
			t.Errorf("marker of epoch %d: %v, want %v", x.epoch, err, x.want)
		}
		if x.want == nil {
			if _, err := w.p.AppendMarker(w.now, endOfTransaction(x.epoch), w.out); err != nil {
				t.Fatal(err)
			}
		}
	}
	old := endOfTransaction(3)
	old.CoordinatorEpoch = -5
	if err := w.p.CheckMarker(old); err != kerr.TransactionCoordinatorFenced {
		t.Errorf("marker of an earlier coordinator: %v", err)
	}
}

func TestReadersStopBeforeAnOpenTransaction(t *testing.T) {
	w := newSoleLeader(t)
	a := &appender{w: w, batch: transactionalBatch(t, 0)}
	w.p.EndVerification(w.p.AwaitVerification(producerNine, true, a), nil)
	w.sync()
	if w.p.HighWatermark() != 1 || w.p.LastStable() != 0 {
		t.Fatalf("high watermark %d, last stable offset %d", w.p.HighWatermark(), w.p.LastStable())
	}
	if _, err := w.p.AppendMarker(w.now, endOfTransaction(2), w.out); err != nil {
		t.Fatal(err)
	}
	if w.p.LastStable() != 0 {
		t.Error("the marker counts before it is committed")
	}
	w.sync()
	if w.p.LastStable() != 2 {
		t.Errorf("last stable offset %d after the marker", w.p.LastStable())
	}
}
