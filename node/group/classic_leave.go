package group

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// classicHeartbeat answers Heartbeat v0 to v4.
func (c *Coordinator) classicHeartbeat(from requester, req *kmsg.HeartbeatRequest) {
	switch g := c.groups[req.Group]; {
	case req.Group == "":
		c.replyHeartbeat(from, req, kerr.InvalidGroupID)
	case g == nil:
		c.replyHeartbeat(from, req, kerr.UnknownMemberID)
	default:
		g.heartbeat(from, req)
	}
}

// replyHeartbeat answers a Heartbeat; a nil error means success.
func (c *Coordinator) replyHeartbeat(from requester, req *kmsg.HeartbeatRequest, err *kerr.Error) {
	resp := req.ResponseKind().(*kmsg.HeartbeatResponse)
	if err != nil {
		resp.ErrorCode = err.Code
	}
	c.out.reply(from.token, resp)
}

// heartbeat renews the member's session. During PreparingRebalance the error
// REBALANCE_IN_PROGRESS tells the member to join. A heartbeat of another generation is
// refused and changes nothing.
func (g *classicGroup) heartbeat(from requester, req *kmsg.HeartbeatRequest) {
	err := g.validateMember(req.MemberID, req.InstanceID)
	if err == nil && req.Generation != g.generation {
		err = kerr.IllegalGeneration
	}
	if err == nil {
		g.renewSession(g.members[req.MemberID])
		if g.state == preparingRebalance {
			err = kerr.RebalanceInProgress
		}
	}
	g.c.replyHeartbeat(from, req, err)
}

// leaveGroup answers LeaveGroup v0 to v5. Before v3 a request names one member, and its
// error is that of the response.
func (c *Coordinator) leaveGroup(from requester, req *kmsg.LeaveGroupRequest) {
	resp := req.ResponseKind().(*kmsg.LeaveGroupResponse)
	rows := req.Members
	if req.Version < 3 {
		rows = []kmsg.LeaveGroupRequestMember{{MemberID: req.MemberID}}
	}
	if req.Group == "" {
		resp.ErrorCode = kerr.InvalidGroupID.Code
		c.out.reply(from.token, resp)
		return
	}
	errs := c.leaveMembers(req.Group, rows)
	for i, row := range rows {
		result := kmsg.LeaveGroupResponseMember{MemberID: row.MemberID, InstanceID: row.InstanceID}
		if errs[i] != nil {
			result.ErrorCode = errs[i].Code
		}
		resp.Members = append(resp.Members, result)
	}
	if req.Version < 3 {
		resp.ErrorCode = resp.Members[0].ErrorCode
	}
	c.out.reply(from.token, resp)
}

// leaveMembers removes the members and returns one error for each.
func (c *Coordinator) leaveMembers(group string, rows []kmsg.LeaveGroupRequestMember) []*kerr.Error {
	if g := c.groups[group]; g != nil {
		return g.leave(rows)
	}
	return slices.Repeat([]*kerr.Error{kerr.UnknownMemberID}, len(rows))
}

// leave removes members, and returns an error or nil for each. It starts a rebalance if it has
// removed any.
func (g *classicGroup) leave(rows []kmsg.LeaveGroupRequestMember) []*kerr.Error {
	errs := make([]*kerr.Error, len(rows))
	var left []string
	for i, row := range rows {
		errs[i] = g.leaveMember(row)
		switch {
		case errs[i] != nil:
		case row.MemberID == "":
			left = append(left, *row.InstanceID)
		default:
			left = append(left, row.MemberID)
		}
	}
	if len(left) > 0 && g.state != empty {
		g.prepareRebalance(because(withClientReason(hasLeft, rows[0].Reason), left...))
	}
	return errs
}

// leaveMember removes a member that is named by its id, its instance id, or both.
func (g *classicGroup) leaveMember(row kmsg.LeaveGroupRequestMember) *kerr.Error {
	id := row.MemberID
	switch {
	case id == "" && row.InstanceID == nil:
		return kerr.UnknownMemberID
	case id == "":
		id = g.staticMembers[*row.InstanceID]
	}
	if g.pendingJoinMembers[id] {
		g.removeMember(id)
		return nil
	}
	if err := g.validateMember(id, row.InstanceID); err != nil {
		return err
	}
	g.evictMember(g.members[id])
	return nil
}

// evictMember removes a member and answers its pending requests with UNKNOWN_MEMBER_ID. If
// the client still runs, it joins again.
func (g *classicGroup) evictMember(m *classicMember) {
	g.respondToJoin(m, func(version int16) *kmsg.JoinGroupResponse {
		return joinError(version, "", kerr.UnknownMemberID)
	})
	g.failPendingSync(m, kerr.UnknownMemberID)
	g.removeMember(m.id)
}

// expireMember removes a member whose session has timed out.
func (g *classicGroup) expireMember(m *classicMember) {
	g.evictMember(m)
	if g.state == preparingRebalance {
		g.tryCompleteJoin()
		return
	}
	g.prepareRebalance(because(missedHeartbeat, m.id))
}
