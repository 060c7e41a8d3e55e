package fencing

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/record"
	"odradek/sim/exemption"
	"odradek/sim/workload/kafka"
)

// A client of transaction.version 1 ends its transactions while a batch is on its way, as after a timeout. The
// coordinator's answer to the leader is slow, so that the marker may overtake it (KIP-890):
//
//	Produce --> leader --> coordinator: "it is in the transaction" ..........> the leader must refuse the batch
//	                 EndTxn --> coordinator --> marker --> leader
//
// The client also moves the start of the log into its transactions. Package invariant checks what remains of them.

// raceTopic has one partition. No consumer reads it.
const raceTopic = "fencing-races"

// Times of a race.
const (
	raceHeadStart         = 3 * time.Millisecond  // of the batch, at most
	raceVerificationDelay = 15 * time.Millisecond // of the coordinator's answer
)

// raceTransactions runs transactions with a new transactional id until the workload stops.
func (c *fencingClient) raceTransactions() {
	m := &txnModel{fencingClient: c, id: c.newName(), isV1: true, node: -1, timeout: time.Second}
	for !c.Stopped {
		m.race(c.racePartition)
		for range 6 {
			c.pause()
		}
	}
	c.expect(never, func() (string, bool) { return m.renewSession(), false })
}

// renewSession takes the next epoch, which aborts an ongoing transaction. It returns the problem if it cannot.
func (m *txnModel) renewSession() (problem string) {
	resp, code := m.sendOnce(m.initRequest(kafka.ProducerSession{ProducerID: -1, Epoch: -1}))
	if code != 0 {
		return "InitProducerId gets " + kafka.CodeName(code)
	}
	got := resp.(*kmsg.InitProducerIDResponse)
	m.session = kafka.ProducerSession{ProducerID: got.ProducerID, Epoch: got.ProducerEpoch}
	return ""
}

// race runs one transaction. It gives up at the first error.
func (m *txnModel) race(t kafka.Partition) {
	rng := m.World.Rand
	leader, _, isKnown := m.client.Leader(t)
	if !isKnown || m.renewSession() != "" {
		return
	}
	if _, code := m.sendOnce(m.addRequest(m.session, t)); code != 0 {
		return
	}
	coordinator, sequence, last := m.node, int32(0), int64(-1)
	for range 2 * rng.IntN(2) {
		got := m.produce(t, m.raceBatch(sequence), 9, &m.id)
		if got.ErrorCode != 0 {
			return
		}
		sequence, last = sequence+1, got.BaseOffset
	}
	late := kmsg.NewPtrProduceRequest()
	late.Version, late.Acks, late.TimeoutMillis, late.TransactionID = 3+int16(rng.IntN(9)), -1, 1000, &m.id
	kafka.AddProducePartition(late, t, m.raceBatch(sequence))
	m.World.VerificationDelay = raceVerificationDelay
	m.SendDelayed(leader, late)
	m.script.SleepBetween(0, raceHeadStart)
	m.World.VerificationDelay = 0
	if _, code := m.sendOnce(m.endRequest(m.session, rng.IntN(4) == 0)); code != 0 {
		return
	}
	m.script.SleepFor(2 * raceVerificationDelay)
	if state := m.fetchState().State; (state == txnAborted || state == txnCommitted) && m.node == coordinator {
		m.checkNothingOpen(t)
	}
	if last >= 0 && m.Params.Admin.DeleteRecordsEvery > 0 && rng.IntN(2) == 0 {
		m.deleteRecordsBefore(t, last)
	}
}

func (m *txnModel) raceBatch(sequence int32) record.Batch {
	build := m.builder(m.session, sequence)
	build.Transactional = true
	return kafka.BuildBatch(build, []record.Record{{Timestamp: m.WallClock(), Value: []byte(m.id)}})
}

// checkNothingOpen reports an error if the partition has an open transaction of the producer, although the coordinator
// has completed the last one.
func (m *txnModel) checkNothingOpen(t kafka.Partition) {
	p := m.NewestPartition(t)
	if p == nil || p.Leader < 1 || m.LosesMetadata() {
		return
	}
	req := kmsg.NewPtrDescribeProducersRequest()
	req.Topics = []kmsg.DescribeProducersRequestTopic{{Topic: t.Topic, Partitions: []int32{t.Index}}}
	leader := kafka.NodeIndex(p.Leader, 0) // the metadata may change during the call
	resp, err := m.script.Call(m.client, leader, req)
	if err != nil || m.Exempts(exemption.IncompleteState, m.Nodes[leader].WasDamaged()) {
		return
	}
	for _, x := range resp.(*kmsg.DescribeProducersResponse).Topics[0].Partitions[0].ActiveProducers {
		isOwn := x.ProducerID == m.session.ProducerID && x.ProducerEpoch == int32(m.session.Epoch)
		if isOwn && x.CurrentTxnStartOffset >= 0 {
			m.ReportError("hanging-transaction: %s has ended its transaction, but %v has one of %+v from offset %d",
				m.id, t.ForChecker(), m.session, x.CurrentTxnStartOffset)
		}
	}
}

// deleteRecordsBefore tries once to move the start of a log.
func (c *fencingClient) deleteRecordsBefore(t kafka.Partition, offset int64) {
	req := kafka.DeleteRecordsRequest(t, offset, 100)
	req.Version = 2
	c.World.NothingDeleted = false
	if _, err := c.callLeader(t, req); err != nil {
		c.client.SetLeaderStale(t)
	}
}
