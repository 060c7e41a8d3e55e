package group

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestANewCoordinatorFinishesTheInitializationAndTheDeletionOfShareState(t *testing.T) {
	h := newShareHarness(t)
	h.createTopic("t", 2)
	_ = h.heartbeat("a", "t")
	h.deliver(0, nil)
	h.expectStarts()
	h.failOver()
	h.converge("a")
	h.expectStarts(-1, -1)
	h.leave("a")
	h.deleteOffsets("t")
	h.failOver()
	h.deliverAll()
	if len(h.states) > 0 {
		t.Fatalf("%v is left", h.states)
	}
}

func TestAShareGroupMissesNoRecordOfANewPartition(t *testing.T) {
	h := newShareHarness(t)
	id := h.createTopic("t", 1)
	h.converge("a", "t")
	h.topics["t"] = testTopic{id, 2}
	h.notifyTopicsChanged()
	h.converge("a")
	h.expectStarts(-1, 0)
}

func TestLateMessagesOfADeletedShareGroupDoNotAffectItsSuccessor(t *testing.T) {
	h := newShareHarness(t)
	h.createTopic("t", 1)
	h.converge("a", "t")
	h.leave("a")
	h.deleteGroup()
	h.deliverAll()
	h.failOver()
	h.alter("t", 0, 7)
	h.converge("a", "t")
	for _, req := range h.sent {
		h.serve(req)
		h.expectStarts(7)
	}
}

func TestAShareGroupReplacesLeftoverStateAndRestoresLostState(t *testing.T) {
	h := newShareHarness(t)
	h.states[topicIDPartition{h.createTopic("t", 1), 0}] = shareState{epoch: 20, start: 5}
	h.converge("a", "t")
	h.expectStarts(-1)
	clear(h.states)
	h.failOver()
	h.deliverAll()
	h.expectStarts(-1)
}

func TestAlteringShareOffsetsOutlastsItsRequestAndKeepsMembersOut(t *testing.T) {
	h := newShareHarness(t)
	h.createTopic("t", 1)
	refused := h.alter("t", 0, 6)
	h.deliver(0, kerr.ClusterAuthorizationFailed)
	h.advance(stateRetryPause)
	h.expectResult(refused, kerr.ClusterAuthorizationFailed)
	token := h.alter("t", 0, 7)
	h.advance(10 * time.Second)
	h.deliver(0, kerr.RequestTimedOut)
	h.expectResult(token, kerr.CoordinatorNotAvailable)
	h.expectResult(h.deleteGroup(), kerr.CoordinatorLoadInProgress)
	if err := h.heartbeat("a", "t"); err != kerr.CoordinatorLoadInProgress {
		t.Fatalf("joined with %v", err)
	}
	h.converge("a", "t")
	h.expectStarts(7)
}

func TestALargeTopicOfAShareGroupIsInitializedInSlices(t *testing.T) {
	h := newShareHarness(t)
	h.createTopic("t", 5000)
	_ = h.heartbeat("a", "t")
	if len(h.messages) != maxStateMessages {
		t.Fatalf("%d messages", len(h.messages))
	}
	h.converge("a")
	h.expectStarts(slices.Repeat([]int64{-1}, 5000)...)
}

func TestAShareGroupThatCannotBeStoredIsNotCreated(t *testing.T) {
	h := newShareHarness(t)
	h.createTopic("t", 1)
	long := strings.Repeat("x", 1<<15)
	type heartbeat = kmsg.ShareGroupHeartbeatRequest
	for _, req := range []kmsg.Request{
		&heartbeat{GroupID: "g", MemberID: "a", SubscribedTopicNames: []string{long}},
		&heartbeat{GroupID: "g", MemberID: "a", SubscribedTopicNames: []string{"t"}, RackID: &long},
		&kmsg.AlterShareGroupOffsetsRequest{GroupID: long, Topics: []kmsg.AlterShareGroupOffsetsRequestTopic{
			{Topic: "t", Partitions: []kmsg.AlterShareGroupOffsetsRequestTopicPartition{{}}},
		}},
	} {
		h.expectResult(h.send(req), kerr.UnknownServerError)
	}
	h.advance(time.Minute)
	if len(h.c.groups)+len(h.log)+len(h.messages) > 0 {
		t.Fatal("a refused request had an effect")
	}
}
