package workload

import (
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/node/record"
)

// member is a consumer in a group. It does one thing at a time, apart from the faults in
// group_member_faults.go:
//
//	find coordinator -> join -> fetch committed offsets -> fetch, commit, heartbeat, ...
//	        ^             ^                                     |
//	        `-- error ----+------ rebalance, fenced, unknown ---'
type member struct {
	committer
	group            *group
	params           memberParams
	instance         string // group.instance.id; "" for a dynamic member
	reader           *consumer
	heartbeatClient  *client // sends heartbeats while the member waits for a response; nil: not needed yet
	owned            []*cursor
	committedOffsets map[topicPartition]int64         // that it has committed or fetched
	endReachedAt     map[topicPartition]time.Duration // when the last fetch began that reached the end of the log
	joined           bool
	wasAssigned      bool // it had an assignment since it joined, which is in the history
	assigning        bool // an assignment has begun in the history and has no outcome yet
	assignmentID     checker.ID
	heartbeatSent    time.Duration   // when the last heartbeat was sent
	lastAccepted     time.Duration   // when the last request was sent that the coordinator accepted
	syncedGeneration int32           // the highest one in a SyncGroup
	nextOwned        int             // index in owned of the partition to process next
	previous         *pastMembership // an earlier membership, from which it may commit too late
	ended            bool

	producer *txnProducer               // commits the offsets in transactions; nil: plain commits
	inputs   map[topicPartition][]int64 // with a producer: the offsets of the records read since the last commit
}

// newMember returns a member that has not joined yet.
func (g *group) newMember(k memberParams, instance string) *member {
	l := g.environment
	m := &member{group: g, params: k, instance: instance, committer: g.newCommitter(g.name)}
	m.client.setTimeout(3 * time.Second)
	m.reader = &consumer{
		environment: l,
		client:      m.client,
		process:     m.process,
		params:      ConsumerParams{Version: 12},
		compressor:  record.NewCompressor(),
	}
	m.releaseAll()
	m.resetIdentity()
	if x := g.params.Transactions; x != nil {
		m.producer, m.stableOffsets = m.newTransactionalProducer(*x), true
		m.reader.onRecord = func(at topicPartition, r record.Record) { m.inputs[at] = append(m.inputs[at], r.Offset) }
		m.reader.onSkip = m.skipInputs
	}
	return m
}

// resetIdentity makes the member forget its member id and generation.
func (m *member) resetIdentity() {
	m.membership = checker.Membership{
		Group:      m.group.name,
		Generation: int32(checker.Unknown),
		PerMember:  m.group.hasMemberEpochs(),
		InstanceID: m.instance,
	}
	m.joined, m.wasAssigned, m.lastAccepted = false, false, 0
	if m.params.ConsumerProtocol {
		m.group.lastMemberID++
		m.membership.MemberID, m.membership.Generation = fmt.Sprintf("%s-m%d", m.group.name, m.group.lastMemberID), 0
	}
}

// releaseAll gives up all partitions, because the member leaves or rejoins.
func (m *member) releaseAll() {
	if m.joined || len(m.owned) > 0 {
		m.history.Revoked(m.process, m.now(), m.membership)
	}
	m.owned, m.joined = nil, false
	m.committedOffsets, m.endReachedAt = map[topicPartition]int64{}, map[topicPartition]time.Duration{}
	m.inputs = map[topicPartition][]int64{}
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

func (m *member) schedule(after time.Duration) { m.w.After(after, m.step) }

// step performs the next action of the member, depending on its state.
func (m *member) step() {
	switch {
	case m.ended:
	case m.node < 0:
		m.findCoordinator(m.step)
	case m.group.leaving:
		m.leave()
	case !m.stopped && m.injectMemberFault():
	case !m.joined && m.params.ConsumerProtocol:
		m.consumerHeartbeat()
	case !m.joined:
		m.join()
	case m.w.Now()-m.heartbeatSent > m.group.params.SessionTimeout/4:
		m.heartbeat()
	default:
		m.processPartition()
	}
}

// processPartition fetches the committed offset, reads or commits, for the next owned
// partition.
func (m *member) processPartition() {
	if len(m.owned) == 0 {
		m.schedule(m.w.RandomDuration(5*time.Millisecond, m.group.params.SessionTimeout/4))
		return
	}
	m.nextOwned++
	x := m.owned[m.nextOwned%len(m.owned)]
	at, known := m.committedOffsets[x.topicPartition]
	switch {
	case !known:
		m.lookUpCommit(x)
	case x.position > at && m.hasPosition(x) && m.w.Rand.IntN(3) == 0:
		m.commit(x)
	default:
		m.fetch(x)
	}
}

// lookUpCommit sets the position to the committed offset, or to 0 if there is none.
func (m *member) lookUpCommit(x *cursor) {
	m.fetchOffset(x.topicPartition, func(offset int64, code int16, err error) {
		if err != nil || code != 0 {
			m.handleError(code, err)
			return
		}
		m.committedOffsets[x.topicPartition], x.position, x.seeked = offset, max(offset, 0), true
		delete(m.inputs, x.topicPartition)
		m.step()
	})
}

// commit commits the current position of a partition.
func (m *member) commit(x *cursor) {
	if m.producer != nil {
		m.commitInTransaction(x)
		return
	}
	at := x.position
	m.commitOffset(m.membership, x.topicPartition, at, func(code int16, err error) {
		if err != nil || code != 0 {
			m.handleError(code, err)
			return
		}
		m.committedOffsets[x.topicPartition] = at
		m.step()
	})
}

// fetch fetches records of a partition.
func (m *member) fetch(x *cursor) {
	node, epoch, known := m.client.leader(x.topicPartition)
	if !known || x.resetting {
		m.schedule(m.w.RandomDuration(time.Millisecond, retryAfter))
		return
	}
	req := kmsg.NewPtrFetchRequest()
	req.Version, req.MaxBytes, req.MinBytes, req.MaxWaitMillis, req.SessionEpoch = 12, 1<<20, 1, 5, -1
	addFetchPartition(req, x, epoch, 1<<16)
	began := m.w.Now()
	x.fetchID = m.history.InvokeFetch(m.process, m.now(), x.forChecker(),
		checker.Fetch{From: x.position, Seek: x.seeked, Membership: m.membership})
	x.fetchSeeked, x.seeked, x.fetchEpoch = x.seeked, false, epoch
	m.client.send(node, req, false, func(resp kmsg.Response, err error) {
		m.schedule(m.w.RandomDuration(time.Millisecond, m.group.params.Interval))
		got, ok := resp.(*kmsg.FetchResponse)
		if err != nil || !ok || got.ErrorCode != 0 || len(got.Topics) == 0 {
			m.history.Fail(x.fetchID, m.now(), "refused")
			x.seeked = x.seeked || x.fetchSeeked
			m.client.setLeaderStale(x.topicPartition)
			return
		}
		if m.reader.handlePartition(x, &got.Topics[0].Partitions[0]) &&
			x.position >= got.Topics[0].Partitions[0].HighWatermark {
			m.endReachedAt[x.topicPartition] = began
		}
	})
}

// isComplete reports whether the member has read and committed its partitions up to the largest
// end that any client knows. A new leader may not know that end yet.
func (m *member) isComplete() bool {
	for _, x := range m.owned {
		committed, known := m.committedOffsets[x.topicPartition]
		if !known || (x.position > 0 && committed < x.position) ||
			m.endReachedAt[x.topicPartition] <= m.group.idleSince || x.position < m.knownEnds[x.topicPartition] {
			return false
		}
	}
	return m.joined
}

// handleError reacts to the error of a coordinator as a Kafka client does.
func (m *member) handleError(code int16, err error) {
	kafkaErr := kerr.ErrorForCode(code)
	switch {
	case err != nil, errors.Is(kafkaErr, kerr.NotCoordinator), errors.Is(kafkaErr, kerr.CoordinatorNotAvailable):
		m.node = -1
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
	m.schedule(m.w.RandomDuration(retryAfter/2, retryAfter))
}

// handleUnknownMember makes the member join as a new one. In an undisturbed group this is an
// error of the broker if the coordinator has accepted a request within the session timeout.
// There are three exceptions: a static member may inherit the remaining session of its
// predecessor; a group that is converted to another protocol removes members; and a coordinator
// that has just loaded the group accepts heartbeats without checking them.
func (m *member) handleUnknownMember(reason error) {
	undisturbed := m.group.undisturbed && !m.group.coordinatorReloads && m.instance == "" &&
		!m.group.params.hasBothProtocols()
	session := m.group.params.SessionTimeout
	if m.params.ConsumerProtocol {
		session = m.environment.params.Groups.Groups[0].SessionTimeout // a setting of the brokers
	}
	since := m.w.Now() - m.lastAccepted
	if undisturbed && m.lastAccepted > 0 && since < min(session, rebalanceTimeout)*3/4 {
		m.reportError("%s got %v, but its session was valid %v before", m.client.name, reason, since)
	}
	m.rejoinAsNew(reason.Error())
}

// abandonAssignment records that the pending assignment failed.
func (m *member) abandonAssignment(reason string) {
	if m.assigning {
		m.history.Fail(m.assignmentID, m.now(), reason)
		m.assigning = false
	}
}

// terminate ends the member without a LeaveGroup request.
func (m *member) terminate() {
	m.abandonAssignment("the member has ended")
	m.releaseAll()
	m.ended = true
}
