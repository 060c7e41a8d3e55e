package group

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// downgradeBeforeRevocation returns a group whose classic member owns all partitions. A member of the consumer protocol
// has joined, which was to get some of them, and has left again.
func downgradeBeforeRevocation(t *testing.T) *harness {
	h := newHarness(t)
	h.createTopic("two", 2)
	all := kmsg.ConsumerMemberAssignment{
		Topics: []kmsg.ConsumerMemberAssignmentTopic{{Topic: "two", Partitions: []int32{0, 1}}},
	}
	join := staticJoinOf("classic")
	join.Protocols[0].Metadata = subscriptionTo("two")
	joined := h.joinAndWait(join)
	sync := syncOf(joined)
	sync.GroupAssignment = []kmsg.SyncGroupRequestGroupAssignment{
		{MemberID: joined.MemberID, MemberAssignment: all.AppendTo(nil)},
	}
	h.send(sync)
	h.joinConsumerOfTwo("first")
	h.send(&kmsg.ConsumerGroupHeartbeatRequest{Version: 1, Group: testGroup, MemberID: "first", MemberEpoch: -1})
	return h
}

// joinConsumerOfTwo lets a member of the consumer protocol join, and reports whether it gets partitions.
func (h *harness) joinConsumerOfTwo(member string) bool {
	h.t.Helper()
	req := consumerJoinOf(testGroup, member)
	req.SubscribedTopicNames = []string{"two"}
	resp := responseTo[*kmsg.ConsumerGroupHeartbeatResponse](h, h.send(req))
	if resp.ErrorCode != 0 {
		h.t.Fatalf("%s cannot join: %+v", member, resp)
	}
	return resp.Assignment != nil && len(resp.Assignment.Topics) > 0
}

// Found by seed 125 with quotas and compaction.
func TestAnUpgradeAfterADowngradeWaitsForTheRevocation(t *testing.T) {
	for _, reloads := range []bool{false, true} {
		h := downgradeBeforeRevocation(t)
		if reloads {
			h.loadCoordinator()
		}
		if state := h.groupState(testGroup); state != "PreparingRebalance" {
			t.Errorf("reload %v: the downgraded group is %s", reloads, state)
		}
		if h.joinConsumerOfTwo("second") {
			t.Errorf("reload %v: the new member gets a partition that the classic one still owns", reloads)
		}
	}
}
