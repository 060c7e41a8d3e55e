package group

import (
	"reflect"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/record"
)

// txnCommitRequest returns a TxnOffsetCommit of a client that does not say that it is a member.
func txnCommitRequest(group string, producer int64, partition int32, offset int64) *kmsg.TxnOffsetCommitRequest {
	req := kmsg.NewPtrTxnOffsetCommitRequest()
	req.Version, req.Group, req.ProducerID = 5, group, producer
	req.Topics = []kmsg.TxnOffsetCommitRequestTopic{
		{Topic: "t", Partitions: []kmsg.TxnOffsetCommitRequestTopicPartition{{
			Partition: partition, Offset: offset, LeaderEpoch: -1}}},
	}
	return req
}

// sendTxnCommit sends a TxnOffsetCommit for one partition, and returns its error.
func (h *harness) sendTxnCommit(req *kmsg.TxnOffsetCommitRequest) *kerr.Error {
	h.t.Helper()
	return kerr.TypedErrorForCode(roundTrip[*kmsg.TxnOffsetCommitResponse](h, req).Topics[0].Partitions[0].ErrorCode)
}

// commitInTxn commits an offset in a producer's transaction.
func (h *harness) commitInTxn(group string, producer int64, partition int32, offset int64) {
	h.t.Helper()
	if err := h.sendTxnCommit(txnCommitRequest(group, producer, partition, offset)); err != nil {
		h.t.Fatal(err)
	}
}

// endTxn ends the transaction of a producer, as the transaction coordinator does.
func (h *harness) endTxn(producer int64, commit bool) {
	h.t.Helper()
	req := kmsg.NewPtrWriteTxnMarkersRequest()
	req.Version = 1
	req.Markers = []kmsg.WriteTxnMarkersRequestMarker{
		{ProducerID: producer, ProducerEpoch: 1, Committed: commit, CoordinatorEpoch: 3,
			Topics: []kmsg.WriteTxnMarkersRequestMarkerTopic{{Topic: "__consumer_offsets", Partitions: []int32{4}}}},
	}
	want := []kmsg.WriteTxnMarkersResponseMarker{
		{ProducerID: producer, Topics: []kmsg.WriteTxnMarkersResponseMarkerTopic{{
			Topic:      "__consumer_offsets",
			Partitions: []kmsg.WriteTxnMarkersResponseMarkerTopicPartition{{Partition: 4}}}}},
	}
	if got := roundTrip[*kmsg.WriteTxnMarkersResponse](h, req).Markers; !reflect.DeepEqual(got, want) {
		h.t.Fatalf("%+v", got)
	}
}

// fetchOffset returns the offset of a partition, or the error.
func (h *harness) fetchOffset(group string, partition int32, stable bool) (int64, *kerr.Error) {
	h.t.Helper()
	req := kmsg.NewPtrOffsetFetchRequest()
	req.Version, req.Group, req.RequireStable = 7, group, stable
	req.Topics = []kmsg.OffsetFetchRequestTopic{{Topic: "t", Partitions: []int32{partition}}}
	got := roundTrip[*kmsg.OffsetFetchResponse](h, req).Topics[0].Partitions[0]
	return got.Offset, kerr.TypedErrorForCode(got.ErrorCode)
}

// requireOffset fails unless the offset of partition 0 of group g is stable and has a value.
func (h *harness) requireOffset(want int64) {
	h.t.Helper()
	if got, err := h.fetchOffset("g", 0, true); got != want || err != nil {
		h.t.Fatalf("the offset is %d, %v instead of %d", got, err, want)
	}
}

// requireUnstable fails unless an open transaction has an offset for partition 0 of group g, while the
// committed one has a value.
func (h *harness) requireUnstable(committed int64) {
	h.t.Helper()
	if got, err := h.fetchOffset("g", 0, true); got != -1 || err != kerr.UnstableOffsetCommit {
		h.t.Fatalf("a request for stable offsets gets %d, %v", got, err)
	}
	if got, err := h.fetchOffset("g", 0, false); got != committed || err != nil {
		h.t.Fatalf("the offset is %d, %v instead of %d", got, err, committed)
	}
}

// commitWithTransaction commits an offset in a transaction, with a new coordinator after each step.
func commitWithTransaction(h *harness) {
	h.createTopic("t", 1)
	h.commitOffset("g", "t", 0, 1)
	h.commitInTxn("g", 7, 0, 5)
	h.requireUnstable(1)
	h.loadCoordinator()
	h.requireUnstable(1)
	h.endTxn(7, true)
	h.requireOffset(5)
	h.loadCoordinator()
	h.requireOffset(5)
}

func TestOffsetsOfATransactionAreVisibleAfterItsCommit(t *testing.T) {
	commitWithTransaction(newHarness(t))
}

// abortBeforeNextTransaction aborts a transaction, and begins the next one at once.
func abortBeforeNextTransaction(h *harness) {
	h.createTopic("t", 1)
	h.commitInTxn("g", 7, 0, 5)
	h.endTxn(7, false)
	h.commitInTxn("g", 7, 0, 6)
	h.advance(time.Second)
	h.requireUnstable(-1)
	h.endTxn(7, true)
	h.advance(time.Second)
	h.requireOffset(6)
}

func TestAnAbortDoesNotDropOffsetsOfTheNextTransaction(t *testing.T) {
	abortBeforeNextTransaction(newHarness(t))
}

func TestTheLastCommitRemainsWhenATransactionEnds(t *testing.T) {
	h := newHarness(t)
	h.createTopic("t", 1)
	h.commitInTxn("g", 7, 0, 5)
	h.commitInTxn("g", 8, 0, 6)
	h.endTxn(8, true)
	h.requireUnstable(6)
	h.endTxn(7, true) // its offset was committed before
	h.requireOffset(6)
	h.commitInTxn("g", 7, 0, 7)
	h.commitInTxn("g", 7, 0, 8)
	h.commitOffset("g", "t", 0, 9)
	h.endTxn(7, true)
	h.requireOffset(9)
	if err := h.checkReplay(); err != nil {
		t.Fatal(err)
	}
}

// longTransaction lets a transaction stay open for longer than offsets are kept.
func longTransaction(h *harness) {
	h.createTopic("t", 2)
	h.commitOffset("g", "t", 0, 1)
	h.commitInTxn("g", 7, 0, 5)
	h.commitInTxn("other", 7, 1, 6)
	h.advance(h.config.OffsetsRetention + time.Hour)
	h.requireUnstable(1)
	if state := h.groupState("other"); state != "Empty" {
		h.t.Fatalf("a group with only pending offsets is %s", state)
	}
	h.endTxn(7, false)
	h.advance(time.Hour)
	if len(h.c.groups) > 0 || len(h.c.offsets.countByTopic) > 0 {
		h.t.Fatalf("after the transaction there are still %v, %v", h.c.groups, h.c.offsets)
	}
}

func TestGroupsWithPendingOffsetsDoNotExpire(t *testing.T) { longTransaction(newHarness(t)) }

func TestPendingOffsetsAreDeletedLikeOthers(t *testing.T) {
	for name, remove := range map[string]func(h *harness){
		"OffsetDelete": func(h *harness) {
			req := kmsg.NewPtrOffsetDeleteRequest()
			req.Group = "g"
			req.Topics = []kmsg.OffsetDeleteRequestTopic{
				{Topic: "t", Partitions: []kmsg.OffsetDeleteRequestTopicPartition{{Partition: 0}}},
			}
			roundTrip[*kmsg.OffsetDeleteResponse](h, req)
		},
		"DeleteGroups": func(h *harness) {
			if err := h.deleteGroup("g"); err != nil {
				h.t.Fatal(err)
			}
		},
		"deleted topic": func(h *harness) { h.createTopic("t", 1) },
	} {
		t.Run(name, func(t *testing.T) {
			h := newHarness(t)
			h.createTopic("t", 1)
			h.commitInTxn("g", 7, 0, 5)
			h.commitInTxn("g", 8, 0, 6)
			remove(h)
			h.requireOffset(-1)
			h.endTxn(7, true)
			h.requireOffset(-1)
			if err := h.checkReplay(); err != nil || len(h.c.offsets.countByTopic) > 0 {
				t.Fatal(err, h.c.offsets)
			}
		})
	}
}

// The epoch of a marker is higher than that of the transaction, if the client uses
// transaction.version 2.
func TestTransactionsInALogOfKafkaAreReplayed(t *testing.T) {
	h := newHarness(t)
	topic := h.createTopic("t", 1)
	offset := committedOffset{
		offset: 5, leaderEpoch: noLeaderEpoch, expiresAt: noExpiry, topicID: topic, committedAt: h.now.Wall,
	}
	h.log = append(h.log,
		Batch{Records: []Record{offset.record("g", topicPartition{"t", 0})}, Producer: &Producer{ID: 7, Epoch: 2}})
	h.loadCoordinator()
	h.requireUnstable(-1)
	h.log = append(h.log, Batch{Marker: &Marker{Producer: Producer{ID: 7, Epoch: 3}, Type: record.Commit}})
	h.loadCoordinator()
	h.requireOffset(5)
}

func TestAProducerWithoutIDHasNoTransaction(t *testing.T) {
	h := newHarness(t)
	h.createTopic("t", 1)
	if err := h.sendTxnCommit(txnCommitRequest("g", -1, 0, 5)); err != kerr.InvalidProducerIDMapping || len(h.log) > 0 {
		t.Fatal(err, h.log)
	}
}
