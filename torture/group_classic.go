package torture

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

const sessionTimeout = 10 * time.Second

// classicMember follows the classic protocol with eager rebalancing.
type classicMember struct {
	*member
	joiningSince int64 // the time of its first JoinGroup since the last assignment; 0 if it has an assignment
}

func startClassicGroup(w *workload) {
	w.startGroup(func(m *member) groupProtocol { return &classicMember{m, m.history.now()} })
}

func (m *classicMember) heartbeat(ctx context.Context) (err error) {
	if m.joiningSince == 0 {
		req := kmsg.NewPtrHeartbeatRequest()
		req.Group, req.MemberID, req.Generation = m.as.Group, m.as.MemberID, m.as.Generation
		_, err = call(ctx, m.member, req, 0, func(r *kmsg.HeartbeatResponse) int16 { return r.ErrorCode })
		if !isRefusal(err) {
			return err
		}
		m.revokeAll()
		m.joiningSince = m.history.now()
	}
	err = m.join(ctx)
	if err == kerr.MemberIDRequired {
		err = m.join(ctx)
	}
	if err == kerr.UnknownMemberID {
		return errRemoved
	}
	return err
}

func (m *classicMember) join(ctx context.Context) error {
	subscription := kmsg.ConsumerMemberMetadata{Topics: []string{m.topic}}
	req := kmsg.NewPtrJoinGroupRequest()
	req.Group, req.MemberID, req.ProtocolType = m.as.Group, m.as.MemberID, "consumer"
	req.SessionTimeoutMillis = int32(sessionTimeout.Milliseconds())
	req.RebalanceTimeoutMillis = int32(rebalanceTimeout.Milliseconds())
	req.Protocols = []kmsg.JoinGroupRequestProtocol{{Name: "roundrobin", Metadata: subscription.AppendTo(nil)}}
	joined, err := call(ctx, m.member, req, rebalanceTimeout, func(r *kmsg.JoinGroupResponse) int16 {
		return r.ErrorCode
	})
	if err == nil || err == kerr.MemberIDRequired {
		m.as.MemberID = joined.MemberID
	}
	if err != nil {
		return err
	}
	return m.sync(ctx, joined)
}

func (m *classicMember) sync(ctx context.Context, joined *kmsg.JoinGroupResponse) error {
	req := kmsg.NewPtrSyncGroupRequest()
	req.Group, req.MemberID, req.Generation = m.as.Group, m.as.MemberID, joined.Generation
	req.ProtocolType, req.Protocol = new("consumer"), joined.Protocol
	req.GroupAssignment = m.distribute(joined)
	synced, err := call(ctx, m.member, req, sessionTimeout, func(r *kmsg.SyncGroupResponse) int16 {
		return r.ErrorCode
	})
	if err != nil {
		return err
	}
	var assignment kmsg.ConsumerMemberAssignment
	if err := assignment.ReadFrom(synced.MemberAssignment); err != nil {
		return fmt.Errorf("assignment: %w", err)
	}
	var partitions []int32
	for _, t := range assignment.Topics {
		partitions = append(partitions, t.Partitions...)
	}
	m.as.Generation = joined.Generation
	err = m.assign(m.joiningSince, partitions)
	m.joiningSince = 0
	if err == nil && m.lastCommit.Membership.Generation < m.as.Generation {
		m.repeatLastCommit() // the checker judges it
	}
	return err
}

// distribute returns the assignments of all members, which only the group's leader knows. Partitions move in each
// generation.
func (m *classicMember) distribute(joined *kmsg.JoinGroupResponse) (all []kmsg.SyncGroupRequestGroupAssignment) {
	var ids []string
	for _, x := range joined.Members {
		ids = append(ids, x.MemberID)
	}
	slices.Sort(ids)
	for i, id := range ids {
		topic := kmsg.ConsumerMemberAssignmentTopic{Topic: m.topic}
		for p := range m.partitions {
			if int(p+joined.Generation)%len(ids) == i {
				topic.Partitions = append(topic.Partitions, p)
			}
		}
		assignment := kmsg.ConsumerMemberAssignment{Topics: []kmsg.ConsumerMemberAssignmentTopic{topic}}
		encoded := assignment.AppendTo(nil)
		all = append(all, kmsg.SyncGroupRequestGroupAssignment{MemberID: id, MemberAssignment: encoded})
	}
	return all
}

func (m *classicMember) leave(ctx context.Context) error {
	req := kmsg.NewPtrLeaveGroupRequest()
	req.Group, req.MemberID = m.as.Group, m.as.MemberID
	req.Members = []kmsg.LeaveGroupRequestMember{{MemberID: m.as.MemberID}} // from version 3
	_, err := call(ctx, m.member, req, 0, func(r *kmsg.LeaveGroupResponse) int16 { return r.ErrorCode })
	return err
}
