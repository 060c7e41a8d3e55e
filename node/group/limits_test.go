package group

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/coordinator"
)

// longestString is the longest string that a record can have.
var longestString = strings.Repeat("x", coordinator.MaxStringBytes)

// commitOf returns an OffsetCommit without a member, for partitions of the topic "t".
func commitOf(group string, partitions ...int32) *kmsg.OffsetCommitRequest {
	req := kmsg.NewPtrOffsetCommitRequest()
	req.Version, req.Group, req.Topics = 8, group, []kmsg.OffsetCommitRequestTopic{{Topic: "t"}}
	for _, p := range partitions {
		one := kmsg.OffsetCommitRequestTopicPartition{Partition: p, Offset: 7}
		req.Topics[0].Partitions = append(req.Topics[0].Partitions, one)
	}
	return req
}

// staticJoinOf returns the first JoinGroup of a static member.
func staticJoinOf(instance string) *kmsg.JoinGroupRequest {
	req := kmsg.NewPtrJoinGroupRequest()
	req.Version, req.Group, req.InstanceID, req.ProtocolType = 9, testGroup, &instance, "consumer"
	req.SessionTimeoutMillis, req.RebalanceTimeoutMillis = 10_000, 20_000
	req.Protocols = []kmsg.JoinGroupRequestProtocol{joinProtocol("range", subscriptionTo("t")...)}
	return req
}

// syncOf returns the SyncGroup that follows a JoinGroup.
func syncOf(joined *kmsg.JoinGroupResponse) *kmsg.SyncGroupRequest {
	req := kmsg.NewPtrSyncGroupRequest()
	req.Version, req.Group, req.MemberID, req.Generation = 4, testGroup, joined.MemberID, joined.Generation
	return req
}

// joinAndWait sends a JoinGroup that completes a rebalance, and returns the response.
func (h *harness) joinAndWait(req *kmsg.JoinGroupRequest) *kmsg.JoinGroupResponse {
	h.t.Helper()
	token := h.send(req)
	h.advance(0)
	return responseTo[*kmsg.JoinGroupResponse](h, token)
}

func TestCommitWithAStringThatNoRecordHoldsIsRefused(t *testing.T) {
	h := newHarness(t)
	h.config.MaxMetadataBytes = 1 << 20
	h.createTopic("t", 1)
	withMetadata := commitOf("g", 0)
	withMetadata.Topics[0].Partitions[0].Metadata = new(longestString + "x")
	wrapsAround := strings.Repeat("x", 1<<16+1)
	for i, req := range []*kmsg.OffsetCommitRequest{
		commitOf(longestString+"x", 0), commitOf(wrapsAround, 0), withMetadata,
	} {
		code := roundTrip[*kmsg.OffsetCommitResponse](h, req).Topics[0].Partitions[0].ErrorCode
		if code != kerr.UnknownServerError.Code || len(h.log) > 0 {
			t.Errorf("request %d: error code %d, %d batches", i, code, len(h.log))
		}
	}
	h.send(commitOf(longestString, 0))
	h.loadCoordinator()
	if got := h.c.Offsets(longestString, 1); len(got) != 1 {
		t.Error("the offset of the group with the longest id is lost")
	}
}

func TestGenerationWithAStringThatNoRecordHoldsIsRefused(t *testing.T) {
	h := newHarness(t)
	req := staticJoinOf("a")
	req.Protocols[0].Name = longestString + "x"
	resp := roundTrip[*kmsg.SyncGroupResponse](h, syncOf(h.joinAndWait(req)))
	if resp.ErrorCode != kerr.UnknownServerError.Code {
		t.Errorf("error code %d", resp.ErrorCode)
	}
	h.loadCoordinator()
}

func TestMemberWithATooLongIDCannotJoin(t *testing.T) {
	h := newHarness(t)
	h.clientID = longestString
	dynamic := staticJoinOf("")
	dynamic.InstanceID = nil
	for i, req := range []*kmsg.JoinGroupRequest{dynamic, staticJoinOf(longestString[:maxMemberIDPrefix+1])} {
		if resp := h.joinAndWait(req); resp.ErrorCode != kerr.UnknownServerError.Code || resp.MemberID != "" {
			t.Errorf("request %d: error code %d, member id of %d bytes", i, resp.ErrorCode, len(resp.MemberID))
		}
	}
	h.send(syncOf(h.joinAndWait(staticJoinOf(longestString[:maxMemberIDPrefix]))))
	h.loadCoordinator()
	if n := h.c.groups[testGroup].memberCount(); n != 1 {
		t.Errorf("%d members after the load, want the one with the longest id", n)
	}
}

func TestRebalanceTimeoutOfZeroDoesNotRepeatAtOnce(t *testing.T) {
	h := newHarness(t)
	req := staticJoinOf("a")
	req.RebalanceTimeoutMillis = 0
	h.send(syncOf(h.joinAndWait(staticJoinOf("a"))))
	h.send(req) // replaces the member, without a rebalance
	h.step(func(out *Outcome) {
		h.c.beginStep(h.now, out)
		g := h.c.groups[testGroup].(*classicGroup)
		g.prepareRebalance(because("a test"))
		g.completeJoin()
	})
	if at, _ := h.c.Next(); at <= h.now.Mono {
		t.Error("the timer of the rebalance is due again, so Fire would never return")
	}
}

// consumerJoinOf returns the heartbeat with which a member joins a consumer group.
func consumerJoinOf(group, member string) *kmsg.ConsumerGroupHeartbeatRequest {
	req := kmsg.NewPtrConsumerGroupHeartbeatRequest()
	req.Version, req.Group, req.MemberID, req.RebalanceTimeoutMillis = 1, group, member, 10_000
	req.SubscribedTopicNames, req.Topics = []string{"t"}, []kmsg.ConsumerGroupHeartbeatRequestTopic{}
	return req
}

func TestMemberExpiresAlthoughTheDowngradeFitsIntoNoBatch(t *testing.T) {
	h := newHarness(t)
	h.send(consumerJoinOf(longestString, "a"))
	for i := range 12 {
		req := staticJoinOf(fmt.Sprint(i))
		req.Group, req.SessionTimeoutMillis, req.RebalanceTimeoutMillis = longestString, 600_000, 600_000
		h.send(req)
	}
	h.advance(h.timing.SessionTimeout)
	if n := h.c.groups[longestString].memberCount(); n != 12 {
		t.Errorf("%d members, want the 12 classic ones", n)
	}
}

// Found by seed 59045950. INCONSISTENT_GROUP_PROTOCOL would tell the user to change the assignor.
func TestClassicMemberWithATooLargeSubscriptionGetsTheErrorOfATooLargeRecord(t *testing.T) {
	h := newHarness(t)
	h.send(consumerJoinOf(testGroup, "a"))
	req := staticJoinOf("b")
	req.Protocols[0].Metadata = append(req.Protocols[0].Metadata, make([]byte, h.c.config.MaxBatchBytes)...)
	if code := h.joinAndWait(req).ErrorCode; code != kerr.UnknownServerError.Code {
		t.Errorf("the error is %v, want UNKNOWN_SERVER_ERROR", kerr.ErrorForCode(code))
	}
}

// Otherwise the offsets would have no group, and would never expire.
func TestAnEmptyConsumerGroupStaysIfItsClassicSuccessorFitsIntoNoBatch(t *testing.T) {
	h := newHarness(t)
	h.createTopic("t", 1)
	h.send(commitOf(testGroup, 0))
	h.send(consumerJoinOf(testGroup, "a"))
	h.consumerHeartbeat("a", leaveEpoch, nil)
	h.config.MaxBatchBytes = -int(coordinator.NewRoom(0))
	for _, r := range h.c.groups[testGroup].tombstones() {
		h.config.MaxBatchBytes += r.Size()
	}
	if code := h.joinAndWait(staticJoinOf("b")).ErrorCode; code != kerr.UnknownServerError.Code {
		t.Errorf("the error is %v, want UNKNOWN_SERVER_ERROR", kerr.ErrorForCode(code))
	}
	if h.c.groups[testGroup] == nil {
		t.Error("the group was deleted")
	}
}

func TestTooLargeTombstoneDoesNotStopTheExpiry(t *testing.T) {
	h := newHarness(t)
	h.createTopic("t", 1)
	h.send(commitOf(longestString, 0))
	h.send(commitOf("y", 0))
	h.config.MaxBatchBytes, h.config.OffsetsRetention = 1000, time.Minute
	h.advance(h.config.OffsetsRetentionCheckInterval + time.Second)
	if h.c.groups["y"] != nil {
		t.Error("the next group has not expired")
	}
}

func TestLongFiltersAreShortenedAndMatchTheSame(t *testing.T) {
	h := newHarness(t)
	h.send(consumerJoinOf("g", "a"))
	for state, want := range map[string]int{"STABLE": 1, "Empty": 0, "unknown": 0} {
		req := kmsg.NewPtrListGroupsRequest()
		req.Version, req.StatesFilter = 5, slices.Repeat([]string{state, "other"}, 1000)
		ShortenFilters(req)
		if got := len(roundTrip[*kmsg.ListGroupsResponse](h, req).Groups); got != want || len(req.StatesFilter) > 2 {
			t.Errorf("%s: %d groups with a filter of %d states", state, got, len(req.StatesFilter))
		}
	}
}
