package group

import (
	"fmt"
	"runtime"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// checkAllocation fails the test if a request and its timers allocate more than 16 MiB.
func checkAllocation(h *harness, name string, req kmsg.Request) {
	h.t.Helper()
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	h.send(req)
	h.advance(0)
	runtime.ReadMemStats(&after)
	if bytes := after.TotalAlloc - before.TotalAlloc; bytes > 16<<20 {
		h.t.Fatalf("%s: %d MiB for a request of %d KiB", name, bytes>>20, len(req.AppendTo(nil))>>10)
	}
}

func TestALongGroupIDIsNotCopiedForEachItem(t *testing.T) {
	const items = 2000
	h := newHarness(t)
	h.createTopic("t", items)
	for p := range int32(items) {
		h.c.offsets.put(longestString, topicPartition{"t", p}, committedOffset{expiresAt: noExpiry})
	}
	h.c.ensureGroup(longestString)
	checkAllocation(h, "OffsetCommit", commitOf(longestString, make([]int32, items)...))
	partitions := make([]kmsg.OffsetDeleteRequestTopicPartition, items)
	checkAllocation(h, "OffsetDelete", &kmsg.OffsetDeleteRequest{Group: longestString,
		Topics: []kmsg.OffsetDeleteRequestTopic{{Topic: "t", Partitions: partitions}}})
	checkAllocation(h, "DeleteGroups", &kmsg.DeleteGroupsRequest{Groups: []string{longestString}})
	h.send(consumerJoinOf(longestString, "a"))
	checkAllocation(h, "LeaveGroup", &kmsg.LeaveGroupRequest{Version: 4, Group: longestString,
		Members: make([]kmsg.LeaveGroupRequestMember, items)})
}

func TestANewTopicCostsNothingForEachGroup(t *testing.T) {
	const groups = 300
	h := newShareHarness(t)
	h.createTopic("t", 1)
	for i := range groups {
		h.send(&kmsg.ShareGroupHeartbeatRequest{
			Version: 1, GroupID: fmt.Sprint(i), MemberID: "a", SubscribedTopicNames: []string{"t"},
		})
		h.advance(0)
		h.deliverAll()
	}
	if n := testing.AllocsPerRun(3, h.notifyTopicsChanged); n > groups/4 {
		t.Errorf("%v allocations for a change of topics that concerns none of %d groups", n, groups)
	}
}

func TestMembersLeaveInTheOrderOfTheirLeadership(t *testing.T) {
	h := newHarness(t)
	leave := &kmsg.LeaveGroupRequest{Version: 4, Group: testGroup}
	for i := range 2000 {
		req := staticJoinOf(fmt.Sprint(i))
		h.send(req)
		leave.Members = append(leave.Members, kmsg.LeaveGroupRequestMember{InstanceID: req.InstanceID})
	}
	checkAllocation(h, "LeaveGroup", leave)
}

func TestASubscriptionThatCannotBeStoredIsNotParsed(t *testing.T) {
	h := newHarness(t)
	req := staticJoinOf("a")
	req.Protocols[0].Metadata = slices.Concat([]byte{0, 0, 0, 0x10, 0, 0}, make([]byte, 2<<20)) // 2^20 topics
	checkAllocation(h, "classic group", req)
	req.Group = "consumers"
	h.send(consumerJoinOf(req.Group, "b"))
	checkAllocation(h, "consumer group", req)
}

func TestProtocolsCountOnceAndAreForgotten(t *testing.T) {
	h := newHarness(t)
	for i := range 10 {
		req := staticJoinOf("a")
		req.Protocols = append(req.Protocols, req.Protocols[0], joinProtocol(fmt.Sprint(i)))
		resp := h.joinAndWait(req)
		if err := kerr.ErrorForCode(resp.ErrorCode); err != nil || *resp.Protocol != "range" {
			t.Fatalf("protocol %q, error %v", deref(resp.Protocol), err)
		}
	}
	if support := h.c.groups[testGroup].(*classicGroup).protocolSupport; len(support) != 2 {
		t.Errorf("known protocols: %v", support)
	}
}
