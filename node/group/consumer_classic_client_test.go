package group

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// What a consumer of the classic protocol does: it is eager, so it lets go of all
// before it joins.

func (consumer *testConsumer) joinClassic() {
	consumer.owned, consumer.synced, consumer.assignees = nil, false, nil
	subscription := kmsg.NewConsumerMemberMetadata()
	subscription.Version, subscription.Topics = 1, slices.Clone(consumer.topics)
	req := kmsg.NewPtrJoinGroupRequest()
	req.Version = 9
	req.Group = testGroup
	req.MemberID = consumer.id
	req.InstanceID = consumer.instanceID
	req.ProtocolType = consumerProtocolType
	req.SessionTimeoutMillis, req.RebalanceTimeoutMillis = 20_000, 10_000
	req.Protocols = []kmsg.JoinGroupRequestProtocol{{Name: "range", Metadata: subscription.AppendTo(nil)}}
	consumer.harness.request(consumer, req, func(resp kmsg.Response) {
		consumer.onClassicJoined(resp.(*kmsg.JoinGroupResponse))
	})
}

func (consumer *testConsumer) onClassicJoined(resp *kmsg.JoinGroupResponse) {
	switch resp.ErrorCode {
	case 0:
		consumer.id, consumer.epoch = resp.MemberID, resp.Generation
		for _, m := range resp.Members {
			consumer.assignees = append(consumer.assignees, m.MemberID)
		}
		if resp.SkipAssignment {
			consumer.assignees = nil
		}
	case kerr.MemberIDRequired.Code:
		consumer.id = resp.MemberID
	case kerr.RebalanceInProgress.Code:
		consumer.epoch = -1
	default:
		consumer.reset()
	}
}

// syncClassic sends, of one that leads, all of the topics to the last of the members.
func (consumer *testConsumer) syncClassic() {
	protocolType, protocol := consumerProtocolType, "range"
	req := kmsg.NewPtrSyncGroupRequest()
	req.Version = 5
	req.Group = testGroup
	req.MemberID = consumer.id
	req.InstanceID = consumer.instanceID
	req.Generation = consumer.epoch
	req.ProtocolType, req.Protocol = &protocolType, &protocol
	if n := len(consumer.assignees); n > 0 {
		v := kmsg.ConsumerMemberAssignment{Version: 1}
		for _, name := range consumer.topics {
			t := kmsg.ConsumerMemberAssignmentTopic{Topic: name}
			for p := range consumer.harness.topics[name].partitions {
				t.Partitions = append(t.Partitions, p)
			}
			v.Topics = append(v.Topics, t)
		}
		req.GroupAssignment = []kmsg.SyncGroupRequestGroupAssignment{
			{MemberID: consumer.assignees[n-1], MemberAssignment: v.AppendTo(nil)},
		}
	}
	consumer.harness.request(consumer, req, func(resp kmsg.Response) {
		consumer.onClassicSynced(resp.(*kmsg.SyncGroupResponse))
	})
}

func (consumer *testConsumer) onClassicSynced(resp *kmsg.SyncGroupResponse) {
	switch resp.ErrorCode {
	case 0:
	case kerr.RebalanceInProgress.Code:
		consumer.epoch = -1
		return
	default:
		consumer.reset()
		return
	}
	owned, err := consumer.harness.c.topics.parseClassicAssignment(resp.MemberAssignment)
	if err != nil {
		consumer.harness.t.Fatal(err)
	}
	consumer.synced, consumer.owned = true, owned
}

func (consumer *testConsumer) heartbeatClassic() {
	if consumer.subscriptionChanged {
		consumer.subscriptionChanged, consumer.epoch = false, -1
		return
	}
	req := kmsg.NewPtrHeartbeatRequest()
	req.Version = 4
	req.Group = testGroup
	req.MemberID = consumer.id
	req.InstanceID = consumer.instanceID
	req.Generation = consumer.epoch
	consumer.harness.request(consumer, req, func(resp kmsg.Response) {
		switch resp.(*kmsg.HeartbeatResponse).ErrorCode {
		case 0:
		case kerr.RebalanceInProgress.Code:
			consumer.epoch, consumer.owned = -1, nil
		default:
			consumer.reset()
		}
	})
}
