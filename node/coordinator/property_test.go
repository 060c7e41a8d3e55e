package coordinator_test

import (
	"errors"
	"reflect"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"pgregory.net/rapid"

	_ "odradek/internal/fixedseed"
	"odradek/node/coordinator"
	"odradek/node/record"
)

// Every response and message is checked when it leaves: see world.committed.
func TestNothingLeavesBeforeItIsCommittedAndTheLogHoldsTheState(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w := newWorld(t)
		for range rapid.IntRange(0, 80).Draw(t, "steps") {
			w.randomStep(t)
		}
		w.finishAll()
		if len(w.responses) != int(w.lastID) {
			t.Fatalf("%d of %d requests are answered", len(w.responses), w.lastID)
		}
		live := *w.tally
		w.changeLeader(w.log.end())
		w.finishAll()
		got := w.tally
		if got.sum != live.sum || got.entries != live.entries || !reflect.DeepEqual(got.staged, live.staged) {
			t.Fatalf("the log holds %+v, the state was %+v", got, live)
		}
	})
}

// randomStep sends a random request, or lets something else happen.
func (w *world) randomStep(t *rapid.T) {
	draw := func(n int, name string) int64 { return int64(rapid.IntRange(0, n-1).Draw(t, name)) }
	if draw(3, "what") > 0 && w.runtime.Active() {
		w.randomRequest(draw)
		return
	}
	switch draw(8, "event") {
	case 0, 1:
		w.log.commit(w.log.highWatermark + draw(int(w.log.end()-w.log.highWatermark)+1, "commit"))
	case 2:
		w.changeLeader(w.log.highWatermark + draw(int(w.log.end()-w.log.highWatermark)+1, "cut"))
	case 3:
		w.log.appendError = kerr.NotEnoughReplicas
	case 4:
		w.log.appendError = nil
	case 5:
		w.advanceClock(time.Duration(draw(7, "seconds")) * time.Second)
	case 6:
		w.completeDiskOp()
	case 7:
		if len(w.sent) > 0 {
			m := w.sent[0]
			w.sent = w.sent[1:]
			m.done(&result{sum: 5}, []error{nil, errors.New("lost")}[draw(2, "lost")])
		}
	}
}

// randomRequest sends a random request.
func (w *world) randomRequest(draw func(int, string) int64) {
	producer := coordinator.Producer{ID: draw(2, "producer"), Epoch: 3}
	switch draw(8, "request") {
	case 0:
		w.request(&add{by: []int64{1}})
	case 1:
		w.request(&add{by: []int64{1, 2, 3}})
	case 2:
		w.request(&stage{producer: producer, by: 10})
	case 3:
		w.request(&end{
			Marker: coordinator.Marker{
				Producer: producer, Type: record.ControlType(draw(2, "commit")), CoordinatorEpoch: 4,
			},
		})
	case 4:
		w.request(&order{by: 100})
	case 5:
		if w.tally.remaining == 0 {
			w.request(&count{to: 1 + draw(5, "to")})
		}
	case 6:
		w.request(&add{by: []int64{1}})
	case 7:
		w.request(&read{})
	}
}
