package fencing

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/record"
	"odradek/sim/workload/kafka"
	"odradek/sim/world"
)

// The steps of a txnModel in this file must not change the state of the transactional id, except addDeletedTopic.

func describeRequest(req kmsg.Request) string { return fmt.Sprintf("%+v", req) }

// endAgain sends EndTxn without an ongoing transaction. Only a repetition of the last one succeeds.
func (m *txnModel) endAgain() bool {
	if m.lastEnd == nil {
		return m.send(m.endRequest(m.session, true), kerr.InvalidTxnState.Code) != nil
	}
	req := *m.lastEnd
	if m.World.Rand.IntN(2) == 0 {
		req.Commit = !req.Commit
		return m.send(&req, kerr.InvalidTxnState.Code) != nil
	}
	resp, ok := m.send(&req, 0).(*kmsg.EndTxnResponse)
	if ok && !m.isV1 && m.session != (kafka.ProducerSession{ProducerID: resp.ProducerID, Epoch: resp.ProducerEpoch}) {
		return !m.isVoid() && m.fail("%s: the same EndTxn gets epoch %d now", m, resp.ProducerEpoch)
	}
	return ok
}

// useOldEpoch sends a request of a fenced producer. With the last of them, EndTxn and InitProducerId may count as
// repetitions.
func (m *txnModel) useOldEpoch() bool {
	if len(m.fenced) == 0 {
		return true
	}
	rng, t := m.World.Rand, world.OneOf(m.World.Rand, m.partitions...)
	age := min(1+rng.IntN(3), len(m.fenced))
	s := m.fenced[len(m.fenced)-age]
	var req kmsg.Request = m.addRequest(s, t)
	firstVersion := int16(2) // that has the error PRODUCER_FENCED
	switch kind := rng.IntN(5); {
	case kind == 0:
		return m.expectRefusedRecord(t, s, 0, kerr.InvalidProducerEpoch, kerr.InvalidProducerIDMapping)
	case kind == 1 && (age > 1 || m.state == txnOngoing):
		req = m.endRequest(s, rng.IntN(2) == 0)
	case kind == 2 && age > 1:
		req, firstVersion = m.initRequest(s), 4
	case kind == 3:
		req = &kmsg.AddOffsetsToTxnRequest{Version: int16(rng.IntN(5)), TransactionalID: m.id, Group: m.id,
			ProducerID: s.ProducerID, ProducerEpoch: s.Epoch}
	}
	want := kerr.ProducerFenced.Code
	switch {
	case s.ProducerID != m.session.ProducerID && req.Key() != kmsg.InitProducerID.Int16():
		want = kerr.InvalidProducerIDMapping.Code
	case req.GetVersion() < firstVersion:
		want = kerr.InvalidProducerEpoch.Code
	}
	return m.send(req, want, kerr.UnknownTopicOrPartition.Code) != nil
}

// expectRefusedRecord sends a record that must get one of these errors, and must never be visible.
func (m *txnModel) expectRefusedRecord(
	t kafka.Partition,
	s kafka.ProducerSession,
	sequence int32,
	want ...*kerr.Error,
) bool {
	if _, _, known := m.client.Leader(t); !known {
		return true
	}
	code := m.produceRecord(t, s, sequence, m.newOutcome()).ErrorCode
	switch {
	case code == 0:
		return m.fail("%s: %v accepts a batch of %+v instead of %s", m, t.ForChecker(), s, want[0].Message)
	case slices.Contains(want, kerr.TypedErrorForCode(code)):
		return true
	}
	return m.checkProduceError(t, code)
}

// writeWithoutAdding writes to a partition that is not in the transaction. No marker would follow (KIP-890).
func (m *txnModel) writeWithoutAdding() bool {
	t := world.OneOf(m.World.Rand, m.partitions...)
	if slices.Contains(m.added, t) {
		return true
	}
	return m.expectRefusedRecord(t, m.session, m.sequences[t], kerr.InvalidTxnState, kerr.TransactionAbortable)
}

// writeOutside sends the next batch for a partition of the transaction without the transactional flag.
func (m *txnModel) writeOutside() bool {
	t := world.OneOf(m.World.Rand, m.added...)
	if _, hasRecords := m.first[t]; !hasRecords {
		return true
	}
	r := record.Record{Timestamp: m.WallClock(), Key: []byte{0}}
	b := kafka.BuildBatch(m.builder(m.session, m.sequences[t]), []record.Record{r})
	code := m.produce(t, b, 9, nil).ErrorCode
	if code == 0 {
		return !m.isVoid() && m.fail("%s: %v accepts a batch outside of the open transaction", m, t.ForChecker())
	}
	return code == kerr.InvalidTxnState.Code || m.checkProduceError(t, code)
}

// sendOldMarker sends an abort marker for the open transaction, as a deposed coordinator would. It has an older epoch
// of the producer or of the coordinator than the partition knows. Compaction may remove the marker with the latter.
func (m *txnModel) sendOldMarker() bool {
	t, known := world.OneOf(m.World.Rand, m.added...), int32(-1)
	if _, hasRecords := m.first[t]; !hasRecords || t.Topic != fencingTopic {
		return true
	}
	isKnown := m.expectProducer(t, m.session.ProducerID, m.isVoid, func(p kafka.ActiveProducer) bool {
		known = p.CoordinatorEpoch
		return p.CurrentTxnStartOffset == m.first[t]
	})
	marker := kmsg.WriteTxnMarkersRequestMarker{
		ProducerID: m.session.ProducerID, ProducerEpoch: m.session.Epoch, CoordinatorEpoch: known,
		Topics: []kmsg.WriteTxnMarkersRequestMarkerTopic{{Topic: t.Topic, Partitions: []int32{t.Index}}},
	}
	switch {
	case isKnown && known >= 0 && m.World.Rand.IntN(2) == 0:
		marker.CoordinatorEpoch--
	case isKnown && marker.ProducerEpoch > 0:
		marker.ProducerEpoch--
	default:
		return isKnown
	}
	req := &kmsg.WriteTxnMarkersRequest{Version: 1, Markers: []kmsg.WriteTxnMarkersRequestMarker{marker}}
	resp, err := m.callLeader(t, req)
	if err == nil && kafka.IsSuccess(resp) {
		return m.fail("%s: %v accepts the marker %+v", m, t.ForChecker(), marker)
	}
	return true
}

// sendInvalid sends a request with an invalid timeout, id or partition.
func (m *txnModel) sendInvalid() bool {
	init, end := m.initRequest(kafka.ProducerSession{ProducerID: -1, Epoch: -1}), m.endRequest(m.session, true)
	switch m.World.Rand.IntN(5) {
	case 0:
		limit := m.Setting(config.TransactionMaxTimeoutMs).Milliseconds()
		init.TransactionTimeoutMillis = world.OneOf(m.World.Rand, 0, -1, int32(limit)+1)
		return m.send(init, kerr.InvalidTransactionTimeout.Code) != nil
	case 1:
		end.ProducerID += firstUnusedID
		return m.send(end, kerr.InvalidProducerIDMapping.Code) != nil
	case 2:
		end.ProducerEpoch++
		return m.send(end, kerr.ProducerFenced.Code, kerr.InvalidProducerEpoch.Code) != nil
	case 3:
		return m.useInvalidID()
	}
	t := world.OneOf(m.World.Rand, m.partitions...)
	missing := kafka.Partition{Topic: t.Topic, Index: 1000}
	return m.send(m.addRequest(m.session, t, missing),
		kerr.OperationNotAttempted.Code, kerr.UnknownTopicOrPartition.Code) != nil
}

// useInvalidID sends a request with a transactional id that is empty, or too long for a string in the log.
func (m *txnModel) useInvalidID() bool {
	other := *m
	other.id = ""
	if m.World.Rand.IntN(2) == 0 {
		other.id, other.node = strings.Repeat("x", 1<<15), -1
	}
	init, end := other.initRequest(kafka.ProducerSession{ProducerID: -1, Epoch: -1}), other.endRequest(m.session, true)
	init.Version, end.Version = 4, 4
	describe := &kmsg.DescribeTransactionsRequest{TransactionalIDs: []string{other.id}}
	resp, code := other.sendOnce(world.OneOf[kmsg.Request](m.World.Rand, init, end, describe))
	return code != 0 || m.fail("a transactional id of %d bytes gets %.300s", len(other.id), fmt.Sprint(resp))
}

// addDeletedTopic sometimes adds a topic to the transaction, deletes it, and ends the transaction. The other partitions
// must get their markers.
func (m *txnModel) addDeletedTopic() bool {
	if m.state != txnOngoing || m.LosesMetadata() || m.World.Rand.IntN(4) > 0 {
		return true
	}
	t := kafka.Partition{Topic: m.newName()}
	create := kmsg.NewPtrCreateTopicsRequest()
	create.Version, create.TimeoutMillis = 5, 1000
	create.Topics = []kmsg.CreateTopicsRequestTopic{
		{Topic: t.Topic, NumPartitions: 1, ReplicationFactor: m.Conditions.Cluster.Replicas},
	}
	create.Topics[0].Configs = []kmsg.CreateTopicsRequestTopicConfig{
		{Name: "min.insync.replicas", Value: new(fmt.Sprint(m.Conditions.Cluster.MinISR))},
	}
	resp, err := m.script.Call(m.client, m.node, create)
	if err != nil || !kafka.IsSuccess(resp) {
		return true
	}
	resp = m.send(m.addRequest(m.session, t), 0, kerr.UnknownTopicOrPartition.Code)
	if !kafka.IsSuccess(resp) {
		return resp != nil
	}
	m.noteAdded(t, m.World.Now())
	remove := &kmsg.DeleteTopicsRequest{Version: 5, TimeoutMillis: 1000, TopicNames: []string{t.Topic}}
	m.SendDelayed(m.RandomNode(), remove)
	m.script.SleepBetween(0, 20*time.Millisecond)
	return m.end()
}
