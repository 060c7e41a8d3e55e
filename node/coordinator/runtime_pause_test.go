package coordinator_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/coordinator"
)

// refuseAppends makes the ISR too small.
func (w *world) refuseAppends() {
	w.log.appendError = kerr.NotEnoughReplicas
	w.runtime.LogChanged()
	w.advanceClock(0)
}

func (w *world) completeDiskOps() {
	for w.completeDiskOp() {
	}
}

// newWorldWithWriteInFlight returns a world whose committed sum is 1. A request to add 10 waits.
func newWorldWithWriteInFlight(t *testing.T) (w *world, write uint64) {
	w = newLoadedWorld(t)
	w.request(&add{by: []int64{1}})
	w.log.commit(1)
	return w, w.request(&add{by: []int64{10}})
}

func TestAWriteDuringAPauseIsRefusedWithoutEffect(t *testing.T) {
	w := newLoadedWorld(t)
	w.log.appendError = kerr.NotEnoughReplicas
	write, get := w.request(&add{by: []int64{1}}), w.request(&read{})
	if w.responses[write].reason != kerr.NotEnoughReplicas || w.sumOf(get) != 0 || w.rejected != 1 {
		t.Fatalf("%v, rejected %d times", w.responses, w.rejected)
	}
	w.finishAll()
	write = w.request(&add{by: []int64{2}})
	w.finishAll()
	if w.sumOf(write) != 2 {
		t.Fatal(w.responses)
	}
}

func TestReadsDoNotSeeTheWriteThatWasInFlightWhenAPauseBegan(t *testing.T) {
	w, write := newWorldWithWriteInFlight(t)
	before := w.request(&read{})
	w.refuseAppends()
	during := w.requestWith(coordinator.ReadsLatest, &read{})
	w.completeDiskOps()
	if w.responses[write].reason != kerr.RequestTimedOut || w.sumOf(before) != 1 || w.sumOf(during) != 1 {
		t.Fatal(w.responses)
	}
	w.finishAll()
	if after := w.request(&read{}); w.sumOf(after) != 11 {
		t.Fatal(w.responses)
	}
}

func TestAReadThatWaitsForTheCommittedStateOutlastsThePause(t *testing.T) {
	w, _ := newWorldWithWriteInFlight(t)
	w.refuseAppends()
	get := w.request(&read{})
	w.finishAll()
	if w.sumOf(get) != 11 {
		t.Fatal(w.responses)
	}
}

func TestANewLeaderDoesNotPassAnOlderStateOffAsTheLatest(t *testing.T) {
	w, _ := newWorldWithWriteInFlight(t)
	w.log.appendError = kerr.NotEnoughReplicas
	w.changeLeader(w.log.end()) // the previous leader may have acknowledged the write
	w.completeDiskOps()
	committed, latest := w.request(&read{}), w.requestWith(coordinator.ReadsLatest, &read{})
	w.completeDiskOps()
	if w.sumOf(committed) != 1 || w.responses[latest].reason != kerr.CoordinatorLoadInProgress {
		t.Fatal(w.responses)
	}
}

func TestTheCommittedStateIsLoadedAgainAfterAnError(t *testing.T) {
	w, _ := newWorldWithWriteInFlight(t)
	w.refuseAppends()
	w.log.readError = kerr.KafkaStorageError
	first := w.request(&read{})
	w.completeDiskOps()
	second := w.request(&read{})
	w.completeDiskOps()
	if w.responses[first].reason != kerr.CoordinatorLoadInProgress || w.sumOf(second) != 1 {
		t.Fatal(w.responses)
	}
}
