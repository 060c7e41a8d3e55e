package group

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
	"pgregory.net/rapid"
)

// testConsumer is a client of a consumer group, with what it knows about its membership.
type testConsumer struct {
	harness             *consumerHarness
	id                  string
	instanceID          *string
	isClassic           bool // speaks the classic protocol with an eager assignor
	topics              []string
	regex               string
	subscriptionChanged bool // the next request has to contain the subscription

	epoch     int32 // or generation; below 0: the client has to join
	synced    bool
	assignees []string // members to which the client assigns; nil: it does not lead
	owned     []topicIDPartition

	assigned []topicIDPartition // the new assignment, while the client has to revoke others; nil: none

	revokesLate               bool // revokes one heartbeat later
	neverRevokes              bool
	busy, losesResponse, dead bool // busy: a request is pending
}

// reset gives up all partitions, as a fenced client does; it joins again.
func (consumer *testConsumer) reset() {
	consumer.epoch = -1
	consumer.owned = nil
	consumer.synced = false
	consumer.assignees = nil
	consumer.assigned = nil
	consumer.neverRevokes = false
	if consumer.isClassic {
		consumer.id = ""
	}
}

// takeTurn sends the next request.
func (consumer *testConsumer) takeTurn() {
	switch {
	case consumer.busy:
	case consumer.isClassic && consumer.epoch < 0:
		consumer.joinClassic()
	case consumer.isClassic && !consumer.synced:
		consumer.syncClassic()
	case consumer.isClassic:
		consumer.heartbeatClassic()
	default:
		consumer.heartbeat()
	}
}

func (consumer *testConsumer) heartbeat() {
	req := kmsg.NewPtrConsumerGroupHeartbeatRequest()
	req.Version, req.Group, req.MemberID, req.InstanceID = 1, testGroup, consumer.id, consumer.instanceID
	req.MemberEpoch, req.RebalanceTimeoutMillis = max(consumer.epoch, 0), 10_000
	if consumer.revoke() || consumer.epoch <= 0 || consumer.subscriptionChanged {
		req.Topics = []kmsg.ConsumerGroupHeartbeatRequestTopic{}
		for _, row := range (assignedPartitions{}).union(assignedInEpoch(consumer.owned, 0)).byTopic() {
			req.Topics = append(req.Topics,
				kmsg.ConsumerGroupHeartbeatRequestTopic{TopicID: row[0].topicID, Partitions: row.partitions()})
		}
	}
	if consumer.epoch <= 0 || consumer.subscriptionChanged {
		req.SubscribedTopicNames, req.SubscribedTopicRegex = slices.Clone(consumer.topics), &consumer.regex
		consumer.subscriptionChanged = false
	}
	consumer.harness.request(consumer, req, func(resp kmsg.Response) {
		consumer.onHeartbeatResponse(resp.(*kmsg.ConsumerGroupHeartbeatResponse))
	})
}

func (consumer *testConsumer) onHeartbeatResponse(resp *kmsg.ConsumerGroupHeartbeatResponse) {
	switch {
	case resp.ErrorCode == kerr.UnreleasedInstanceID.Code: // the member that it replaces has not left yet
	case resp.ErrorCode != 0:
		consumer.reset()
	case resp.MemberEpoch < consumer.epoch:
		consumer.harness.t.Fatalf("%s went back from epoch %d to %d", consumer.id, consumer.epoch, resp.MemberEpoch)
	default:
		consumer.epoch = resp.MemberEpoch
		if resp.Assignment != nil {
			consumer.assigned = []topicIDPartition{}
			for _, t := range resp.Assignment.Topics {
				for _, p := range t.Partitions {
					consumer.assigned = append(consumer.assigned, topicIDPartition{t.TopicID, p})
				}
			}
		}
	}
}

// revoke takes over the new assignment, unless the client is slow to revoke. It returns
// true when that is done.
func (consumer *testConsumer) revoke() bool {
	loses := slices.ContainsFunc(consumer.owned, func(p topicIDPartition) bool {
		return !slices.Contains(consumer.assigned, p)
	})
	if consumer.assigned != nil && loses && (consumer.revokesLate || consumer.neverRevokes) {
		consumer.revokesLate = false
		return false
	}
	if consumer.assigned != nil {
		consumer.owned, consumer.assigned = consumer.assigned, nil
	}
	return true
}

func (consumer *testConsumer) changeSubscription(t *rapid.T) {
	consumer.topics = rapid.SliceOfDistinct(rapid.SampledFrom([]string{"t0", "t1", "u"}), func(s string) string {
		return s
	}).Draw(t, "topics")
	consumer.regex = rapid.SampledFrom([]string{"", "", "t.", "u|t1"}).Draw(t, "regex")
	consumer.subscriptionChanged = true
}

// leave leaves the group and ends the client.
func (consumer *testConsumer) leave(forAWhile bool) {
	if !consumer.busy && consumer.epoch >= 0 {
		consumer.sendLeave(forAWhile)
		consumer.harness.removeConsumer(consumer)
	}
}

// leaveAndRejoin leaves the group while a commit is in flight, and joins again with the
// same member id.
func (consumer *testConsumer) leaveAndRejoin() {
	if !consumer.busy && consumer.epoch >= 0 && !consumer.isClassic {
		consumer.sendLateCommit()
		consumer.sendLeave(false)
		consumer.reset()
		consumer.harness.checkInvariants()
		consumer.takeTurn()
	}
}

func (consumer *testConsumer) sendLeave(forAWhile bool) {
	if consumer.isClassic {
		req := kmsg.NewPtrLeaveGroupRequest()
		req.Version, req.Group = 5, testGroup
		req.Members = []kmsg.LeaveGroupRequestMember{{MemberID: consumer.id, InstanceID: consumer.instanceID}}
		consumer.harness.request(consumer, req, func(kmsg.Response) {})
	} else {
		req := kmsg.NewPtrConsumerGroupHeartbeatRequest()
		req.Version = 1
		req.Group = testGroup
		req.MemberID = consumer.id
		req.InstanceID = consumer.instanceID
		req.MemberEpoch = leaveEpoch
		if forAWhile && consumer.instanceID != nil {
			req.MemberEpoch = staticLeaveEpoch
		}
		consumer.harness.request(consumer, req, func(kmsg.Response) {})
	}
}

// checkCommit checks that only the owner of a partition can commit an offset for it.
func (consumer *testConsumer) checkCommit(t *rapid.T) {
	g := consumer.harness.group()
	if g == nil || consumer.epoch < 0 || consumer.busy {
		return
	}
	name := rapid.SampledFrom([]string{"t0", "t1", "u"}).Draw(t, "topic")
	p := topicIDPartition{topicUUID(name, consumer.harness.harness), 0}
	if consumer.harness.topics[name].partitions == 0 {
		return
	}
	code := roundTrip[*kmsg.OffsetCommitResponse](consumer.harness.harness,
		consumer.commitRequest(name)).Topics[0].Partitions[0].ErrorCode
	m := g.members[consumer.id]
	switch {
	case code != 0 && m != nil && m.current.epoch == consumer.epoch:
		t.Fatalf("%s may not commit in its epoch %d: %v", consumer.id, consumer.epoch, kerr.ErrorForCode(code))
	case code == 0 && m == nil:
		t.Fatalf("%s is no member, and may commit", consumer.id)
	case code == 0 && m.current.epoch != consumer.epoch && g.owners[p] != consumer.id:
		t.Fatalf("%s commits %v in epoch %d, of which %s is the owner", consumer.id, p, consumer.epoch, g.owners[p])
	}
}

func (consumer *testConsumer) commitRequest(topic string) *kmsg.OffsetCommitRequest {
	req := kmsg.NewPtrOffsetCommitRequest()
	req.Version = 9
	req.Group = testGroup
	req.MemberID = consumer.id
	req.Generation = consumer.epoch
	req.InstanceID = consumer.instanceID
	req.Topics = []kmsg.OffsetCommitRequestTopic{
		{Topic: topic, Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Offset: 1}}},
	}
	return req
}

// sendLateCommit sends a commit that arrives in a later step.
func (consumer *testConsumer) sendLateCommit() {
	if g := consumer.harness.group(); g != nil && consumer.epoch >= 0 && g.members[consumer.id] != nil {
		consumer.harness.lateCommits = append(consumer.harness.lateCommits,
			&lateCommit{OffsetCommitRequest: consumer.commitRequest("t0")})
	}
}

// deliverLateCommit checks that a late commit is refused if its sender was removed since,
// even if the sender has joined again.
func (h *consumerHarness) deliverLateCommit(t *rapid.T) {
	if len(h.lateCommits) == 0 || h.topics["t0"].partitions == 0 {
		t.Skip("nothing is under way")
	}
	i := rapid.IntRange(0, len(h.lateCommits)-1).Draw(t, "which")
	c := h.lateCommits[i]
	h.lateCommits = slices.Delete(h.lateCommits, i, i+1)
	code := roundTrip[*kmsg.OffsetCommitResponse](h.harness, c.OffsetCommitRequest).Topics[0].Partitions[0].ErrorCode
	if c.fenced && code == 0 {
		t.Fatalf("%s was fenced, and its commit of epoch %d counts", c.MemberID, c.Generation)
	}
}
