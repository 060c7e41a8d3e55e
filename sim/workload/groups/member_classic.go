package groups

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/sim/workload"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/workload/logs"
)

// startAssignment begins an assignment in the history, unless one has begun already.
func (m *member) startAssignment() {
	if !m.assigning {
		m.assignmentID, m.assigning = m.History.InvokeAssign(m.Process, m.Now(), m.Membership, int64(m.Node)), true
	}
}

// takeAssignment replaces the owned partitions. Partitions that the member keeps retain their
// positions. It returns the partitions that the member has given up.
func (m *member) takeAssignment(generation int32, all []kafka.Partition) (given []checker.TP) {
	old := m.owned
	for _, x := range old {
		if !slices.Contains(all, x.Partition) {
			given = append(given, x.ForChecker())
		}
	}
	if len(given) > 0 {
		m.savePosition()
		m.History.Revoked(m.Process, m.Now(), m.Membership, given...)
	}
	m.owned = nil
	var owned []checker.TP
	for _, t := range all {
		owned = append(owned, t.ForChecker())
		if i := slices.IndexFunc(old, func(x *logs.Cursor) bool { return x.Partition == t }); i >= 0 {
			m.owned = append(m.owned, old[i])
			continue
		}
		delete(m.committedOffsets, t)
		delete(m.endReachedAt, t)
		m.owned = append(m.owned, &logs.Cursor{Partition: t})
	}
	m.Membership.Generation, m.joined, m.wasAssigned, m.assigning = generation, true, true, false
	m.History.OKAssign(m.assignmentID, m.Now(),
		checker.Assignment{MemberID: m.Membership.MemberID, Generation: generation, Owned: owned})
	return given
}

// join sends JoinGroup.
func (m *member) join() {
	m.startAssignment()
	req := kmsg.NewPtrJoinGroupRequest()
	req.Version = m.RandomVersion(req, 5)
	req.Group = m.group.name
	req.MemberID = m.Membership.MemberID
	req.ProtocolType = "consumer"
	req.InstanceID = m.instanceID()
	req.SessionTimeoutMillis = int32(m.group.params.SessionTimeout / time.Millisecond)
	req.RebalanceTimeoutMillis = int32(workload.RebalanceTimeout / time.Millisecond)
	p := kmsg.NewJoinGroupRequestProtocol()
	p.Name, p.Metadata = m.assignor(), m.subscription()
	req.Protocols = append(req.Protocols, p)
	began, tenure := m.World.Now(), m.tenure()
	resp, err := m.script.Call(m.Client, m.Node, req)
	if err != nil {
		m.noteUnansweredJoin()
		m.handleError(0, err)
		return
	}
	got := resp.(*kmsg.JoinGroupResponse)
	if client.MayHaveTakenEffect(got.ErrorCode, nil) {
		m.noteUnansweredJoin()
	}
	switch got.ErrorCode {
	case 0:
		m.Membership.MemberID, m.lastAccepted, m.acceptedIn = got.MemberID, began, tenure
		m.handleJoin(got)
	case kerr.MemberIDRequired.Code:
		m.Membership.MemberID = got.MemberID
	default:
		m.handleError(got.ErrorCode, nil)
	}
}

// handleJoin continues with SyncGroup after a successful join: at once, after a short delay, or
// only after the rebalance timeout.
func (m *member) handleJoin(got *kmsg.JoinGroupResponse) {
	strays := m.sendStrayHeartbeat()
	switch n := m.World.Rand.IntN(20); {
	case !m.Stopped && (n == 0 || (n < 5 && m.group.undisturbed)):
		m.Membership.Generation, m.lastAccepted = got.Generation, 0
		m.delaySync(kafka.IsAssignor(got) && got.Generation > m.syncedGeneration)
	case strays || (n < 10 && !m.Stopped):
		m.script.SleepBetween(0, 50*time.Millisecond)
		m.sync(got)
	default:
		m.sync(got)
	}
}

// sync sends SyncGroup, with the assignments if the member is the leader, and takes the
// resulting assignment.
func (m *member) sync(j *kmsg.JoinGroupResponse) {
	req := kmsg.NewPtrSyncGroupRequest()
	req.Version = m.RandomVersion(req, 3)
	req.Group = m.group.name
	req.Generation = j.Generation
	req.MemberID = m.Membership.MemberID
	kind, name := "consumer", m.assignor()
	req.ProtocolType, req.Protocol, req.InstanceID = &kind, &name, m.instanceID()
	m.syncedGeneration = max(m.syncedGeneration, j.Generation)
	if kafka.IsAssignor(j) {
		req.GroupAssignment = m.group.assign(j.Members)
	}
	began := m.World.Now()
	waits := true
	m.StartScript(func(s *client.Script) { m.heartbeatWhileWaiting(s, j.Generation, &waits) })
	resp, err := m.script.Call(m.Client, m.Node, req)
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
		m.ReportError("%s got an invalid assignment: %v", m.Membership.MemberID, err)
	}
	var all []kafka.Partition
	for _, t := range a.Topics {
		all = append(all,
			m.group.partitionsOf(t.Partitions, func(x kafka.Partition) bool { return x.Topic == t.Topic })...)
	}
	// the session restarts with the response to SyncGroup even if that came late, as in Kafka 4
	m.heartbeatSent = m.World.Now()
	back := m.isFirstAssignment()
	if given := m.takeAssignment(j.Generation, all); m.params.Cooperative && (back || len(given) > 0) {
		m.rejoin() // so that others can get the partitions that it gave up
	}
}

// heartbeat sends a heartbeat of the member's protocol.
func (m *member) heartbeat() {
	m.heartbeatSent = m.World.Now()
	if m.params.ConsumerProtocol {
		m.consumerHeartbeat()
		return
	}
	req, began := m.classicHeartbeat(), m.World.Now()
	id := m.History.InvokeHeartbeat(m.Process, m.Now(), m.Membership, int64(m.Node))
	code, err := m.sendHeartbeat(req)
	if err != nil || code != 0 {
		m.History.Fail(id, m.Now(), kafka.ErrorText(code, err))
		if code == kerr.RebalanceInProgress.Code && m.isSlow() {
			m.lastAccepted = 0
			m.ignoreRebalance()
			return
		}
		m.handleError(code, err)
		return
	}
	m.History.OK(id, m.Now())
	m.lastAccepted = began
}

// classicHeartbeat returns a Heartbeat request of the classic protocol.
func (m *member) classicHeartbeat() *kmsg.HeartbeatRequest {
	req := kmsg.NewPtrHeartbeatRequest()
	req.Version = m.RandomVersion(req, 3)
	req.Group = m.group.name
	req.Generation = m.Membership.Generation
	req.MemberID = m.Membership.MemberID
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
	req.Version, req.Group = m.RandomVersion(req, 3), m.group.name
	x := kmsg.NewLeaveGroupRequestMember()
	x.MemberID, x.InstanceID = m.Membership.MemberID, m.instanceID()
	req.Members = append(req.Members, x)
	m.sendLeave(req)
}

// sendLeave sends a request to leave the group and records its outcome.
func (m *member) sendLeave(req kmsg.Request) {
	id := m.History.InvokeLeave(m.Process, m.Now(), m.Membership, int64(m.Node))
	resp, err := m.script.Call(m.Client, m.Node, req)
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
		m.History.Indeterminate(id, m.Now(), kafka.ErrorText(code, err))
		return
	}
	m.History.OK(id, m.Now())
}
