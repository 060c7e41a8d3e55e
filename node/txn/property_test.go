package txn_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
	"pgregory.net/rapid"

	_ "odradek/internal/fixedseed"
	"odradek/node/coordinator"
)

// decisions are the results of transactions: by producer, and by the markers of each partition.
type decisions struct {
	promised map[coordinator.Producer]bool // what EndTxn responded: commit or abort, by the producer of the transaction
	markers  map[string]bool               // by partition and producer epoch of the marker
}

// note checks that all markers of a transaction say the same.
func (d *decisions) note(t tester, m coordinator.Message) {
	x := m.Body.(*kmsg.WriteTxnMarkersRequest).Markers[0]
	key := fmt.Sprint(x.ProducerID, x.ProducerEpoch)
	if was, known := d.markers[key]; known && was != x.Committed {
		t.Fatalf("producer %s: commit is %v, and was %v", key, x.Committed, was)
	}
	d.markers[key] = x.Committed
	of := coordinator.Producer{ID: x.ProducerID, Epoch: x.ProducerEpoch - 1}
	if promised, ended := d.promised[of]; ended && promised != x.Committed {
		t.Fatalf("%+v got the response that commit is %v", of, promised)
	}
}

// Clients with new epochs begin and end transactions, restart, and repeat requests, while markers fail
// and the coordinator moves. Every transaction ends everywhere in the way that its client got as the response.
func TestTransactionsEndTheSameWayEverywhere(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		h, d := newHarness(t), decisions{map[coordinator.Producer]bool{}, map[string]bool{}}
		clients := map[string]coordinator.Producer{}
		for range rapid.IntRange(1, 60).Draw(t, "steps") {
			h.randomStep(t, &d, clients)
			for _, m := range h.messages {
				d.note(t, m)
			}
		}
		for range 3 { // timeouts end what no client ends
			h.writeMarkers()
			h.advanceClock(2 * timeout * time.Millisecond)
		}
		for id := range clients {
			if s := h.state(id); s != "Empty" && s != "CompleteCommit" && s != "CompleteAbort" {
				t.Fatalf("%s stays in %s", id, s)
			}
		}
	})
}

func (h *harness) randomStep(t *rapid.T, d *decisions, clients map[string]coordinator.Producer) {
	id := rapid.SampledFrom([]string{"a", "b"}).Draw(t, "id")
	p, started := clients[id]
	switch action := rapid.IntRange(0, 9).Draw(t, "action"); {
	case !started || action == 0:
		if got := h.init(id, none); got.err == nil {
			clients[id] = got.Producer
		}
	case action <= 3:
		h.add(id, p, false, "x", int32(rapid.IntRange(0, topicPartitions-1).Draw(t, "partition")))
	case action <= 5:
		commit := rapid.Bool().Draw(t, "commit")
		if got := h.end(id, p, commit, 5); got.err == nil {
			d.promised[p], clients[id] = commit, got.Producer
		}
		if rapid.Bool().Draw(t, "repeat") {
			if again := h.end(id, p, commit, 5); again.err == nil && again.Producer != clients[id] {
				t.Fatalf("repeated: %+v instead of %+v", again, clients[id])
			}
		}
	case action <= 7 && len(h.messages) > 0:
		h.writeMarker(rapid.IntRange(0, len(h.messages)-1).Draw(t, "marker"),
			int16(rapid.SampledFrom([]int{0, 0, 0, 19}).Draw(t, "error")))
	case action == 8:
		h.restart()
	default:
		h.advanceClock(time.Duration(rapid.IntRange(0, timeout).Draw(t, "ms")) * time.Millisecond)
	}
}
