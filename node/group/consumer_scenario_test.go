package group

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/group/assign"
)

// consumerHeartbeat sends a heartbeat; with epoch 0 the member joins.
func (h *harness) consumerHeartbeat(
	member string, epoch int32, modify func(req *kmsg.ConsumerGroupHeartbeatRequest),
) *kmsg.ConsumerGroupHeartbeatResponse {
	h.t.Helper()
	req := kmsg.NewPtrConsumerGroupHeartbeatRequest()
	req.Version, req.Group, req.MemberID, req.MemberEpoch = 1, testGroup, member, epoch
	if epoch == joinEpoch {
		req.RebalanceTimeoutMillis = 10_000
		req.SubscribedTopicNames = []string{"t"}
		req.Topics = []kmsg.ConsumerGroupHeartbeatRequestTopic{}
	}
	if modify != nil {
		modify(req)
	}
	return roundTrip[*kmsg.ConsumerGroupHeartbeatResponse](h, req)
}

func reportOwned(topic [16]byte, partitions ...int32) func(req *kmsg.ConsumerGroupHeartbeatRequest) {
	return func(req *kmsg.ConsumerGroupHeartbeatRequest) {
		req.Topics = []kmsg.ConsumerGroupHeartbeatRequestTopic{{TopicID: topic, Partitions: partitions}}
	}
}

// commitBothPartitions commits offsets of partitions 0 and 1 and returns their error codes.
func (h *harness) commitBothPartitions(member string, epoch int32, version int16) [2]int16 {
	h.t.Helper()
	req := kmsg.NewPtrOffsetCommitRequest()
	req.Version, req.Group, req.MemberID, req.Generation = version, testGroup, member, epoch
	req.Topics = []kmsg.OffsetCommitRequestTopic{{Topic: "t",
		Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Partition: 0, Offset: 1}, {Partition: 1, Offset: 1}}}}
	rows := roundTrip[*kmsg.OffsetCommitResponse](h, req).Topics[0].Partitions
	return [2]int16{rows[0].ErrorCode, rows[1].ErrorCode}
}

// commitByEarlierOwner moves partition 1 from a to b and back, and commits in old epochs; a
// has partition 0 all the time.
func commitByEarlierOwner(h *harness) {
	h.t.Helper()
	h.timing.AssignmentInterval = 0
	id := h.createTopic("t", 2)
	h.consumerHeartbeat("a", 0, nil)
	h.consumerHeartbeat("b", 0, nil)
	h.consumerHeartbeat("a", 2, reportOwned(id, 0, 1))
	h.consumerHeartbeat("a", 2, reportOwned(id, 0))
	h.consumerHeartbeat("b", 3, nil)
	stale := kerr.StaleMemberEpoch.Code
	if got := h.commitBothPartitions("a", 2, 9); got != [2]int16{0, stale} {
		h.t.Fatalf("in its epoch before: %v", got)
	}
	if got := h.commitBothPartitions("b", 3, 9); got != [2]int16{} {
		h.t.Fatalf("in its epoch: %v", got)
	}
	h.consumerHeartbeat("b", leaveEpoch, nil)
	if got := h.consumerHeartbeat("a", 3, nil); got.MemberEpoch != 4 || len(got.Assignment.Topics[0].Partitions) != 2 {
		h.t.Fatalf("a gets %+v", got)
	}
	if got := h.commitBothPartitions("a", 3, 9); got != [2]int16{0, stale} {
		h.t.Fatalf("in an epoch in which the partition was another's: %v", got)
	}
	if got := h.commitBothPartitions("b", 3, 9); got != [2]int16{kerr.UnknownMemberID.Code, kerr.UnknownMemberID.Code} {
		h.t.Fatalf("after it left: %v", got)
	}
}

func TestACommitOfAnEpochInWhichThePartitionWasAnothersIsRefused(t *testing.T) {
	commitByEarlierOwner(newHarness(t))
}

// keepRevokedPartition lets a member keep a partition that it has to revoke, while it sends
// heartbeats and the coordinator changes. The rebalance timeout of 10 s must remove it.
func keepRevokedPartition(h *harness) {
	h.t.Helper()
	h.timing.AssignmentInterval = 0
	id := h.createTopic("t", 2)
	h.consumerHeartbeat("a", 0, nil)
	h.consumerHeartbeat("b", 0, nil)
	if got := h.consumerHeartbeat("a", 2, reportOwned(id, 0, 1)); got.Assignment == nil ||
		len(got.Assignment.Topics[0].Partitions) != 1 {
		h.t.Fatalf("the member need not revoke: %+v", got)
	}
	h.advance(5 * time.Second)
	h.loadCoordinator()
	for range 9 {
		h.advance(time.Second)
		if got := h.consumerHeartbeat("a", 2, reportOwned(id, 0, 1)); got.ErrorCode != 0 {
			h.t.Fatalf("the member was removed too early: %+v", got)
		}
	}
	h.advance(2 * time.Second)
	if got := h.consumerHeartbeat("a", 2, reportOwned(id, 0, 1)); got.ErrorCode != kerr.UnknownMemberID.Code {
		h.t.Fatalf("the member keeps the partition: %+v", got)
	}
}

func TestMembersThatKeepRevokedPartitionsAreRemoved(t *testing.T) {
	keepRevokedPartition(newHarness(t))
}

// rejoinBetweenAssignments lets a member leave and join again before the next assignment,
// with a commit in flight.
func rejoinBetweenAssignments(h *harness) {
	h.t.Helper()
	h.timing.AssignmentInterval = 10 * time.Second
	h.createTopic("t", 2)
	h.consumerHeartbeat("a", 0, nil)
	h.consumerHeartbeat("b", 0, nil)
	h.consumerHeartbeat("a", leaveEpoch, nil)
	back := h.consumerHeartbeat("a", 0, nil)
	if len(back.Assignment.Topics) > 0 {
		h.t.Fatalf("there was an assignment: %+v", back)
	}
	stale := kerr.StaleMemberEpoch.Code
	if got := h.commitBothPartitions("a", 2, 9); got != [2]int16{stale, stale} {
		h.t.Fatalf("it gets epoch %d, and the heartbeat of epoch 2 gets %v", back.MemberEpoch, got)
	}
	if got := h.commitBothPartitions("a", back.MemberEpoch, 9); got != [2]int16{} {
		h.t.Fatalf("in its epoch: %v", got)
	}
	if got := h.consumerHeartbeat("b", 2, nil); got.ErrorCode != 0 || got.MemberEpoch != back.MemberEpoch {
		h.t.Fatalf("b gets %+v", got)
	}
	h.advance(10 * time.Second)
	if got := h.consumerHeartbeat("b", back.MemberEpoch, nil); got.MemberEpoch != 5 || len(got.Assignment.Topics) == 0 {
		h.t.Fatalf("b gets %+v", got)
	}
}

func TestHeartbeatsFromBeforeAFencingAreIgnored(t *testing.T) {
	rejoinBetweenAssignments(newHarness(t))
}

func TestStaticMembersMayRepeatAJoin(t *testing.T) {
	h := newHarness(t)
	h.createTopic("t", 2)
	instance := "i"
	join := func(member string) *kmsg.ConsumerGroupHeartbeatResponse {
		return h.consumerHeartbeat(member, joinEpoch, func(req *kmsg.ConsumerGroupHeartbeatRequest) {
			req.InstanceID = &instance
		})
	}
	lost := join("a")
	if again := join("a"); again.ErrorCode != 0 || !reflect.DeepEqual(again, lost) {
		t.Fatalf("the response was %+v, and is %+v", lost, again)
	}
	if other := join("b"); other.ErrorCode != kerr.UnreleasedInstanceID.Code {
		t.Fatalf("another member gets %+v", other)
	}
	h.consumerHeartbeat("a", staticLeaveEpoch, func(req *kmsg.ConsumerGroupHeartbeatRequest) {
		req.InstanceID = &instance
	})
	lost = join("b")
	if again := join("b"); again.ErrorCode != 0 || !reflect.DeepEqual(again, lost) {
		t.Fatalf("the response to the successor was %+v, and is %+v", lost, again)
	}
}

func TestMembersWithAnEpochCommitInVersionNineOnly(t *testing.T) {
	h := newHarness(t)
	h.createTopic("t", 2)
	h.consumerHeartbeat("a", 0, nil)
	if got := h.commitBothPartitions("a", 2, 8); got[0] != kerr.UnsupportedVersion.Code {
		t.Fatal(got)
	}
	if got := h.commitBothPartitions("a", 3, 9); got[0] != kerr.StaleMemberEpoch.Code {
		t.Fatal(got)
	}
	if got := h.commitBothPartitions("", -1, 9); got[0] != kerr.UnknownMemberID.Code {
		t.Fatal(got)
	}
}

func TestOffsetsOfAMemberAreFetchedInItsEpoch(t *testing.T) {
	h := newHarness(t)
	h.createTopic("t", 2)
	h.consumerHeartbeat("a", 0, nil)
	a := "a"
	for _, c := range []struct {
		member *string
		epoch  int32
		want   int16
	}{{&a, 2, 0}, {&a, 1, kerr.StaleMemberEpoch.Code}, {nil, -1, 0}, {nil, 2, kerr.UnknownMemberID.Code}} {
		req := kmsg.NewPtrOffsetFetchRequest()
		req.Version = 9
		req.Groups = []kmsg.OffsetFetchRequestGroup{{Group: testGroup, MemberID: c.member, MemberEpoch: c.epoch}}
		if got := roundTrip[*kmsg.OffsetFetchResponse](h, req).Groups[0].ErrorCode; got != c.want {
			t.Errorf("epoch %d: %v", c.epoch, kerr.ErrorForCode(got))
		}
	}
}

func TestAConsumerGroupIsDeletedWhenItIsEmpty(t *testing.T) {
	h := newHarness(t)
	h.createTopic("t", 2)
	h.consumerHeartbeat("a", 0, nil)
	h.commitBothPartitions("a", 2, 9)
	remove := kmsg.NewPtrDeleteGroupsRequest()
	remove.Groups = []string{testGroup}
	if got := roundTrip[*kmsg.DeleteGroupsResponse](h, remove).Groups[0].ErrorCode; got != kerr.NonEmptyGroup.Code {
		t.Fatal(got)
	}
	h.consumerHeartbeat("a", leaveEpoch, nil)
	if got := roundTrip[*kmsg.DeleteGroupsResponse](h, remove).Groups[0].ErrorCode; got != 0 {
		t.Fatal(got)
	}
	if err := h.checkReplay(); err != nil || len(h.c.groups) > 0 || len(h.c.offsets.byGroup) > 0 {
		t.Fatal(err, h.c.groups, h.c.offsets.byGroup)
	}
}

func TestAnEmptyConsumerGroupGoesWithItsLastOffset(t *testing.T) {
	h := newHarness(t)
	h.createTopic("t", 2)
	h.consumerHeartbeat("a", 0, nil)
	h.commitBothPartitions("a", 2, 9)
	for range 8 * 24 * 120 {
		h.consumerHeartbeat("a", 2, nil)
		h.advance(30 * time.Second)
	}
	if _, found := h.c.offsets.get(testGroup, topicPartition{"t", 0}); !found {
		t.Fatal("an offset that is in use expired")
	}
	h.consumerHeartbeat("a", leaveEpoch, nil)
	h.advance(time.Hour)
	if len(h.c.groups) > 0 || len(h.c.offsets.byGroup) > 0 {
		t.Fatal(h.c.groups, h.c.offsets.byGroup)
	}
}

func TestAGroupMayHaveTimesOfItsOwn(t *testing.T) {
	h := newHarness(t)
	h.createTopic("t", 2)
	h.config.ConsumerTiming = func(group string) ConsumerTiming {
		if group != testGroup {
			return h.timing
		}
		return ConsumerTiming{
			SessionTimeout: 10 * time.Second, HeartbeatInterval: time.Second, AssignmentInterval: 4 * time.Second,
		}
	}
	if got := h.consumerHeartbeat("a", 0, nil); got.HeartbeatIntervalMillis != 1000 {
		t.Fatal(got.HeartbeatIntervalMillis)
	}
	h.consumerHeartbeat("b", 0, nil)
	h.advance(3 * time.Second)
	if got := h.consumerHeartbeat("a", 2, nil); got.MemberEpoch != 2 || got.Assignment != nil {
		t.Fatalf("the next assignment comes too early: %v", got)
	}
	h.advance(time.Second)
	if got := h.consumerHeartbeat("a", 2, nil); got.Assignment == nil || len(got.Assignment.Topics[0].Partitions) != 1 {
		t.Fatalf("the next assignment does not come: %v", got)
	}
	h.advance(10 * time.Second)
	if got := h.consumerHeartbeat("a", 2, nil); got.ErrorCode != kerr.UnknownMemberID.Code {
		t.Fatal(got)
	}
}

func TestOversizedChangesHaveNoEffect(t *testing.T) {
	h := newHarness(t)
	h.createTopic("t", 2)
	h.consumerHeartbeat("a", 0, nil)
	h.config.MaxBatchBytes = 500
	before := len(h.log)
	got := h.consumerHeartbeat("b", 0, func(req *kmsg.ConsumerGroupHeartbeatRequest) {
		req.SubscribedTopicNames = []string{strings.Repeat("x", 500)}
	})
	if got.ErrorCode != kerr.UnknownServerError.Code || len(h.log) != before ||
		h.c.groups[testGroup].memberCount() != 1 {
		t.Fatal(got, len(h.log), before)
	}
}

func TestARecordOfBeforeKafka41IsBuried(t *testing.T) {
	h := newHarness(t)
	h.createTopic("t", 2)
	h.consumerHeartbeat("a", 0, nil)
	old := (&encoder{buf: []byte{0, 0, 1, 0}}).record(keyConsumerPartitionMetadata, testGroup)
	h.appendToLog(old)
	h.loadCoordinator()
	h.consumerHeartbeat("a", 2, nil)
	isTombstone := func(r Record) bool { return string(r.Key) == string(old.Key) && r.Value == nil }
	if !slices.ContainsFunc(h.log, func(b Batch) bool { return slices.ContainsFunc(b.Records, isTombstone) }) ||
		h.c.groups[testGroup].(*consumerGroup).hasPartitionMetadataRecord {
		t.Fatal("it is still there")
	}
}

func TestAMemberOfAStateThatIsNotKnownBeginsAnew(t *testing.T) {
	h := newHarness(t)
	id := h.createTopic("t", 2)
	h.consumerHeartbeat("a", 0, nil)
	h.appendToLog((&currentAssignment{epoch: 2, previousEpoch: 1, state: 9}).record(testGroup, "a"))
	h.loadCoordinator()
	if got := h.consumerHeartbeat("a", 2, reportOwned(id, 0)); got.ErrorCode != kerr.FencedMemberEpoch.Code {
		t.Fatal(got)
	}
	if got := h.consumerHeartbeat("a", 0, nil); got.ErrorCode != 0 || got.MemberEpoch != 2 ||
		len(got.Assignment.Topics) != 1 {
		t.Fatal(got)
	}
}

func TestManyMembersThatComeAtOnceMakeOneAssignment(t *testing.T) {
	h := newHarness(t)
	h.createTopic("t", 4)
	for _, id := range []string{"a", "b", "c", "d"} {
		h.consumerHeartbeat(id, 0, nil)
	}
	if g := h.c.groups[testGroup].(*consumerGroup); g.metadata.epoch != 5 || g.target.epoch != 2 {
		t.Fatalf("epochs %d, %d", g.metadata.epoch, g.target.epoch)
	}
	h.advance(time.Second)
	if got := h.consumerHeartbeat("d", 2, nil); got.MemberEpoch != 5 {
		t.Fatalf("epoch %d", got.MemberEpoch)
	}
}

// stableClassicGroup creates a stable classic group whose members are subscribed to one
// topic, one for each assignment.
func (h *harness) stableClassicGroup(assigned ...[]byte) *classicGroup {
	g := newClassicGroup(h.c, testGroup)
	subscription := kmsg.NewConsumerMemberMetadata()
	subscription.Version, subscription.Topics = 1, []string{"t"}
	for i, a := range assigned {
		g.addMember(&classicMember{
			id:                 string(rune('a' + i)),
			protocolType:       consumerProtocolType,
			sessionTimeoutMs:   30_000,
			rebalanceTimeoutMs: 30_000,
			assignment:         a,
			protocols:          []kmsg.JoinGroupRequestProtocol{{Name: "range", Metadata: subscription.AppendTo(nil)}},
		})
	}
	protocol := "range"
	g.state, g.generation, g.protocol = stable, 3, &protocol
	h.appendToLog(g.record())
	h.loadCoordinator()
	return g
}

func TestPartitionsThatALeaderGaveTwiceHaveOneOwnerAfterTheUpgrade(t *testing.T) {
	h := newHarness(t)
	id := h.createTopic("t", 2)
	both := h.c.topics.encodeClassicAssignment(nil, assign.Assignment{{ID: id, Partitions: []int32{0, 1}}})
	h.stableClassicGroup(both, both)
	if got := h.consumerHeartbeat("z", 0, nil); got.ErrorCode != 0 || got.MemberEpoch != 4 {
		t.Fatal(got)
	}
	if err := h.c.groups[testGroup].(*consumerGroup).checkConsistency(); err != nil {
		t.Fatal(err)
	}
}

// During a cooperative rebalance a member owns partitions that are in no assignment.
func upgradeDuringCooperativeRebalance(h *harness) {
	h.t.Helper()
	id := h.createTopic("t", 2)
	g := h.stableClassicGroup(nil)
	subscription := kmsg.NewConsumerMemberMetadata()
	subscription.Version, subscription.Topics, subscription.Generation = 2, []string{"t"}, 2
	subscription.OwnedPartitions = []kmsg.ConsumerMemberMetadataOwnedPartition{{Topic: "t", Partitions: []int32{0, 1}}}
	g.members["a"].protocols[0].Metadata = subscription.AppendTo(nil)
	h.appendToLog(g.record())
	h.loadCoordinator()
	got := h.consumerHeartbeat("z", 0, nil)
	if got.MemberEpoch != 4 || got.Assignment == nil || len(got.Assignment.Topics) > 0 {
		h.t.Fatalf("%+v", got)
	}
	has := h.c.groups[testGroup].(*consumerGroup).members["a"].current.assigned
	if !has.contains(topicIDPartition{id, 0}) || !has.contains(topicIDPartition{id, 1}) {
		h.t.Fatal(has)
	}
}

func TestUpgradeKeepsPartitionsOfClassicMembers(t *testing.T) {
	upgradeDuringCooperativeRebalance(newHarness(t))
}

func TestAGroupWithAnAssignorOfItsOwnStaysClassic(t *testing.T) {
	h := newHarness(t)
	h.createTopic("t", 2)
	v := kmsg.ConsumerMemberAssignment{Version: 1, UserData: []byte{1}}
	h.stableClassicGroup(v.AppendTo(nil))
	if got := h.consumerHeartbeat("z", 0, nil); got.ErrorCode != kerr.GroupIDNotFound.Code {
		t.Fatal(got)
	}
	if h.c.groups[testGroup].groupType() != classicGroupType || h.c.groups[testGroup].memberCount() != 1 {
		t.Fatal(h.c.groups[testGroup])
	}
}

// The last static member of the new protocol comes back with the old one: the
// group is classic again. The others notice nothing, unless one of them still has to revoke a partition.
func TestAStaticMemberThatComesBackClassicEndsTheConsumerGroup(t *testing.T) {
	checkStaticDowngrade(t, []int32{0}, stable)
	checkStaticDowngrade(t, []int32{0, 1}, preparingRebalance)
}

func checkStaticDowngrade(t *testing.T, partitions []int32, want classicState) {
	h := newHarness(t)
	id := h.createTopic("t", int32(len(partitions)))
	h.stableClassicGroup(h.c.topics.encodeClassicAssignment(nil, assign.Assignment{{ID: id, Partitions: partitions}}))
	i := "i"
	h.consumerHeartbeat("s", 0, func(req *kmsg.ConsumerGroupHeartbeatRequest) { req.InstanceID = &i })
	subscription := kmsg.NewConsumerMemberMetadata()
	subscription.Version, subscription.Topics = 1, []string{"t"}
	req := kmsg.NewPtrJoinGroupRequest()
	req.Version, req.Group, req.InstanceID, req.ProtocolType = 9, testGroup, &i, consumerProtocolType
	req.SessionTimeoutMillis, req.RebalanceTimeoutMillis = 30_000, 30_000
	req.Protocols = []kmsg.JoinGroupRequestProtocol{{Name: "range", Metadata: subscription.AppendTo(nil)}}
	got := roundTrip[*kmsg.JoinGroupResponse](h, req)
	g, ok := h.c.groups[testGroup].(*classicGroup)
	if !ok || got.ErrorCode != 0 || got.Generation != 4 || g.state != want || len(g.members) != 2 {
		t.Fatalf("%+v, %+v", got, g)
	}
	if err := h.checkReplay(); err != nil {
		t.Fatal(err)
	}
}

func TestRefusedClassicMembersDoNotRemoveAnEmptyGroup(t *testing.T) {
	h := newHarness(t)
	h.createTopic("t", 2)
	h.consumerHeartbeat("a", 0, nil)
	h.commitBothPartitions("a", 2, 9)
	h.consumerHeartbeat("a", leaveEpoch, nil)
	req := kmsg.NewPtrJoinGroupRequest()
	req.Version, req.Group, req.MemberID, req.ProtocolType = 9, testGroup, "stranger", consumerProtocolType
	req.SessionTimeoutMillis, req.RebalanceTimeoutMillis = 30_000, 30_000
	if got := roundTrip[*kmsg.JoinGroupResponse](h, req); got.ErrorCode != kerr.UnknownMemberID.Code {
		t.Fatal(got)
	}
	if err := h.checkReplay(); err != nil || h.c.groups[testGroup] == nil {
		t.Fatal(err)
	}
}
