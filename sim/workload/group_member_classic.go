package workload

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
)

// startAssignment begins an assignment in the history, unless one has begun already.
func (m *member) startAssignment() {
	if !m.assigning {
		m.assignmentID, m.assigning = m.history.InvokeAssign(m.process, m.now(), m.membership, int64(m.node)), true
	}
}

// takeAssignment replaces the owned partitions. Partitions that the member keeps retain their
// positions. It returns the partitions that the member has given up.
func (m *member) takeAssignment(generation int32, all []topicPartition) (given []checker.TP) {
	old := m.owned
	for _, x := range old {
		if !slices.Contains(all, x.topicPartition) {
			given = append(given, x.forChecker())
		}
	}
	if len(given) > 0 {
		m.savePosition()
		m.history.Revoked(m.process, m.now(), m.membership, given...)
	}
	m.owned = nil
	var owned []checker.TP
	for _, t := range all {
		owned = append(owned, t.forChecker())
		if i := slices.IndexFunc(old, func(x *cursor) bool { return x.topicPartition == t }); i >= 0 {
			m.owned = append(m.owned, old[i])
			continue
		}
		delete(m.committedOffsets, t)
		delete(m.endReachedAt, t)
		m.owned = append(m.owned, &cursor{topicPartition: t})
	}
	m.membership.Generation, m.joined, m.wasAssigned, m.assigning = generation, true, true, false
	m.history.OKAssign(m.assignmentID, m.now(),
		checker.Assignment{MemberID: m.membership.MemberID, Generation: generation, Owned: owned})
	return given
}

// join sends JoinGroup.
func (m *member) join() {
	m.startAssignment()
	req := kmsg.NewPtrJoinGroupRequest()
	req.Version = m.randomVersion(req, 5)
	req.Group = m.group.name
	req.MemberID = m.membership.MemberID
	req.ProtocolType = "consumer"
	req.InstanceID = m.instanceID()
	req.SessionTimeoutMillis = int32(m.group.params.SessionTimeout / time.Millisecond)
	req.RebalanceTimeoutMillis = int32(rebalanceTimeout / time.Millisecond)
	p := kmsg.NewJoinGroupRequestProtocol()
	p.Name, p.Metadata = m.assignor(), m.subscription()
	req.Protocols = append(req.Protocols, p)
	began := m.w.Now()
	m.client.send(m.node, req, false, func(resp kmsg.Response, err error) {
		if err != nil {
			m.noteUnansweredJoin()
			m.handleError(0, err)
			return
		}
		got := resp.(*kmsg.JoinGroupResponse)
		if mayHaveTakenEffect(got.ErrorCode, nil) {
			m.noteUnansweredJoin()
		}
		switch got.ErrorCode {
		case 0:
			m.membership.MemberID, m.lastAccepted = got.MemberID, began
			m.handleJoin(got)
		case kerr.MemberIDRequired.Code:
			m.membership.MemberID = got.MemberID
			m.step()
		default:
			m.handleError(got.ErrorCode, nil)
		}
	})
}

// handleJoin continues with SyncGroup after a successful join: at once, after a short delay, or
// only after the rebalance timeout.
func (m *member) handleJoin(got *kmsg.JoinGroupResponse) {
	strays := m.sendStrayHeartbeat()
	switch n := m.w.Rand.IntN(20); {
	case !m.stopped && (n == 0 || (n < 5 && m.group.undisturbed)):
		m.membership.Generation, m.lastAccepted = got.Generation, 0
		m.delaySync(m.w.Now(), isAssignor(got) && got.Generation > m.syncedGeneration)
	case strays || (n < 10 && !m.stopped):
		m.w.After(m.w.RandomDuration(0, 50*time.Millisecond), func() { m.sync(got) })
	default:
		m.sync(got)
	}
}

// isAssignor reports whether the member that got a response has to compute the assignments.
func isAssignor(j *kmsg.JoinGroupResponse) bool { return j.LeaderID == j.MemberID && !j.SkipAssignment }

// rebalanceTimeout is the rebalance timeout of all members with the classic protocol.
const rebalanceTimeout = 400 * time.Millisecond

// sync sends SyncGroup, with the assignments if the member is the leader, and takes the
// resulting assignment.
func (m *member) sync(j *kmsg.JoinGroupResponse) {
	req := kmsg.NewPtrSyncGroupRequest()
	req.Version = m.randomVersion(req, 3)
	req.Group = m.group.name
	req.Generation = j.Generation
	req.MemberID = m.membership.MemberID
	kind, name := "consumer", m.assignor()
	req.ProtocolType, req.Protocol, req.InstanceID = &kind, &name, m.instanceID()
	m.syncedGeneration = max(m.syncedGeneration, j.Generation)
	if isAssignor(j) {
		req.GroupAssignment = m.group.assign(j.Members)
	}
	began := m.w.Now()
	waits := true
	m.heartbeatWhileWaiting(j.Generation, &waits)
	m.client.send(m.node, req, false, func(resp kmsg.Response, err error) {
		waits = false
		m.checkRebalanceTime(began)
		if err != nil {
			m.handleError(0, err)
			return
		}
		got := resp.(*kmsg.SyncGroupResponse)
		if got.ErrorCode != 0 {
			m.handleError(got.ErrorCode, nil)
			return
		}
		var a kmsg.ConsumerMemberAssignment
		if err := a.ReadFrom(got.MemberAssignment); err != nil {
			m.reportError("%s got an invalid assignment: %v", m.membership.MemberID, err)
		}
		var all []topicPartition
		for _, t := range a.Topics {
			all = append(all,
				m.group.partitionsOf(t.Partitions, func(x topicPartition) bool { return x.topic == t.Topic })...)
		}
		// the session restarts with the response to SyncGroup even if that came late, as in Kafka 4
		m.heartbeatSent = m.w.Now()
		back := m.isFirstAssignment()
		if given := m.takeAssignment(j.Generation, all); m.params.Cooperative && (back || len(given) > 0) {
			m.rejoin() // so that others can get the partitions that it gave up
		}
		m.step()
	})
}

// heartbeat sends a heartbeat of the member's protocol.
func (m *member) heartbeat() {
	m.heartbeatSent = m.w.Now()
	if m.params.ConsumerProtocol {
		m.consumerHeartbeat()
		return
	}
	req, began := m.classicHeartbeat(), m.w.Now()
	id := m.history.InvokeHeartbeat(m.process, m.now(), m.membership, int64(m.node))
	m.client.send(m.node, req, false, func(resp kmsg.Response, err error) {
		code := int16(0)
		if err == nil {
			code = resp.(*kmsg.HeartbeatResponse).ErrorCode
		}
		if err != nil || code != 0 {
			m.history.Fail(id, m.now(), errorText(code, err))
			if code == kerr.RebalanceInProgress.Code && m.isSlow() {
				m.lastAccepted = 0
				m.ignoreRebalance(m.w.Now())
				return
			}
			m.handleError(code, err)
			return
		}
		m.history.OK(id, m.now())
		m.lastAccepted = began
		m.step()
	})
}

// classicHeartbeat returns a Heartbeat request of the classic protocol.
func (m *member) classicHeartbeat() *kmsg.HeartbeatRequest {
	req := kmsg.NewPtrHeartbeatRequest()
	req.Version = m.randomVersion(req, 3)
	req.Group = m.group.name
	req.Generation = m.membership.Generation
	req.MemberID = m.membership.MemberID
	req.InstanceID = m.instanceID()
	return req
}

// instanceID returns the group.instance.id for requests; nil for a dynamic member.
func (m *member) instanceID() *string {
	if m.instance == "" {
		return nil
	}
	return &m.instance
}

// leave leaves the group for good.
func (m *member) leave() {
	m.abandonAssignment("the member leaves the group")
	m.ended = true
	if !m.joined {
		return
	}
	if m.params.ConsumerProtocol {
		m.leaveConsumerGroup()
		return
	}
	req := kmsg.NewPtrLeaveGroupRequest()
	req.Version, req.Group = m.randomVersion(req, 3), m.group.name
	x := kmsg.NewLeaveGroupRequestMember()
	x.MemberID, x.InstanceID = m.membership.MemberID, m.instanceID()
	req.Members = append(req.Members, x)
	m.sendLeave(req)
}

// sendLeave sends a request to leave the group and records its outcome.
func (m *member) sendLeave(req kmsg.Request) {
	id := m.history.InvokeLeave(m.process, m.now(), m.membership, int64(m.node))
	m.client.send(m.node, req, false, func(resp kmsg.Response, err error) {
		code := int16(0)
		switch got := resp.(type) {
		case *kmsg.LeaveGroupResponse:
			code = got.ErrorCode
			if code == 0 && len(got.Members) > 0 {
				code = got.Members[0].ErrorCode
			}
		case *kmsg.ConsumerGroupHeartbeatResponse:
			code = got.ErrorCode
		}
		if err != nil || code != 0 {
			m.history.Indeterminate(id, m.now(), errorText(code, err))
			return
		}
		m.history.OK(id, m.now())
	})
}
