package group

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// classicRequestTimer removes a classic member that does not send the expected request
// within its rebalance timeout.
type classicRequestTimer struct {
	groupID, memberID string
	expected          classicRequest
}

// classicRequest is the request that a classic member of a consumer group has to send next.
type classicRequest uint8

const (
	expectJoin classicRequest = iota
	expectSync
)

func (t classicRequestTimer) fire(c *Coordinator) {
	c.fenceMember(t.groupID, t.memberID, t, "sent no JoinGroup or SyncGroup within its rebalance timeout")
}

// expectClassicRequest starts the timeout of a request. The timeout of a JoinGroup starts
// when the member is first told to join, and is not extended.
func (g *consumerGroup) expectClassicRequest(m *consumerMember, request classicRequest) {
	key := classicRequestTimer{g.id, m.id, request}
	if request == expectSync || !g.rejoinRequested[m.id] {
		g.c.timers.Set(key, g.c.now.Mono+millis(m.metadata.rebalanceTimeoutMs))
	}
	g.rejoinRequested[m.id] = g.rejoinRequested[m.id] || request == expectJoin
}

// cancelExpected cancels the timeout of a request that was received, or is no longer
// expected.
func (g *consumerGroup) cancelExpected(member string, request classicRequest) {
	g.c.timers.Cancel(classicRequestTimer{g.id, member, request})
	if request == expectJoin {
		delete(g.rejoinRequested, member)
	}
}

// findClassicMember returns the member that sent a request of the classic protocol, after
// checking its generation.
func (g *consumerGroup) findClassicMember(
	id string, instance *string, generation int32,
) (*consumerMember, *kerr.Error) {
	m, err := g.findMember(id, instance)
	switch {
	case err != nil:
		return nil, err.code
	case m.metadata.classic == nil:
		return nil, kerr.UnknownMemberID
	case m.current.epoch != generation:
		return nil, kerr.IllegalGeneration
	}
	return m, nil
}

// heartbeat answers the Heartbeat of a classic member. REBALANCE_IN_PROGRESS tells the
// member to join again, if its assignment can move towards the target, if a new target has
// to be computed, or if its permissions have changed.
func (g *consumerGroup) heartbeat(from requester, req *kmsg.HeartbeatRequest) {
	m, err := g.findClassicMember(req.MemberID, req.InstanceID, req.Generation)
	if err == nil {
		g.renewSession(m)
		if m.current.epoch < g.target.epoch || g.needsNewTarget() || g.c.hasOtherPermissions(m) ||
			m.current.state == unrevokedPartitions || (m.current.state == unreleasedPartitions && !g.awaitsRelease(m)) {
			err = kerr.RebalanceInProgress
			g.expectClassicRequest(m, expectJoin)
		}
	}
	g.c.replyHeartbeat(from, req, err)
}

// needsNewTarget reports whether a new target has to be computed and the assignment
// interval has passed. The next JoinGroup computes it. (In Kafka heartbeats of classic
// members do not check this: if only classic members are left and the policy forbids a
// downgrade, the target is never updated.)
func (g *consumerGroup) needsNewTarget() bool {
	if g.topicsChanged() && g.subscriptions.topicsHash() == g.metadata.topicsHash {
		g.checkedTopics = g.c.topics.current()
	}
	return (g.topicsChanged() || g.metadata.epoch > g.target.epoch) && g.assignmentIntervalPassed()
}

// awaitsRelease reports whether another member still owns a partition of the member's
// target.
func (g *consumerGroup) awaitsRelease(m *consumerMember) bool {
	for _, p := range partitionsOf(g.targetAssignments[m.id]) {
		if _, owned := g.owners[p]; owned && !m.current.assigned.contains(p) {
			return true
		}
	}
	return false
}

// sync answers the SyncGroup of a classic member with its current assignment.
func (g *consumerGroup) sync(from requester, req *kmsg.SyncGroupRequest) {
	m, err := g.findClassicMember(req.MemberID, req.InstanceID, req.Generation)
	if err == nil {
		err = g.validateSync(m, req)
	}
	if err != nil {
		g.c.replySyncError(from, req.Version, err)
		return
	}
	g.cancelExpected(m.id, expectSync)
	g.renewSession(m)
	resp := &kmsg.SyncGroupResponse{Version: req.Version, ProtocolType: req.ProtocolType, Protocol: req.Protocol}
	resp.MemberAssignment = g.c.topics.encodeClassicAssignment(m.metadata.classic.protocols,
		m.current.assigned.assignment())
	g.c.out.reply(from.token, resp)
}

// validateSync returns an error if the protocol is wrong, or if the member has to join
// again first.
func (g *consumerGroup) validateSync(m *consumerMember, req *kmsg.SyncGroupRequest) *kerr.Error {
	switch {
	case req.ProtocolType != nil && *req.ProtocolType != consumerProtocolType,
		req.Protocol != nil && *req.Protocol != m.metadata.classic.protocols[0].Name:
		return kerr.InconsistentGroupProtocol
	case g.target.epoch > m.current.epoch && m.current.state != unrevokedPartitions:
		g.expectClassicRequest(m, expectJoin)
		return kerr.RebalanceInProgress
	}
	return nil
}

// leave removes members of either protocol, by member id or instance id.
func (g *consumerGroup) leave(rows []kmsg.LeaveGroupRequestMember) []*kerr.Error {
	errs := make([]*kerr.Error, len(rows))
	var ids []string
	for i, row := range rows {
		id := row.MemberID
		if m := g.staticMember(row.InstanceID); m != nil && id == "" {
			id = m.id
		}
		m, err := g.findMember(id, row.InstanceID)
		if err != nil {
			errs[i] = err.code
			continue
		}
		ids = append(ids, m.id)
	}
	if err := g.removeMembers(ids, hasLeft); err != nil {
		return slices.Repeat([]*kerr.Error{err.code}, len(rows))
	}
	return errs
}
