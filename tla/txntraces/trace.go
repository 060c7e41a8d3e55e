package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/record"
)

// trace is the history of one producer id as actions of the specification. A wrong choice of actions cannot
// hide an error: TLC checks that each is enabled, and compares the state with each record of the coordinator.
type trace struct {
	name  string
	lines []line

	requests         *recorder
	session                         // of the last record
	state            string         // of the last record
	added            []int32        // partitions of the last record
	pendingMarkers   map[int32]bool // partitions whose markers this coordinator has to send
	coordinatorEpoch int32          // -1: unknown
	numbers          map[int16]int  // of the transactions, by epoch
}

// line is an action with its arguments, in the notation of TLA+.
type line struct{ action, arguments string }

func (l line) String() string {
	return "<<" + strings.TrimSuffix(fmt.Sprintf("%q, %s", l.action, l.arguments), ", ") + ">>"
}

func newTrace(r *recorder, id int64) *trace {
	t := &trace{requests: r, session: session{id: id}, state: "Empty", coordinatorEpoch: -1, numbers: map[int16]int{}}
	t.begin(0)
	return t
}

func (t *trace) add(action, format string, args ...any) {
	t.lines = append(t.lines, line{action, fmt.Sprintf(format, args...)})
}

func decision(commit bool) string {
	if commit {
		return "commit"
	}
	return "abort"
}

// begin begins the transaction of an epoch. Its batches are sent now, and arrive at any time.
func (t *trace) begin(epoch int16) {
	t.numbers[epoch] = len(t.numbers) + 1
	for _, p := range slices.Compact(slices.Sorted(slices.Values(t.requests.written[session{t.id, epoch}]))) {
		t.add("Produce", "%d", p)
	}
}

// addBatch adds a batch of a partition.
func (t *trace) addBatch(p int32, b record.Batch) {
	kind, coordinatorEpoch, isMarker := record.ReadMarkerBatch(b)
	if !isMarker {
		t.add("Append", "%d, %d, %d", p, t.numbers[b.ProducerEpoch()], b.ProducerEpoch())
		return
	}
	t.noteCoordinator(coordinatorEpoch)
	if t.pendingMarkers[p] && b.ProducerEpoch() == t.epoch {
		delete(t.pendingMarkers, p)
		t.add("SendMarker", "%d", p)
	}
	t.add("WriteMarker", "%d, %q, %d", p, decision(kind == record.Commit), b.ProducerEpoch())
}

// noteCoordinator adds a failover if the epoch of the coordinator is new.
func (t *trace) noteCoordinator(epoch int32) {
	if t.coordinatorEpoch >= 0 && epoch > t.coordinatorEpoch {
		t.add("Failover", "")
	}
	t.coordinatorEpoch = max(t.coordinatorEpoch, epoch)
}

// addState adds a record of the coordinator.
func (t *trace) addState(v kmsg.TxnMetadataValue, coordinatorEpoch int32) {
	t.noteCoordinator(coordinatorEpoch)
	state, added := v.State.String(), []int32(nil)
	for _, topic := range v.Topics {
		added = append(added, topic.Partitions...)
	}
	switch {
	case state == "Ongoing":
		t.verify(added)
	case state == t.state && v.ProducerEpoch == t.epoch: // written again, before an error
	case state == "Empty":
		t.add("InitProducerId", "")
		t.begin(v.ProducerEpoch)
	case state == "PrepareAbort" && t.state != "Ongoing": // one step with its completion
		t.end("abort", v.ProducerEpoch)
		state = "CompleteAbort"
	case state == "PrepareAbort", state == "PrepareCommit":
		t.end(decision(state == "PrepareCommit"), v.ProducerEpoch)
	default:
		t.add("Complete", "")
	}
	t.state, t.epoch, t.added = state, v.ProducerEpoch, added
	t.add("State", "%q, %d, %s",
		state, t.epoch, strings.NewReplacer("[", "{", "]", "}", " ", ", ").Replace(fmt.Sprint(added)))
}

// verify adds the partitions that are new in the transaction.
func (t *trace) verify(added []int32) {
	for _, p := range added {
		if !slices.Contains(t.added, p) {
			t.add("Verify", "%d, %d, %d", p, t.numbers[t.epoch], t.epoch)
		}
	}
}

// end adds the decision of the coordinator. One that no client has requested is a Timeout, which also stands for
// the abort by InitProducerId.
func (t *trace) end(want string, nextEpoch int16) {
	t.pendingMarkers = map[int32]bool{}
	for _, p := range t.added {
		t.pendingMarkers[p] = true
	}
	if t.requests.decisions[t.session] != want {
		t.add("Timeout", "")
		return
	}
	t.add("End", "%q", want)
	t.add("EndTxn", "%q, %d, %d", want, t.numbers[t.epoch], t.epoch)
	t.add("Ended", "")
	t.begin(nextEpoch)
}
