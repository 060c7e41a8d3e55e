package group

import (
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func joinProtocol(name string, metadata ...byte) kmsg.JoinGroupRequestProtocol {
	return kmsg.JoinGroupRequestProtocol{Name: name, Metadata: metadata}
}

// subscriptionTo returns the metadata of a consumer that is subscribed to the topics.
func subscriptionTo(topics ...string) []byte {
	v := kmsg.ConsumerMemberMetadata{Version: 0, Topics: topics}
	return v.AppendTo(nil)
}

// joinRequest returns the JoinGroup of a consumer. In version 3 a new member needs no id.
func joinRequest(group, id string, version int16, metadata []byte) *kmsg.JoinGroupRequest {
	req := kmsg.NewPtrJoinGroupRequest()
	req.Version, req.Group, req.MemberID, req.ProtocolType = version, group, id, consumerProtocolType
	req.SessionTimeoutMillis, req.RebalanceTimeoutMillis = 10_000, 20_000
	req.Protocols = []kmsg.JoinGroupRequestProtocol{joinProtocol("range", metadata...)}
	return req
}

func staticJoinRequest(group, instance string, version int16) *kmsg.JoinGroupRequest {
	req := joinRequest(group, "", version, subscriptionTo("t"))
	req.InstanceID = &instance
	return req
}

// sendSync sends a SyncGroup. A leader assigns to each member its own id.
func (h *harness) sendSync(group string, joined *kmsg.JoinGroupResponse) Token {
	req := kmsg.NewPtrSyncGroupRequest()
	req.Version, req.Group, req.Generation, req.MemberID = 3, group, joined.Generation, joined.MemberID
	for _, m := range joined.Members {
		req.GroupAssignment = append(req.GroupAssignment, kmsg.SyncGroupRequestGroupAssignment{
			MemberID: m.MemberID, MemberAssignment: []byte(m.MemberID)})
	}
	return h.send(req)
}

func (h *harness) sendHeartbeat(group string, generation int32, id string) *kerr.Error {
	req := kmsg.NewPtrHeartbeatRequest()
	req.Version, req.Group, req.Generation, req.MemberID = 3, group, generation, id
	return kerr.TypedErrorForCode(roundTrip[*kmsg.HeartbeatResponse](h, req).ErrorCode)
}

// commitOffset commits an offset without being a member, unless change says otherwise.
func (h *harness) commitOffset(
	group, topic string, partition int32, at int64, change ...func(*kmsg.OffsetCommitRequest),
) *kerr.Error {
	req := kmsg.NewPtrOffsetCommitRequest()
	req.Version, req.Group, req.Generation = 9, group, -1
	req.Topics = []kmsg.OffsetCommitRequestTopic{{Topic: topic, Partitions: []kmsg.OffsetCommitRequestTopicPartition{{
		Partition: partition, Offset: at, LeaderEpoch: -1}}}}
	for _, do := range change {
		do(req)
	}
	return kerr.TypedErrorForCode(roundTrip[*kmsg.OffsetCommitResponse](h, req).Topics[0].Partitions[0].ErrorCode)
}

func (h *harness) offsetOf(group, topic string, partition int32) int64 {
	o, ok := h.c.offsets.get(group, topicPartition{topic, partition})
	if !ok {
		return -1
	}
	return o.offset
}

func (h *harness) leaveGroup(group, id string) {
	req := kmsg.NewPtrLeaveGroupRequest()
	req.Version, req.Group, req.MemberID = 2, group, id
	roundTrip[*kmsg.LeaveGroupResponse](h, req)
}

func (h *harness) groupState(group string) string { return h.c.describeGroup(group, 5).State }

// stableGroupOfOne creates a stable classic group with one member.
func (h *harness) stableGroupOfOne(group string, metadata []byte) *kmsg.JoinGroupResponse {
	joined := joinNow(h, joinRequest(group, "", 3, metadata))
	if joined.ErrorCode != 0 {
		h.t.Fatal(kerr.ErrorForCode(joined.ErrorCode))
	}
	responseTo[*kmsg.SyncGroupResponse](h, h.sendSync(group, joined))
	return joined
}

func TestAMemberThatNeverSyncsIsTakenOut(t *testing.T) { memberNeverSyncs(newHarnessWithoutDelay(t)) }

// newHarnessWithoutDelay returns a harness without an initial rebalance delay.
func newHarnessWithoutDelay(t testingT) *harness {
	h := newHarness(t)
	h.config.InitialRebalanceDelay = 0
	return h
}

// joinTwoMembers creates the group g with two members.
func (h *harness) joinTwoMembers() (leader, other *kmsg.JoinGroupResponse) {
	first := h.send(joinRequest("g", "", 3, nil))
	second := h.send(joinRequest("g", "", 3, nil))
	h.advance(0)
	leader, other = responseTo[*kmsg.JoinGroupResponse](h, first), responseTo[*kmsg.JoinGroupResponse](h, second)
	if leader.LeaderID != leader.MemberID {
		return other, leader
	}
	return leader, other
}

// The leader sends heartbeats, but no assignment: the other member waits, but not forever.
func memberNeverSyncs(h *harness) {
	leader, other := h.joinTwoMembers()
	waits := h.sendSync("g", other)
	for range 25 {
		h.advance(time.Second)
		h.sendHeartbeat("g", leader.Generation, leader.MemberID)
	}
	resp, ok := h.responses[waits].(*kmsg.SyncGroupResponse)
	if !ok || resp.ErrorCode != kerr.RebalanceInProgress.Code {
		h.t.Fatalf("the other one is still waiting: %v", resp)
	}
	again := roundTrip[*kmsg.JoinGroupResponse](h, joinRequest("g", other.MemberID, 3, nil))
	if again.LeaderID != other.MemberID || len(again.Members) != 1 ||
		h.sendHeartbeat("g", leader.Generation, leader.MemberID) == nil {
		h.t.Fatalf("the silent leader is still there: %+v", again)
	}
}

func TestAStaticMemberThatComesBackIsKnownToTheNextCoordinator(t *testing.T) {
	staticMemberReturns(newHarness(t))
}

func staticMemberReturns(h *harness) {
	h.config.InitialRebalanceDelay = 0
	before := responseTo[*kmsg.JoinGroupResponse](h, h.sendAndAdvance(0, staticJoinRequest("g", "i", 9)))
	responseTo[*kmsg.SyncGroupResponse](h, h.sendSync("g", before))
	back := roundTrip[*kmsg.JoinGroupResponse](h, staticJoinRequest("g", "i", 9))
	if back.Generation != before.Generation || !back.SkipAssignment || back.MemberID == before.MemberID {
		h.t.Fatalf("it is back as %+v", back)
	}
	if err := h.sendHeartbeat("g", back.Generation, before.MemberID); err != kerr.UnknownMemberID {
		h.t.Fatalf("its life before is answered %v", err)
	}
	h.loadCoordinator()
	if err := h.sendHeartbeat("g", back.Generation, back.MemberID); err != nil {
		h.t.Fatalf("the next coordinator answers %v", err)
	}
}

// sendAndAdvance sends a request and advances the clock.
func (h *harness) sendAndAdvance(d time.Duration, req kmsg.Request) Token {
	token := h.send(req)
	h.advance(d)
	return token
}

func TestOffsetsOutliveTheirCoordinator(t *testing.T) { offsetsSurviveReload(newHarness(t)) }

func offsetsSurviveReload(h *harness) {
	h.createTopic("t", 1)
	h.commitOffset("g", "t", 0, 7)
	h.loadCoordinator()
	h.advance(time.Hour)
	if at := h.offsetOf("g", "t", 0); at != 7 {
		h.t.Fatalf("the offset is at %d", at)
	}
}

func TestOffsetsWithoutMembersExpireAfterTheirCommit(t *testing.T) {
	h := newHarness(t)
	h.createTopic("t", 2)
	h.commitOffset("g", "t", 0, 1)
	h.advance(h.config.OffsetsRetention / 2)
	h.commitOffset("g", "t", 1, 2)
	h.advance(h.config.OffsetsRetention/2 + time.Hour)
	if h.offsetOf("g", "t", 0) != -1 || h.offsetOf("g", "t", 1) != 2 {
		t.Errorf("offsets are %v", h.c.offsets.byGroup)
	}
	h.advance(h.config.OffsetsRetention / 2)
	if len(h.c.groups) != 0 || len(h.c.offsets.byGroup) != 0 || len(h.c.offsets.countByTopic) != 0 {
		t.Errorf("there are still %v", h.c.groups)
	}
	if err := h.checkReplay(); err != nil {
		t.Error(err)
	}
}

func TestOffsetsOfAGroupExpireAfterItsLastMemberLeft(t *testing.T) {
	h := newHarnessWithoutDelay(t)
	h.createTopic("t", 1)
	h.createTopic("u", 1)
	joined := roundTrip[*kmsg.JoinGroupResponse](h, joinRequest("g", "", 4, subscriptionTo("t")))
	token := h.sendAndAdvance(0, joinRequest("g", joined.MemberID, 4, subscriptionTo("t")))
	joined = responseTo[*kmsg.JoinGroupResponse](h, token)
	h.sendSync("g", joined)
	mine := func(req *kmsg.OffsetCommitRequest) { req.MemberID, req.Generation = joined.MemberID, joined.Generation }
	for _, topic := range []string{"t", "u"} {
		if err := h.commitOffset("g", topic, 0, 3, mine); err != nil {
			t.Fatal(err)
		}
	}
	for range int(h.config.OffsetsRetention/(8*time.Second)) + 1000 {
		h.advance(8 * time.Second)
		h.sendHeartbeat("g", joined.Generation, joined.MemberID)
	}
	if h.offsetOf("g", "t", 0) != 3 || h.offsetOf("g", "u", 0) != -1 {
		t.Errorf("with a member that reads t, offsets are %v", h.c.offsets.byGroup)
	}
	h.leaveGroup("g", joined.MemberID)
	h.advance(h.config.OffsetsRetention - time.Hour)
	if h.offsetOf("g", "t", 0) != 3 {
		t.Error("the offset went before its time")
	}
	h.advance(2 * time.Hour)
	if h.offsetOf("g", "t", 0) != -1 || h.groupState("g") != "Dead" {
		t.Errorf("after the retention, the group is %s, offsets are %v", h.groupState("g"), h.c.offsets.byGroup)
	}
}

func TestACommitMaySayHowLongItIsKept(t *testing.T) {
	h := newHarness(t)
	h.createTopic("t", 1)
	h.commitOffset("g", "t", 0, 1, func(req *kmsg.OffsetCommitRequest) {
		req.Version = 4
		req.RetentionTimeMillis = 3_600_000
	})
	h.loadCoordinator()
	h.advance(50 * time.Minute)
	if h.offsetOf("g", "t", 0) != 1 {
		t.Error("it went before its time")
	}
	h.advance(20 * time.Minute)
	if h.offsetOf("g", "t", 0) != -1 {
		t.Error("it is still there")
	}
}

func TestOffsetsGoWithTheirTopic(t *testing.T) {
	h := newHarness(t)
	h.createTopic("t", 1)
	h.createTopic("u", 1)
	h.commitOffset("g", "t", 0, 1)
	h.commitOffset("g", "u", 0, 2)
	h.createTopic("t", 1) // replaces the topic by another with the same name
	if h.offsetOf("g", "t", 0) != -1 || h.offsetOf("g", "u", 0) != 2 {
		t.Errorf("offsets are %v", h.c.offsets.byGroup)
	}
	delete(h.topics, "u") // while there is no coordinator
	h.loadCoordinator()
	h.advance(time.Second)
	if h.offsetOf("g", "u", 0) != -1 {
		t.Error("the next coordinator keeps them")
	}
}

func TestTombstonesAreWrittenInSeveralBatches(t *testing.T) {
	h := newHarness(t)
	h.config.MaxBatchBytes = 300
	h.createTopic("t", 50)
	for p := range int32(50) {
		h.commitOffset("g", "t", p, 1)
	}
	if resp := h.deleteGroup("g"); resp != kerr.UnknownServerError {
		t.Errorf("one batch for all: %v", resp)
	}
	h.advance(h.config.OffsetsRetention + time.Hour)
	if len(h.c.groups) != 0 {
		t.Errorf("there are still %v", h.c.offsets.byGroup)
	}
	for p := range int32(50) {
		h.commitOffset("g", "t", p, 1)
	}
	delete(h.topics, "t")
	h.notifyTopicsChanged()
	h.advance(time.Second)
	if len(h.c.offsets.byGroup) != 0 {
		t.Errorf("there are still %v", h.c.offsets.byGroup)
	}
}

func (h *harness) deleteGroup(group string) *kerr.Error {
	req := kmsg.NewPtrDeleteGroupsRequest()
	req.Version, req.Groups = 2, []string{group}
	return kerr.TypedErrorForCode(roundTrip[*kmsg.DeleteGroupsResponse](h, req).Groups[0].ErrorCode)
}

func TestALoadedGroupThatIsTooLargeLosesTheLastThatCome(t *testing.T) {
	h := newHarnessWithoutDelay(t)
	var tokens []Token
	for range 3 {
		tokens = append(tokens, h.send(joinRequest("g", "", 3, nil)))
	}
	h.advance(0)
	var ids []string
	for _, token := range tokens {
		joined := responseTo[*kmsg.JoinGroupResponse](h, token)
		ids = append(ids, joined.MemberID)
		h.sendSync("g", joined)
	}
	h.config.ClassicMaxSize = 2
	h.loadCoordinator()
	if state := h.groupState("g"); state != "PreparingRebalance" {
		t.Fatalf("it is %s", state)
	}
	first, second := h.send(joinRequest("g", ids[1], 3, nil)), h.send(joinRequest("g", ids[2], 3, nil))
	third := roundTrip[*kmsg.JoinGroupResponse](h, joinRequest("g", ids[0], 3, nil))
	if third.ErrorCode != kerr.GroupMaxSizeReached.Code {
		t.Errorf("the third is answered %v", kerr.ErrorForCode(third.ErrorCode))
	}
	h.advance(21 * time.Second)
	if responseTo[*kmsg.JoinGroupResponse](h, first).ErrorCode != 0 ||
		responseTo[*kmsg.JoinGroupResponse](h, second).ErrorCode != 0 {
		t.Error("the others are not in")
	}
}

func TestRepeatedJoinsBothGetAResponse(t *testing.T) {
	h := newHarness(t)
	h.config.InitialRebalanceDelay = time.Second
	id := roundTrip[*kmsg.JoinGroupResponse](h, joinRequest("g", "", 5, nil)).MemberID
	first, again := h.send(joinRequest("g", id, 5, nil)), h.send(joinRequest("g", id, 5, nil))
	if code := responseTo[*kmsg.JoinGroupResponse](h, first).ErrorCode; code != kerr.RebalanceInProgress.Code {
		t.Error(kerr.ErrorForCode(code))
	}
	h.advance(2 * time.Second)
	if code := responseTo[*kmsg.JoinGroupResponse](h, again).ErrorCode; code != 0 {
		t.Error(kerr.ErrorForCode(code))
	}
}

// Kafka 4 renews the session of members that wait for the assignment, but not of those that ask for it
// later (GroupMetadataManager.classicGroupSyncToClassicGroup).
func TestASyncThatComesLateDoesNotRenewTheSession(t *testing.T) {
	h := newHarnessWithoutDelay(t)
	leader, other := h.joinTwoMembers()
	h.sendSync("g", leader)
	h.advance(8 * time.Second)
	if resp := responseTo[*kmsg.SyncGroupResponse](h, h.sendSync("g", other)); resp.ErrorCode != 0 {
		t.Fatalf("the late sync is answered %v", kerr.ErrorForCode(resp.ErrorCode))
	}
	h.advance(4 * time.Second)
	if err := h.sendHeartbeat("g", other.Generation, other.MemberID); err != kerr.UnknownMemberID {
		t.Fatalf("12 seconds after its join it is answered %v", err)
	}
}

func TestAHeartbeatOfBeforeDoesNotUndoAJoin(t *testing.T) {
	heartbeatOfOldGeneration(newHarnessWithoutDelay(t))
}

func heartbeatOfOldGeneration(h *harness) {
	one := joinNow(h, joinRequest("g", "", 3, nil))
	if err := h.sendHeartbeat("g", one.Generation-1, one.MemberID); err != kerr.IllegalGeneration {
		h.t.Fatalf("it is answered %v", err)
	}
	if resp := responseTo[*kmsg.SyncGroupResponse](h, h.sendSync("g", one)); resp.ErrorCode != 0 {
		h.t.Fatalf("the sync is answered %v", kerr.ErrorForCode(resp.ErrorCode))
	}
}

func TestACommitOfAGenerationThatIsOverIsRefused(t *testing.T) {
	commitOfOldGeneration(newHarnessWithoutDelay(t))
}

func commitOfOldGeneration(h *harness) {
	h.createTopic("t", 1)
	one := joinNow(h, joinRequest("g", "", 3, nil))
	h.sendSync("g", one)
	again := roundTrip[*kmsg.JoinGroupResponse](h, joinRequest("g", one.MemberID, 3, nil))
	h.sendSync("g", again)
	for _, c := range []struct {
		generation int32
		err        *kerr.Error
	}{{again.Generation, nil}, {one.Generation, kerr.IllegalGeneration}} {
		err := h.commitOffset("g", "t", 0, int64(c.generation), func(req *kmsg.OffsetCommitRequest) {
			req.MemberID, req.Generation = one.MemberID, c.generation
		})
		if err != c.err {
			h.t.Fatalf("generation %d commits: %v", c.generation, err)
		}
	}
}

// joinNow joins a group that has no initial rebalance delay.
func joinNow(h *harness, req *kmsg.JoinGroupRequest) *kmsg.JoinGroupResponse {
	return responseTo[*kmsg.JoinGroupResponse](h, h.sendAndAdvance(0, req))
}

func TestARebalanceCannotOutgrowTheLog(t *testing.T) {
	h := newHarnessWithoutDelay(t)
	h.config.MaxBatchBytes = 400
	one := joinNow(h, joinRequest("g", "", 3, nil))
	one.Members[0].MemberID = one.MemberID
	req := kmsg.NewPtrSyncGroupRequest()
	req.Version, req.Group, req.Generation, req.MemberID = 3, "g", 1, one.MemberID
	req.GroupAssignment = []kmsg.SyncGroupRequestGroupAssignment{
		{MemberID: one.MemberID, MemberAssignment: []byte(strings.Repeat("x", 500))},
	}
	resp := roundTrip[*kmsg.SyncGroupResponse](h, req)
	if resp.ErrorCode != kerr.UnknownServerError.Code || h.groupState("g") != "PreparingRebalance" {
		t.Errorf("it is answered %v, the group is %s", kerr.ErrorForCode(resp.ErrorCode), h.groupState("g"))
	}
	if again := roundTrip[*kmsg.JoinGroupResponse](h, joinRequest("g", one.MemberID, 3, nil)); again.Generation != 2 {
		t.Errorf("it goes on with %+v", again)
	}
}

func TestTheVotesOfMembersChooseTheProtocol(t *testing.T) {
	h := newHarnessWithoutDelay(t)
	var tokens []Token
	for _, protocols := range []string{"abc", "cab", "cb"} {
		req := joinRequest("g", "", 3, nil)
		req.Protocols = nil
		for _, name := range protocols {
			req.Protocols = append(req.Protocols, joinProtocol(string(name)))
		}
		tokens = append(tokens, h.send(req))
	}
	h.advance(0)
	for _, token := range tokens {
		if p := responseTo[*kmsg.JoinGroupResponse](h, token).Protocol; *p != "c" {
			t.Errorf("it is %s", *p)
		}
	}
	req := joinRequest("g", "", 3, nil)
	req.Protocols = []kmsg.JoinGroupRequestProtocol{joinProtocol("a")}
	if code := roundTrip[*kmsg.JoinGroupResponse](h, req).ErrorCode; code != kerr.InconsistentGroupProtocol.Code {
		t.Error(kerr.ErrorForCode(code))
	}
}

func TestTimersEndWithTheirGroup(t *testing.T) {
	h := newHarnessWithoutDelay(t)
	one := h.stableGroupOfOne("g", nil)
	h.leaveGroup("g", one.MemberID)
	h.send(joinRequest("g", "", 5, nil))
	if err := h.deleteGroup("g"); err != nil {
		t.Fatal(err)
	}
	at, _ := h.c.Next()
	if at < h.now.Mono+time.Minute {
		t.Errorf("something is due at %v", at)
	}
}
