package fencing

import (
	"math"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/record"
	"odradek/node/wire"
	"odradek/sim/workload"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

// States of a transactional id, as DescribeTransactions names them.
const (
	txnEmpty     = "Empty"
	txnOngoing   = "Ongoing"
	txnCommitted = "CompleteCommit"
	txnAborted   = "CompleteAbort"
)

// txnModel is the state that the coordinator must have for a transactional id. The client compares the two before each
// step (txn_state.go). A step reports whether the state is known afterwards. It is not if a request may take
// effect later, or a timeout may have interfered. The client then fences its producer, and takes another id.
type txnModel struct {
	*fencingClient
	id      string
	isV1    bool // the client uses transaction.version 1
	timeout time.Duration
	node    int // index of the coordinator; -1: unknown

	session   kafka.ProducerSession
	fenced    []kafka.ProducerSession // the earlier ones, oldest first
	sequences map[kafka.Partition]int32
	state     string
	added     []kafka.Partition         // to the ongoing transaction
	first     map[kafka.Partition]int64 // offsets at which it begins
	outcome   *fencingOutcome           // of the ongoing transaction
	lastEnd   *kmsg.EndTxnRequest       // that has led to the state; nil: none

	began, used timeRange // when the transaction began, and when the state last changed
}

// timeRange is the time from a request to its response.
type timeRange struct{ from, to time.Duration }

// useTransactionalID makes random steps with a new transactional id.
func (c *fencingClient) useTransactionalID(isV1 bool) {
	rng := c.World.Rand
	m := &txnModel{
		fencingClient: c,
		id:            c.newName(),
		isV1:          isV1,
		node:          -1,
		session:       kafka.ProducerSession{ProducerID: -1, Epoch: -1},
	}
	m.timeout = world.OneOf(rng, 400*time.Millisecond, time.Second, time.Minute, time.Minute)
	isKnown := m.initProducer()
	for isKnown && !c.Stopped && (m.state == txnOngoing || rng.IntN(15) > 0) {
		c.pause()
		isKnown = m.describe() && m.randomStep()()
	}
	if isKnown && m.state == txnOngoing {
		isKnown = m.describe() && m.end()
	}
	if isKnown && m.describe() {
		c.retired = append(c.retired, m)
		return
	}
	c.expect(never, func() (string, bool) {
		_, code := m.sendOnce(m.initRequest(kafka.ProducerSession{ProducerID: -1, Epoch: -1}))
		if code != 0 {
			return "InitProducerId gets " + kafka.CodeName(code), false
		}
		return "", true
	})
}

func (m *txnModel) randomStep() func() bool {
	steps := []func() bool{m.write, m.write, m.write, m.write, m.write,
		m.useOldEpoch, m.useOldEpoch, m.sendInvalid, m.list}
	if m.state == txnOngoing {
		steps = append(steps, m.end, m.end, m.end, m.end, m.describeProducer, m.initProducer, m.stall,
			m.sendOldMarker, m.writeOutside)
	} else {
		steps = append(steps, m.endAgain, m.endAgain, m.initProducer, m.bumpEpoch, m.awaitExpiry)
	}
	if m.isV1 {
		steps = append(steps, m.writeWithoutAdding, m.addDeletedTopic)
	}
	return world.OneOf(m.World.Rand, steps...)
}

// sendOnce sends a request to the coordinator, and returns the first error code of the response. That is
// COORDINATOR_LOAD_IN_PROGRESS if nothing was sent, and NOT_COORDINATOR if there is no response.
func (m *txnModel) sendOnce(req kmsg.Request) (kmsg.Response, int16) {
	if m.node < 0 {
		find := kmsg.NewPtrFindCoordinatorRequest()
		find.Version = 1 + int16(m.World.Rand.IntN(3))
		find.CoordinatorType, find.CoordinatorKey = kafka.TransactionKey, m.id
		if len(m.id) > math.MaxInt16 {
			find.Version = 3
		}
		resp, err := m.script.Call(m.client, m.RandomNode(), find)
		if err == nil {
			got := resp.(*kmsg.FindCoordinatorResponse)
			m.node = kafka.NodeIndex(got.NodeID, got.ErrorCode)
		}
	}
	if m.node < 0 {
		return nil, kerr.CoordinatorLoadInProgress.Code
	}
	resp, err := m.script.Call(m.client, m.node, req)
	code := kerr.NotCoordinator.Code
	if err == nil {
		code = wire.ErrorCode(resp)
	}
	if kafka.IsCoordinatorMoved(code, nil) {
		m.node = -1
	}
	return resp, code
}

// send sends a request that must get one of these error codes, or 0. It returns nil if it does not.
func (m *txnModel) send(req kmsg.Request, want ...int16) kmsg.Response {
	for {
		resp, code := m.sendOnce(req)
		m.problem = kmsg.NameForKey(req.Key()) + " gets " + kafka.CodeName(code)
		switch {
		case slices.Contains(want, code):
			return resp
		case kafka.IsBusy(code):
			m.backOff()
			continue
		case !kafka.IsCoordinatorMoved(code, nil) && !m.isVoid():
			m.fail("%s: %s instead of %s: %.300s", m, m.problem, kafka.CodeName(want[0]), describeRequest(req))
		}
		return nil
	}
}

// change is send for a request that must succeed, and changes the state.
func (m *txnModel) change(req kmsg.Request) kmsg.Response {
	from := m.World.Now()
	resp := m.send(req, 0)
	if resp == nil || m.isVoid() {
		return nil
	}
	m.used = timeRange{from, m.World.Now()}
	return resp
}

func (m *txnModel) initRequest(s kafka.ProducerSession) *kmsg.InitProducerIDRequest {
	req := kmsg.NewPtrInitProducerIDRequest()
	req.TransactionalID, req.TransactionTimeoutMillis = &m.id, int32(m.timeout.Milliseconds())
	req.Version, req.ProducerID, req.ProducerEpoch = m.RandomVersion(req, 0), s.ProducerID, s.Epoch
	if s.ProducerID >= 0 {
		req.Version = m.RandomVersion(req, 3)
	}
	return req
}

// initProducer acts as a new process. That aborts an ongoing transaction.
func (m *txnModel) initProducer() bool {
	resp, ok := m.change(m.initRequest(kafka.ProducerSession{ProducerID: -1, Epoch: -1})).(*kmsg.InitProducerIDResponse)
	return ok && m.beginSession(kafka.ProducerSession{ProducerID: resp.ProducerID, Epoch: resp.ProducerEpoch}, txnEmpty)
}

// bumpEpoch requests the next epoch for the producer (KIP-360), and repeats the request as if the response were lost.
// Only the coordinator that has sent the response has to recognize that.
func (m *txnModel) bumpEpoch() bool {
	req, tenure := m.initRequest(m.session), m.soleTenure()
	resp, ok := m.change(req).(*kmsg.InitProducerIDResponse)
	if !ok || !m.beginSession(kafka.ProducerSession{ProducerID: resp.ProducerID, Epoch: resp.ProducerEpoch}, txnEmpty) {
		return false
	}
	resp, ok = m.send(req, 0, kerr.ProducerFenced.Code, kerr.InvalidProducerEpoch.Code).(*kmsg.InitProducerIDResponse)
	if ok && resp.ErrorCode != 0 && !m.isVoid() && !m.MayBeDeposed() && !m.MayHaveReloaded(tenure, m.soleTenure()) {
		return m.fail("%s: the same InitProducerId gets %s now", m, kafka.CodeName(resp.ErrorCode))
	}
	if ok && resp.ErrorCode == 0 &&
		m.session != (kafka.ProducerSession{ProducerID: resp.ProducerID, Epoch: resp.ProducerEpoch}) {
		return !m.isVoid() && m.fail("%s: the same InitProducerId gets epoch %d now", m, resp.ProducerEpoch)
	}
	return ok
}

// beginSession goes on with a new producer id or epoch, which no client may have had before.
func (m *txnModel) beginSession(s kafka.ProducerSession, state string) bool {
	isSameID := s.ProducerID == m.session.ProducerID
	if m.sessions[s] || s.Epoch < 0 || s.Epoch > workload.LastClientEpoch || (isSameID && s.Epoch < m.session.Epoch) {
		return m.fail("%s: the next session is %+v, which is old or cannot be fenced", m, s)
	}
	m.NoteProducerID(s.ProducerID, m.id)
	if m.session.ProducerID >= 0 {
		m.fenced = append(m.fenced, m.session)
	}
	m.sessions[s], m.session, m.sequences = true, s, map[kafka.Partition]int32{}
	m.state, m.added, m.lastEnd = state, nil, nil
	return true
}

func (m *txnModel) addRequest(s kafka.ProducerSession, parts ...kafka.Partition) *kmsg.AddPartitionsToTxnRequest {
	req := kmsg.NewPtrAddPartitionsToTxnRequest()
	req.Version, req.TransactionalID = int16(m.World.Rand.IntN(4)), m.id
	req.ProducerID, req.ProducerEpoch = s.ProducerID, s.Epoch
	for _, t := range parts {
		kafka.AddTxnPartition(req, t)
	}
	return req
}

// noteAdded notes that a request that was sent at from has added a partition.
func (m *txnModel) noteAdded(t kafka.Partition, from time.Duration) {
	if m.state != txnOngoing {
		m.state, m.began, m.lastEnd = txnOngoing, timeRange{from, m.World.Now()}, nil
		m.first, m.outcome = map[kafka.Partition]int64{}, m.newOutcome()
	}
	if !slices.Contains(m.added, t) {
		m.added = append(m.added, t)
	}
}

// produceRecord sends a record with a key of its own once. o is the outcome that the record must have.
func (m *txnModel) produceRecord(
	t kafka.Partition,
	s kafka.ProducerSession,
	sequence int32,
	o *fencingOutcome,
) produceResult {
	name, version := m.newName(), 12+int16(m.World.Rand.IntN(2))
	if m.isV1 {
		version = 3 + int16(m.World.Rand.IntN(9))
	}
	build := m.builder(s, sequence)
	build.Transactional, m.bySentData[name] = true, o
	r := record.Record{Timestamp: m.WallClock(), Key: []byte(name), Value: []byte(name)}
	if m.World.Rand.IntN(3) == 0 { // the producer must not expire while its transaction is open
		r.Timestamp -= 2 * workload.DefaultProducerExpiration.Milliseconds()
	}
	got := m.produce(t, kafka.BuildBatch(build, []record.Record{r}), version, &m.id)
	if got.ErrorCode == 0 {
		o.sent = append(o.sent, fencingRecord{t, got.BaseOffset, name})
	}
	return got
}

// write adds a record to the transaction, which begins if there is none.
func (m *txnModel) write() bool {
	t, from := world.OneOf(m.World.Rand, m.partitions...), m.World.Now()
	if m.isV1 {
		if resp := m.send(m.addRequest(m.session, t), 0, kerr.UnknownTopicOrPartition.Code); !kafka.IsSuccess(resp) {
			return false
		}
		m.noteAdded(t, from)
	}
	if _, _, known := m.client.Leader(t); !known {
		return true
	}
	o := m.outcome
	if m.state != txnOngoing {
		o = m.newOutcome()
	}
	got := m.produceRecord(t, m.session, m.sequences[t], o)
	if got.ErrorCode != 0 {
		mayHaveTimedOut := mayHavePassed(m.Env, from, m.timeout) // the batch itself may have begun the transaction
		return !mayHaveTimedOut && m.checkProduceError(t, got.ErrorCode)
	}
	m.noteAdded(t, from)
	m.outcome = o
	if _, found := m.first[t]; !found {
		m.first[t] = got.BaseOffset
	}
	m.sequences[t]++
	return true
}

// checkProduceError reports an error unless a fault can explain the code. It returns false.
func (m *txnModel) checkProduceError(t kafka.Partition, code int16) bool {
	_, isRetriable := kafka.ClassifyError(code)
	isDeposed := code == kerr.OutOfOrderSequenceNumber.Code && m.MayBeDeposed()
	if isRetriable || kafka.IsBusy(code) || isDeposed || m.isVoid() {
		return false
	}
	return m.fail("%s: a batch for %v gets %s", m, t.ForChecker(), kafka.CodeName(code))
}

func (m *txnModel) endRequest(s kafka.ProducerSession, commit bool) *kmsg.EndTxnRequest {
	req := kmsg.NewPtrEndTxnRequest()
	req.Version, req.TransactionalID, req.Commit = 5, m.id, commit
	req.ProducerID, req.ProducerEpoch = s.ProducerID, s.Epoch
	if m.isV1 {
		req.Version = int16(m.World.Rand.IntN(5))
	}
	return req
}

// end commits or aborts the transaction.
func (m *txnModel) end() bool {
	req, state := m.endRequest(m.session, m.World.Rand.IntN(3) > 0), txnAborted
	m.outcome.mayBeCommitted = req.Commit
	resp, ok := m.change(req).(*kmsg.EndTxnResponse)
	if !ok {
		return false
	}
	if req.Commit {
		state, m.outcome.isCommitted = txnCommitted, true
	}
	if !m.isV1 &&
		!m.beginSession(kafka.ProducerSession{ProducerID: resp.ProducerID, Epoch: resp.ProducerEpoch}, state) {
		return false
	}
	m.state, m.added, m.lastEnd = state, nil, req
	return true
}
