package coordinator_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/coordinator"
	"odradek/node/env"
	"odradek/node/record"
)

// newLoadedWorld returns a world whose Runtime has loaded an empty log.
func newLoadedWorld(t *testing.T) *world {
	w := newWorld(t)
	if !w.runtime.Active() {
		t.Fatal("an empty log is not loaded")
	}
	return w
}

// sumOf returns the sum in the response to a request, or -1 if there is none.
func (w *world) sumOf(id uint64) int64 {
	if a, ok := w.responses[id]; !ok || a.result == nil {
		return -1
	}
	return w.responses[id].sum
}

func TestResponsesAndMessagesLeaveWhenTheBatchesBeforeThemAreCommitted(t *testing.T) {
	w := newLoadedWorld(t)
	first, second := w.request(&add{by: []int64{1, 2}}), w.request(&order{by: 3})
	w.log.commit(1)
	if len(w.responses) > 0 {
		t.Fatal("a response was sent when half of the batches were committed")
	}
	w.log.commit(2)
	if w.sumOf(first) != 3 || len(w.responses) != 1 || len(w.sent) > 0 {
		t.Fatalf("%v, %d messages", w.responses, len(w.sent))
	}
	w.log.commit(3)
	if w.sumOf(second) != 6 || len(w.sent) != 1 {
		t.Fatalf("%v, %d messages", w.responses, len(w.sent))
	}
}

func TestReadsWaitForTheStateTheyReturn(t *testing.T) {
	w := newLoadedWorld(t)
	w.request(&add{by: []int64{1}})
	id := w.request(&read{})
	if len(w.responses) > 0 {
		t.Fatal("the response was sent before the batch was committed")
	}
	w.log.commit(1)
	if w.sumOf(id) != 1 {
		t.Fatal(w.responses)
	}
}

func TestALongWorkLetsOtherRequestsIn(t *testing.T) {
	w := newLoadedWorld(t)
	long := w.request(&count{to: 10})
	w.completeDiskOp()
	w.log.commit(w.log.end())
	short := w.request(&read{})
	if w.sumOf(short) != 1 || w.sumOf(long) != -1 {
		t.Fatal(w.responses)
	}
	w.finishAll()
	if w.sumOf(long) != 10 {
		t.Fatal(w.responses)
	}
}

func TestALongWorkPausesWhileTheLogTakesNothing(t *testing.T) {
	w := newLoadedWorld(t)
	w.request(&count{to: 10})
	w.refuseAppends()
	for w.completeDiskOp() {
	}
	if w.tally.sum != 1 {
		t.Fatalf("%d batches wait", w.tally.sum)
	}
	w.finishAll()
	if w.tally.sum != 10 {
		t.Fatal(w.tally.sum)
	}
}

func TestLateResponsesAreDropped(t *testing.T) {
	w := newLoadedWorld(t)
	w.request(&order{by: 1})
	w.log.commit(1)
	id, old := w.request(&order{by: 1}), w.tally
	w.changeLeader(1)
	w.sent[0].done(&result{}, nil)
	if w.responses[id].reason != kerr.NotCoordinator || old.entries != 2 {
		t.Fatalf("%v, %d entries", w.responses, old.entries)
	}
}

func TestAMessageIsSentAgainByTheNextLeader(t *testing.T) {
	w := newLoadedWorld(t)
	w.request(&order{by: 1})
	w.log.commit(1)
	w.sent = nil
	w.changeLeader(1)
	for w.completeDiskOp() {
	}
	if len(w.sent) != 1 || w.sent[0].Tag != int64(0) {
		t.Fatal(w.sent)
	}
}

func TestMarkersAndTheirProducersAreReplayed(t *testing.T) {
	w := newLoadedWorld(t)
	a := coordinator.Producer{ID: 0, Epoch: 0}
	b := coordinator.Producer{ID: 0, Epoch: 1}
	c := coordinator.Producer{ID: 1, Epoch: 0}
	for i, p := range []coordinator.Producer{a, b, c} {
		w.request(&stage{producer: p, by: int64(1 + i)})
		w.request(&stage{producer: p, by: int64(10 + 10*i)}) // the same sequence numbers
	}
	w.request(&end{Marker: coordinator.Marker{Producer: a, Type: record.Commit}})
	w.request(&end{Marker: coordinator.Marker{Producer: b, Type: record.Abort}})
	w.finishAll()
	w.changeLeader(w.log.end())
	w.finishAll()
	if w.tally.sum != 22 || len(w.tally.staged) != 1 || w.tally.staged[c] != 66 {
		t.Fatalf("%+v", w.tally)
	}
}

func TestALostEndOfTheLogIsLoadedAgain(t *testing.T) {
	w := newLoadedWorld(t)
	w.request(&add{by: []int64{1}})
	w.log.commit(1)
	id := w.request(&add{by: []int64{2}})
	w.log.batches = w.log.batches[:1]
	w.log.release(kerr.KafkaStorageError)
	for w.completeDiskOp() {
	}
	if w.responses[id].reason != kerr.KafkaStorageError || w.epochs != 2 || w.tally.sum != 1 {
		t.Fatalf("%v, %d epochs, sum %d", w.responses, w.epochs, w.tally.sum)
	}
}

func TestACancelledRequestEndsAtOnceAndIsCarriedOut(t *testing.T) {
	w := newLoadedWorld(t)
	w.request(&add{by: []int64{1}})
	w.runtime.DropRequest(coordinator.RequestID{Number: w.lastID})
	if len(w.responses) != 1 {
		t.Fatal("the sender still waits for a response")
	}
	clear(w.responses)
	w.finishAll()
	if len(w.responses) > 0 || w.tally.sum != 1 {
		t.Fatal(w.responses)
	}
}

// survivesReadError reports whether the state is complete after a load in which a read has failed.
func survivesReadError(t *testing.T) bool {
	w := newLoadedWorld(t)
	w.request(&add{by: []int64{1}})
	w.log.commit(1)
	w.log.readError = kerr.KafkaStorageError
	for w.changeLeader(1); w.completeDiskOp(); {
	}
	return w.runtime.Active() && w.tally.sum == 1
}

func TestAFailedLoadIsRepeated(t *testing.T) {
	if !survivesReadError(t) {
		t.Fatal("the state is incomplete")
	}
}

func TestTheLogIsPrunedWhenTheBatchesBeforeAreCommitted(t *testing.T) {
	w := newLoadedWorld(t)
	w.request(&add{by: []int64{1, 2}})
	w.runtime.Step(func(_ env.Time, out *coordinator.Outcome) { out.PruneBefore = 1 })
	for want := range int64(2) {
		w.log.commit(want + 1)
		if w.log.prunedBefore != want {
			t.Fatalf("with %d committed batches it is pruned before %d", want+1, w.log.prunedBefore)
		}
	}
}
