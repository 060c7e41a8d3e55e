package groups

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/node/meta"
	"odradek/node/record"
	"odradek/node/wire"
	"odradek/sim/workload"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
	"odradek/sim/workload/logs"
	"odradek/sim/workload/offsets"
	"odradek/sim/workload/txn"
	"odradek/sim/world"
)

// member is a consumer in a group. It does one thing at a time, apart from the faults in
// member_faults.go:
//
//	find coordinator -> join -> fetch committed offsets -> fetch, commit, heartbeat, ...
//	        ^             ^                                     |
//	        `-- error ----+------ rebalance, fenced, unknown ---'
type member struct {
	offsets.Committer
	script           *client.Script
	group            *group
	params           workload.MemberParams
	instance         string // group.instance.id; "" for a dynamic member
	reader           *logs.Consumer
	heartbeatClient  *client.Client // sends heartbeats while the member waits for a response; nil: not needed yet
	owned            []*logs.Cursor
	committedOffsets map[kafka.Partition]int64         // that it has committed or fetched
	endReachedAt     map[kafka.Partition]time.Duration // when the last fetch began that reached the end of the log
	joined           bool
	wasAssigned      bool // it had an assignment since it joined, which is in the history
	assigning        bool // an assignment has begun in the history and has no outcome yet
	assignmentID     checker.ID
	heartbeatSent    time.Duration   // when the last heartbeat was sent
	lastAccepted     time.Duration   // when the last request was sent that the coordinator accepted
	acceptedIn       world.Tenure    // of the last join, or heartbeat of the consumer protocol
	syncedGeneration int32           // the highest one in a SyncGroup
	nextOwned        int             // index in owned of the partition to process next
	previous         *pastMembership // an earlier membership, from which it may commit too late
	ended            bool

	producer *txn.Processor              // commits the offsets in transactions; nil: plain commits
	inputs   map[kafka.Partition][]int64 // with a producer: the offsets of the records read since the last commit
}

// newMember returns a member that has not joined yet.
func (g *group) newMember(k workload.MemberParams, instance string) *member {
	m := &member{group: g, params: k, instance: instance, Committer: offsets.NewCommitter(g.Env, g.name)}
	m.Client.SetTimeout(3 * time.Second)
	m.reader = g.log.NewReader(m.Client, m.Process, workload.ConsumerParams{Version: 12})
	m.releaseAll()
	m.resetIdentity()
	if x := g.params.Transactions; x != nil {
		m.producer, m.StableOffsets = g.txns.NewProcessor(*x, g.name, m.Process), true
		m.reader.OnRecord = func(at kafka.Partition, r record.Record) { m.inputs[at] = append(m.inputs[at], r.Offset) }
		m.reader.OnSkip = m.producer.SkipInputs
	}
	return m
}

// resetIdentity makes the member forget its member id and generation.
func (m *member) resetIdentity() {
	m.Membership = checker.Membership{
		Group:      m.group.name,
		Generation: int32(checker.Unknown),
		PerMember:  m.group.hasMemberEpochs(),
		InstanceID: m.instance,
	}
	m.joined, m.wasAssigned, m.lastAccepted = false, false, 0
	if m.params.ConsumerProtocol {
		m.group.lastMemberID++
		m.Membership.MemberID, m.Membership.Generation = fmt.Sprintf("%s-m%d", m.group.name, m.group.lastMemberID), 0
	}
}

// releaseAll gives up all partitions, because the member leaves or rejoins.
func (m *member) releaseAll() {
	if m.joined || len(m.owned) > 0 {
		m.History.Revoked(m.Process, m.Now(), m.Membership)
	}
	m.owned, m.joined = nil, false
	m.committedOffsets, m.endReachedAt = map[kafka.Partition]int64{}, map[kafka.Partition]time.Duration{}
	m.inputs = map[kafka.Partition][]int64{}
}

// rejoin makes the member join again. With the cooperative protocol it keeps its partitions
// meanwhile.
func (m *member) rejoin() {
	m.savePosition()
	if !m.params.Cooperative {
		m.releaseAll()
	}
	m.joined = false
}

// run takes steps until the member has ended.
func (m *member) run(s *client.Script) {
	m.script = s
	s.SleepBetween(0, m.group.params.SessionTimeout)
	for !m.ended {
		m.step()
	}
}

// step performs the next action of the member, depending on its state.
func (m *member) step() {
	switch {
	case m.Node < 0:
		m.FindCoordinator(m.script)
	case m.group.leaving:
		m.leave()
	case !m.Stopped && m.injectMemberFault():
	case !m.joined && m.params.ConsumerProtocol:
		m.consumerHeartbeat()
	case !m.joined:
		m.join()
	case m.World.Now()-m.heartbeatSent > m.group.params.SessionTimeout/4:
		m.heartbeat()
	default:
		m.processPartition()
	}
}

// processPartition fetches the committed offset, reads or commits, for the next owned
// partition.
func (m *member) processPartition() {
	if len(m.owned) == 0 {
		m.script.SleepBetween(5*time.Millisecond, m.group.params.SessionTimeout/4)
		return
	}
	// At the end a transactional member finishes one partition after another. A round over all of them may take
	// so long that its transactional id expires before each commit.
	if m.producer == nil || !m.Stopped || m.hasFinished(m.owned[m.nextOwned%len(m.owned)]) {
		m.nextOwned++
	}
	x := m.owned[m.nextOwned%len(m.owned)]
	at, known := m.committedOffsets[x.Partition]
	switch {
	case !known:
		m.lookUpCommit(x)
	case x.Position > at && m.hasPosition(x) && m.World.Rand.IntN(3) == 0:
		m.commit(x)
	default:
		m.fetch(x)
	}
}

// lookUpCommit sets the position to the committed offset, or to 0 if there is none.
func (m *member) lookUpCommit(x *logs.Cursor) {
	offset, code, err := m.FetchOffset(m.script, x.Partition)
	if err != nil || code != 0 {
		m.handleError(code, err)
		return
	}
	m.committedOffsets[x.Partition], x.Position, x.Seeked = offset, max(offset, 0), true
	delete(m.inputs, x.Partition)
}

// commit commits the current position of a partition.
func (m *member) commit(x *logs.Cursor) {
	if m.producer != nil {
		m.commitInTransaction(x)
		return
	}
	at := x.Position
	code, err := m.CommitOffset(m.script, m.Membership, x.Partition, at)
	if err != nil || code != 0 {
		m.handleError(code, err)
		return
	}
	m.committedOffsets[x.Partition] = at
}

// fetch fetches records of a partition.
func (m *member) fetch(x *logs.Cursor) {
	node, epoch, known := m.Client.Leader(x.Partition)
	if !known || x.Resetting {
		m.script.SleepBetween(time.Millisecond, client.RetryAfter)
		return
	}
	req := kmsg.NewPtrFetchRequest()
	req.Version, req.MaxBytes, req.MinBytes, req.MaxWaitMillis, req.SessionEpoch = 12, 1<<20, 1, 5, -1
	kafka.AddFetchPartition(req, x.Partition, x.Position, epoch, 1<<16)
	began := m.World.Now()
	x.FetchID = m.History.InvokeFetch(m.Process, m.Now(), x.ForChecker(),
		checker.Fetch{From: x.Position, Seek: x.Seeked, Membership: m.Membership})
	x.FetchSeeked, x.Seeked, x.FetchEpoch = x.Seeked, false, epoch
	resp, err := m.script.Call(m.Client, node, req)
	pause := m.World.RandomDuration(time.Millisecond, m.group.params.Interval)
	got, ok := resp.(*kmsg.FetchResponse)
	if err != nil || !ok || got.ErrorCode != 0 || len(got.Topics) == 0 {
		m.History.Fail(x.FetchID, m.Now(), "refused")
		x.Seeked = x.Seeked || x.FetchSeeked
		m.Client.SetLeaderStale(x.Partition)
	} else if m.reader.HandlePartition(x, &got.Topics[0].Partitions[0]) &&
		x.Position >= got.Topics[0].Partitions[0].HighWatermark {
		m.endReachedAt[x.Partition] = began
	}
	m.script.SleepFor(pause)
}

// isComplete reports whether the member has finished all its partitions.
func (m *member) isComplete() bool {
	return m.joined && !slices.ContainsFunc(m.owned, func(x *logs.Cursor) bool { return !m.hasFinished(x) })
}

// hasFinished reports whether the member has read and committed a partition up to the largest
// end that any client knows. A new leader may not know that end yet.
func (m *member) hasFinished(x *logs.Cursor) bool {
	committed, known := m.committedOffsets[x.Partition]
	return known && (x.Position == 0 || committed >= x.Position) &&
		m.endReachedAt[x.Partition] > m.group.idleSince && x.Position >= m.KnownEnds[x.Partition]
}

// sendHeartbeat sends a heartbeat of either protocol, and returns the error code of the response.
func (m *member) sendHeartbeat(req kmsg.Request) (int16, error) {
	resp, err := m.script.Call(m.Client, m.Node, req)
	if err != nil {
		return 0, err
	}
	return wire.ErrorCode(resp), nil
}

// handleError reacts to the error of a coordinator as a Kafka client does.
func (m *member) handleError(code int16, err error) {
	kafkaErr := kerr.ErrorForCode(code)
	switch {
	case err != nil, errors.Is(kafkaErr, kerr.NotCoordinator), errors.Is(kafkaErr, kerr.CoordinatorNotAvailable):
		m.Node = -1
		if m.params.ConsumerProtocol { // it may have missed a new epoch
			m.lastAccepted = 0
		}
	case errors.Is(kafkaErr, kerr.RebalanceInProgress):
		m.rejoin()
	case errors.Is(kafkaErr, kerr.GroupMaxSizeReached): // members that have crashed fill it
		m.lastAccepted = 0
	case errors.Is(kafkaErr, kerr.FencedInstanceID):
		m.handleFenced()
	case errors.Is(kafkaErr, kerr.UnreleasedInstanceID):
		m.handleUnreleased()
	case errors.Is(kafkaErr, kerr.UnknownMemberID), errors.Is(kafkaErr, kerr.IllegalGeneration),
		errors.Is(kafkaErr, kerr.FencedMemberEpoch),
		errors.Is(kafkaErr, kerr.GroupIDNotFound): // all members were removed and the group was deleted
		m.handleUnknownMember(kafkaErr)
	}
	m.script.Sleep(client.RetryAfter)
}

// handleUnknownMember makes the member join as a new one. This is an error of the broker if the coordinator has
// accepted a request within the session timeout. There are two exceptions: a static member may inherit the remaining
// session of its predecessor, and a group that is converted to another protocol removes members.
func (m *member) handleUnknownMember(reason error) {
	isChecked := m.instance == "" && !m.group.params.HasBothProtocols()
	session := m.group.params.SessionTimeout
	if m.params.ConsumerProtocol {
		session = m.Env.Params.Groups.Groups[0].SessionTimeout // a setting of the brokers
	}
	since := m.World.Now() - m.lastAccepted
	if isChecked && m.lastAccepted > 0 && since < min(session, workload.RebalanceTimeout)*3/4 && m.keepsSession() {
		m.ReportError("%s got %v, but its session was valid %v before", m.Client.Name, reason, since)
	}
	m.rejoinAsNew(reason.Error())
}

// tenure returns the present tenure of the member's coordinator.
func (m *member) tenure() world.Tenure {
	if m.Node < 0 {
		return world.Tenure{Node: -1}
	}
	return m.Nodes[m.Node].Tenure(meta.OffsetsTopic)
}

// keepsSession reports whether the coordinator must know the session that it, or its predecessor, has accepted last.
func (m *member) keepsSession() bool {
	if m.params.ConsumerProtocol { // its members are always stored
		return m.acceptedIn == m.tenure() || !m.MayBeDeposed()
	}
	return !m.MayHaveReloaded(m.acceptedIn, m.tenure())
}

// abandonAssignment records that the pending assignment failed.
func (m *member) abandonAssignment(reason string) {
	if m.assigning {
		m.History.Fail(m.assignmentID, m.Now(), reason)
		m.assigning = false
	}
}

// terminate ends the member without a LeaveGroup request.
func (m *member) terminate() {
	m.abandonAssignment("the member has ended")
	m.releaseAll()
	m.ended = true
}
