package group

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// The errors are those of OffsetMetadataManager.commitTransactionalOffset in Kafka 4.4.0.

// txnCommitCase is a TxnOffsetCommit by a member, and its error.
type txnCommitCase struct {
	name       string
	version    int16
	member     string
	generation int32
	want       *kerr.Error
}

func (h *harness) checkTxnCommits(t *testing.T, group string, cases []txnCommitCase) {
	for _, c := range cases {
		req := txnCommitRequest(group, 7, 0, 5)
		req.Version, req.MemberID, req.Generation = c.version, c.member, c.generation
		if c.version >= 6 {
			req.Topics[0].TopicID, _ = h.topics.ID("t")
		}
		if err := h.sendTxnCommit(req); err != c.want {
			t.Errorf("%s, v%d: %v instead of %v", c.name, c.version, err, c.want)
		}
	}
}

func TestTransactionsOfClassicMembersAreFenced(t *testing.T) {
	h := newHarnessWithoutDelay(t)
	h.createTopic("t", 1)
	leader, _ := h.joinTwoMembers()
	id, generation := leader.MemberID, leader.Generation
	h.checkTxnCommits(t, "g", []txnCommitCase{
		{"during the rebalance", 5, id, generation, nil},
		{"before KIP-447", 2, "", -1, nil},
		{"no member", 5, "", -1, nil},
		{"generation before", 5, id, generation - 1, kerr.IllegalGeneration},
		{"unknown member", 5, "x", generation, kerr.UnknownMemberID},
		{"member without generation", 5, id, -1, kerr.IllegalGeneration},
		{"by topic id", 6, id, generation, nil},
	})
	h.checkTxnCommits(t, "none", []txnCommitCase{
		{"unknown group", 5, "x", 1, kerr.IllegalGeneration},
		{"unknown group", 6, "x", 1, kerr.GroupIDNotFound},
		{"new group", 5, "", -1, nil},
	})
	h.checkTxnCommits(t, "", []txnCommitCase{{"no group", 5, "", -1, kerr.InvalidGroupID}})
}

func TestAnInstanceThatWasReplacedIsFencedInItsTransaction(t *testing.T) {
	h := newHarnessWithoutDelay(t)
	h.createTopic("t", 1)
	before := joinNow(h, staticJoinRequest("g", "i", 9))
	responseTo[*kmsg.SyncGroupResponse](h, h.sendSync("g", before))
	roundTrip[*kmsg.JoinGroupResponse](h, staticJoinRequest("g", "i", 9))
	req, instance := txnCommitRequest("g", 7, 0, 5), "i"
	req.MemberID, req.Generation, req.InstanceID = before.MemberID, before.Generation, &instance
	if err := h.sendTxnCommit(req); err != kerr.FencedInstanceID {
		t.Fatal(err)
	}
}

func TestTransactionsOfConsumersAreFenced(t *testing.T) {
	h := newHarness(t)
	h.createTopic("t", 1)
	h.consumerHeartbeat("a", joinEpoch, nil)
	h.checkTxnCommits(t, testGroup, []txnCommitCase{
		{"its epoch", 5, "a", 2, nil},
		{"its epoch", 6, "a", 2, nil},
		{"no member", 5, "", -1, nil},
		{"epoch before", 5, "a", 1, kerr.IllegalGeneration},
		{"epoch before", 6, "a", 1, kerr.StaleMemberEpoch},
		{"later epoch", 5, "a", 3, kerr.IllegalGeneration},
		{"later epoch", 6, "a", 3, kerr.StaleMemberEpoch},
		{"unknown member", 6, "b", 2, kerr.UnknownMemberID},
	})
}

func TestOneStalePartitionFailsTheWholeTxnOffsetCommit(t *testing.T) {
	h := newHarness(t)
	h.timing.AssignmentInterval = 0
	id := h.createTopic("t", 2)
	h.consumerHeartbeat("a", joinEpoch, nil)
	h.consumerHeartbeat("b", joinEpoch, nil)
	h.consumerHeartbeat("a", 2, reportOwned(id, 0, 1))
	h.consumerHeartbeat("a", 2, reportOwned(id, 0))
	req := txnCommitRequest(testGroup, 7, 0, 5)
	req.Version, req.MemberID, req.Generation = 6, "a", 2
	req.Topics[0].TopicID = id
	req.Topics[0].Partitions = append(req.Topics[0].Partitions, kmsg.TxnOffsetCommitRequestTopicPartition{Partition: 1,
		Offset: 6}, kmsg.TxnOffsetCommitRequestTopicPartition{Partition: 9})
	rows := roundTrip[*kmsg.TxnOffsetCommitResponse](h, req).Topics[0].Partitions
	stale := kerr.StaleMemberEpoch.Code
	if rows[0].ErrorCode != kerr.UnknownTopicOrPartition.Code || rows[1].ErrorCode != stale ||
		rows[2].ErrorCode != stale {
		t.Fatal(rows)
	}
	if h.c.offsets.hasPending(testGroup) {
		t.Fatal("an offset is pending")
	}
}

func TestEachPartitionOfATxnOffsetCommitHasItsError(t *testing.T) {
	h := newHarness(t)
	h.createTopic("t", 2)
	req, long := txnCommitRequest("g", 7, 0, 5), strings.Repeat("x", 5000)
	req.Topics[0].Partitions = append(req.Topics[0].Partitions,
		kmsg.TxnOffsetCommitRequestTopicPartition{Partition: 1, Metadata: &long})
	if rows := roundTrip[*kmsg.TxnOffsetCommitResponse](h, req).Topics[0].Partitions; rows[0].ErrorCode != 0 ||
		rows[1].ErrorCode != kerr.OffsetMetadataTooLarge.Code {
		t.Fatal(rows)
	}
	req.Version, req.Topics[0].TopicID = 6, [16]byte{9}
	if rows := roundTrip[*kmsg.TxnOffsetCommitResponse](h, req).Topics[0].Partitions; rows[0].ErrorCode !=
		kerr.UnknownTopicID.Code {
		t.Fatal(rows)
	}
}
