package torture

import (
	"context"
	"crypto/rand"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// consumerMember follows the consumer protocol of KIP-848. Its generation is its member epoch.
type consumerMember struct {
	*member
	pendingSince int64 // the time of its first heartbeat since the last response; 0 if there is none
}

func startConsumerGroup(w *workload) {
	w.startGroup(func(m *member) groupProtocol {
		m.as.MemberID, m.as.Generation, m.as.PerMember = rand.Text(), 0, true
		return &consumerMember{member: m}
	})
}

func heartbeatCode(r *kmsg.ConsumerGroupHeartbeatResponse) int16 { return r.ErrorCode }

// heartbeat sends all fields each time, so that the response is complete even if the one before it was lost.
func (m *consumerMember) heartbeat(ctx context.Context) error {
	if m.pendingSince == 0 {
		m.pendingSince = m.history.now()
	}
	owned := m.ownedPartitions()
	req := kmsg.NewPtrConsumerGroupHeartbeatRequest()
	req.Group, req.MemberID, req.MemberEpoch = m.as.Group, m.as.MemberID, m.as.Generation
	req.RebalanceTimeoutMillis, req.SubscribedTopicNames = int32(rebalanceTimeout.Milliseconds()), []string{m.topic}
	req.Topics = []kmsg.ConsumerGroupHeartbeatRequestTopic{}
	if len(owned) > 0 {
		req.Topics = append(req.Topics, kmsg.ConsumerGroupHeartbeatRequestTopic{TopicID: m.topicID, Partitions: owned})
	}
	resp, err := call(ctx, m.member, req, 0, heartbeatCode)
	if isRefusal(err) || err == kerr.GroupIDNotFound {
		return errRemoved
	}
	if err != nil {
		return err
	}
	invoked := m.pendingSince
	m.pendingSince = 0
	assigned := owned
	if resp.Assignment != nil {
		assigned = nil
		for _, t := range resp.Assignment.Topics {
			assigned = append(assigned, t.Partitions...)
		}
		slices.Sort(assigned)
	}
	if resp.MemberEpoch == m.as.Generation && slices.Equal(assigned, owned) {
		return nil
	}
	m.as.Generation = resp.MemberEpoch
	return m.assign(invoked, assigned)
}

func (m *consumerMember) leave(ctx context.Context) error {
	req := kmsg.NewPtrConsumerGroupHeartbeatRequest()
	req.Group, req.MemberID, req.MemberEpoch = m.as.Group, m.as.MemberID, -1
	_, err := call(ctx, m.member, req, 0, heartbeatCode)
	return err
}
