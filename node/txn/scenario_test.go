package txn_test

import (
	"errors"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/coordinator"
)

// none is the producer that a client sends if it has none.
var none = coordinator.Producer{ID: -1, Epoch: -1}

func (h *harness) expectState(id, want string) {
	h.t.Helper()
	if got := h.state(id); got != want {
		h.t.Fatalf("%s is %s, not %s", id, got, want)
	}
}

func TestCommitWritesMarkersToAllPartitions(t *testing.T) {
	h := newHarness(t)
	p := h.newProducer("a")
	h.add("a", p, false, "x", 0, 1)
	h.add("a", p, false, "y", 2)
	got := h.end("a", p, true, 5)
	if want := (coordinator.Producer{ID: p.ID, Epoch: p.Epoch + 1}); got.err != nil || got.Producer != want {
		t.Fatalf("%+v, and not %+v", got, want)
	}
	if len(h.messages) != 3 {
		t.Fatalf("%d markers", len(h.messages))
	}
	for _, m := range h.messages {
		x := m.Body.(*kmsg.WriteTxnMarkersRequest).Markers[0]
		if !x.Committed || x.ProducerEpoch != p.Epoch+1 || x.CoordinatorEpoch != h.epoch || x.TransactionVersion != 2 {
			t.Errorf("%+v", x)
		}
	}
	h.expectState("a", "PrepareCommit")
	h.writeMarkers()
	h.expectState("a", "CompleteCommit")
}

// The step would take minutes if its time grew with the square of the number of partitions.
func TestATransactionWithManyPartitionsEndsInOneStep(t *testing.T) {
	h := newHarness(t)
	p := h.newProducer("a")
	all := make([]int32, 200_000)
	for i := range all {
		all[i] = int32(i)
	}
	h.add("a", p, false, largeTopic, all...)
	h.deleted[largeTopic] = true
	h.end("a", p, true, 5)
	h.expectState("a", "CompleteCommit")
}

func TestARequestWaitsForTheMarkersOfAllItsTransactions(t *testing.T) {
	h := newHarness(t)
	req := kmsg.NewPtrAddPartitionsToTxnRequest()
	req.Version = 5
	for _, id := range []string{"a", "b"} {
		p := h.newProducer(id)
		h.add(id, p, false, "x", 0)
		p = h.end(id, p, true, 5).Producer
		req.Transactions = append(req.Transactions,
			kmsg.AddPartitionsToTxnRequestTransaction{TransactionalID: id, ProducerID: p.ID, ProducerEpoch: p.Epoch,
				Topics: []kmsg.AddPartitionsToTxnRequestTransactionTopic{{Topic: "x", Partitions: []int32{0}}}})
	}
	h.send(req)
	waiting := h.lastToken
	h.writeMarker(0, 0)
	if h.responses[waiting] != nil {
		t.Fatalf("a response before the second marker: %+v", h.responses[waiting])
	}
	h.writeMarkers()
	h.expectState("a", "Ongoing")
	h.expectState("b", "Ongoing")
}

// The rows are those of a running Apache Kafka 4.4.0.
func TestEndTxnOfClientsWithNewEpochs(t *testing.T) {
	const retry, current = -1, 0 // epoch of the request, relative to the current one
	for _, x := range []struct {
		state  string
		commit bool
		epoch  int16
		err    error
		bumped bool
	}{
		{"Empty", false, retry, kerr.ProducerFenced, false}, {"Empty", false, current, nil, true},
		{"Empty", true, retry, kerr.ProducerFenced, false}, {"Empty", true, current, kerr.InvalidTxnState, false},
		{"CompleteAbort", false, retry, nil, false}, {"CompleteAbort", false, current, nil, true},
		{"CompleteAbort", true, retry, kerr.InvalidTxnState, false},
		{"CompleteAbort", true, current, kerr.InvalidTxnState, false},
		{"CompleteCommit", false, retry, kerr.InvalidTxnState, false}, {"CompleteCommit", false, current, nil, true},
		{"CompleteCommit", true, retry, nil, false}, {"CompleteCommit", true, current, kerr.InvalidTxnState, false},
	} {
		h := newHarness(t)
		p := h.newProducer("a")
		if x.state != "Empty" {
			h.add("a", p, false, "x", 0)
			p = h.end("a", p, x.state == "CompleteCommit", 5).Producer
			h.writeMarkers()
		}
		h.expectState("a", x.state)
		got := h.end("a", coordinator.Producer{ID: p.ID, Epoch: p.Epoch + x.epoch}, x.commit, 5)
		want := result{x.err, none}
		if x.err == nil {
			want.Producer = p
		}
		if x.bumped {
			want.Epoch++
		}
		if got != want {
			t.Errorf("%+v: %+v, and not %+v", x, got, want)
		}
	}
}

func TestEndTxnOfOldClients(t *testing.T) {
	h := newHarness(t)
	p := h.newProducer("a")
	if got := h.end("a", p, false, 4); got.err != kerr.InvalidTxnState {
		t.Errorf("without a transaction: %v", got.err)
	}
	errs := h.addOld("a", p, "x", 0, 9)
	if !slices.Equal(errs, []error{kerr.OperationNotAttempted, kerr.UnknownTopicOrPartition}) {
		t.Errorf("a missing partition: %v", errs)
	}
	h.addOld("a", p, "x", 0)
	got := h.end("a", p, true, 4)
	if got.err != nil || h.messages[0].Body.(*kmsg.WriteTxnMarkersRequest).Markers[0].ProducerEpoch != p.Epoch {
		t.Errorf("%+v", got)
	}
	if got := h.end("a", p, true, 4); got.err != kerr.ConcurrentTransactions {
		t.Errorf("while the marker is being written: %v", got.err)
	}
	h.writeMarkers()
	for commit, want := range map[bool]error{true: nil, false: kerr.InvalidTxnState} {
		if got := h.end("a", p, commit, 4); got.err != want {
			t.Errorf("repeated, commit %v: %v", commit, got.err)
		}
	}
}

// A replaced coordinator must not end a client with an error that its old state suggests.
func TestAnErrorThatEndsTheClientWaitsForARecord(t *testing.T) {
	h := newHarness(t)
	p := h.newProducer("a")
	last := h.log[len(h.log)-1]
	for _, id := range []string{"a", "unknown"} {
		h.log = h.log[:1]
		if got := h.end(id, p, true, 5); got.err == nil || len(h.log) != 2 {
			t.Fatalf("%s: %v, records %v", id, got.err, h.log)
		}
		if r := h.log[1]; (id == "a" && !reflect.DeepEqual(r, last)) || (id == "unknown" && r.Value != nil) {
			t.Errorf("%s: the state has changed: %v", id, r)
		}
	}
}

func TestARestartedProducerAbortsTheTransactionOfItsPredecessor(t *testing.T) {
	h := newHarness(t)
	old := h.newProducer("a")
	h.add("a", old, false, "x", 0)
	if got := h.init("a", none); got.err != kerr.ConcurrentTransactions {
		t.Fatalf("%+v", got)
	}
	h.expectState("a", "PrepareAbort")
	h.writeMarkers()
	p := h.newProducer("a")
	if p.ID != old.ID || p.Epoch != old.Epoch+2 {
		t.Errorf("%+v after %+v", p, old)
	}
	if got := h.end("a", old, true, 5); got.err != kerr.ProducerFenced {
		t.Errorf("the old producer commits: %v", got.err)
	}
}

func TestInitProducerIDCanBeRepeated(t *testing.T) {
	h := newHarness(t)
	p := h.newProducer("a")
	next := h.init("a", p)
	if again := h.init("a", p); next.err != nil || again != next || next.Epoch != p.Epoch+1 {
		t.Errorf("%+v, then %+v", next, again)
	}
	h.newProducer("a")
	if h.init("a", next.Producer).err != kerr.ProducerFenced {
		t.Error("a fenced producer continues")
	}
}

// The last epochs take half a minute to reach with Kafka. Here the log says that they are reached.
func (h *harness) startAtEpoch(id string, epoch int16) coordinator.Producer {
	key, v := kmsg.NewTxnMetadataKey(), kmsg.NewTxnMetadataValue()
	key.TransactionalID = id
	v.Version = 1
	v.ProducerID = 77
	v.ProducerEpoch = epoch
	v.TimeoutMillis = timeout
	v.StartTimestamp = -1
	v.LastUpdateTimestamp = h.now.Wall
	h.log = append(h.log, coordinator.Record{Key: key.AppendTo(nil), Value: v.AppendTo(nil)})
	h.restart()
	return coordinator.Producer{ID: 77, Epoch: epoch}
}

func TestExhaustedEpochsGetANewProducerID(t *testing.T) {
	h := newHarness(t)
	p := h.startAtEpoch("a", 32766)
	h.add("a", p, false, "x", 0)
	h.noIDs = true
	if got := h.end("a", p, true, 5); got.err != kerr.CoordinatorLoadInProgress {
		t.Fatalf("without producer ids: %+v", got)
	}
	h.noIDs = false
	next := h.end("a", p, true, 5)
	if next.err != nil || next.ID == p.ID || next.Epoch != 0 ||
		h.messages[0].Body.(*kmsg.WriteTxnMarkersRequest).Markers[0].ProducerEpoch != 32767 {
		t.Fatalf("%+v, marker %+v", next, h.messages[0].Body)
	}
	h.restart() // before the marker is written
	h.writeMarkers()
	for commit, want := range map[bool]result{true: next, false: {kerr.InvalidTxnState, none}} {
		if got := h.end("a", p, commit, 5); got != want {
			t.Errorf("repeated with commit %v: %+v", commit, got)
		}
	}
	h.add("a", next.Producer, false, "x", 1)
	if got := h.end("a", next.Producer, true, 5); got.err != nil {
		t.Error(got.err)
	}
}

func TestATimeoutFencesTheProducer(t *testing.T) {
	h := newHarness(t)
	p := h.newProducer("a")
	h.add("a", p, false, "x", 0)
	h.advanceClock(timeout*time.Millisecond - time.Second)
	h.expectState("a", "Ongoing")
	h.restart()
	h.advanceClock(time.Second)
	h.expectState("a", "PrepareAbort")
	h.writeMarkers()
	if got := h.end("a", p, true, 5); got.err != kerr.InvalidTxnState {
		t.Errorf("%+v", got)
	}
	if errs := h.addOld("a", p, "x", 1); errs[0] != kerr.ProducerFenced {
		t.Error(errs)
	}
}

func TestATransactionThatBeganInTheFutureHasATimeout(t *testing.T) {
	h := newHarness(t)
	p := h.newProducer("a")
	h.add("a", p, false, "x", 0)
	h.now.Wall -= time.Hour.Milliseconds() // the next coordinator has another clock
	h.restart()
	h.advanceClock(timeout * time.Millisecond)
	h.expectState("a", "PrepareAbort")
}

func TestTheNextTransactionWaitsForTheMarkers(t *testing.T) {
	h := newHarness(t)
	p := h.newProducer("a")
	h.add("a", p, false, "x", 0)
	p = h.end("a", p, true, 5).Producer
	if _, responded := h.add("a", p, false, "x", 1); responded {
		t.Fatal("it does not wait")
	}
	h.writeMarkers()
	resp := h.responses[h.lastToken].(*kmsg.AddPartitionsToTxnResponse)
	if resp.Transactions[0].Topics[0].Partitions[0].ErrorCode != 0 {
		t.Errorf("%+v", resp)
	}
	p = h.end("a", p, true, 5).Producer
	h.add("a", p, false, "x", 1)
	token := h.lastToken
	h.advanceClock(h.config.RetryFor)
	resp = h.responses[token].(*kmsg.AddPartitionsToTxnResponse)
	if resp.Transactions[0].Topics[0].Partitions[0].ErrorCode != kerr.ConcurrentTransactions.Code {
		t.Errorf("%+v", resp)
	}
}

func TestOnlyPartitionsOfTheTransactionAreVerified(t *testing.T) {
	h := newHarness(t)
	p := h.newProducer("a")
	h.addOld("a", p, "x", 0)
	for partition, want := range []error{nil, kerr.TransactionAbortable} {
		if err, _ := h.add("a", p, true, "x", int32(partition)); !errors.Is(err, want) {
			t.Errorf("partition %d: %v", partition, err)
		}
	}
}

func TestMarkersAreRepeatedUntilThePartitionHasThemOrIsDeleted(t *testing.T) {
	h := newHarness(t)
	p := h.newProducer("a")
	h.add("a", p, false, "x", 0, 1)
	h.end("a", p, true, 5)
	h.writeMarker(0, kerr.NotEnoughReplicas.Code)
	h.writeMarker(0, 0)
	h.expectState("a", "PrepareCommit")
	h.advanceClock(time.Second)
	h.writeMarker(0, kerr.NotEnoughReplicas.Code)
	h.deleted["x"] = true
	h.advanceClock(time.Second)
	h.expectState("a", "CompleteCommit")
}

func TestUnusedTransactionalIDsExpire(t *testing.T) {
	h := newHarness(t)
	for range 3 {
		h.newProducer(string(rune('a' + len(h.log))))
	}
	h.advanceClock(6 * 24 * time.Hour)
	h.newProducer("b")
	h.advanceClock(36 * time.Hour)
	h.restart()
	h.expectState("a", "TRANSACTIONAL_ID_NOT_FOUND")
	if h.state("b") != "Empty" {
		t.Errorf("b is %s", h.state("b"))
	}
	h.expectState("c", "TRANSACTIONAL_ID_NOT_FOUND")
}

func TestAClientThatWaitsForMarkersCausesNoRecords(t *testing.T) {
	h := newHarness(t)
	p := h.newProducer("a")
	h.addOld("a", p, "x", 0)
	h.end("a", p, true, 4)
	before := len(h.log)
	if errs := h.addOld("a", p, "x", 0); errs[0] != kerr.ConcurrentTransactions || len(h.log) > before {
		t.Fatalf("%v, %d records", errs, len(h.log)-before)
	}
}
