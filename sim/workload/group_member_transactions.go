package workload

import (
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
)

// Members of a transactional group consume, transform and produce (KIP-447). For each record that they
// have read they write one to TxnTopic, and commit the offset in the same transaction:
//
//	fetch -> Produce -> [AddOffsetsToTxn] -> TxnOffsetCommit -> EndTxn -> next offsets, or back to the last commit
//
// At the end of the run each input record must have exactly one output record.

// txnSource is the input record from which a group made an output record.
type txnSource struct {
	group  string
	at     topicPartition
	offset int64
}

// txnOffset is the offset that a transaction commits for a group.
type txnOffset struct {
	committer
	partition topicPartition
	offset    int64
	metadata  string
	id        checker.ID
	recorded  bool  // the commit is in the history
	added     bool  // V1: AddOffsetsToTxn has succeeded
	done      bool  // the group coordinator has accepted the offset
	code      int16 // the error with which it refused the offset
}

// newTransactionalProducer returns the producer with which a member of a transactional group commits.
func (m *member) newTransactionalProducer(k txnProducerParams) *txnProducer {
	name := fmt.Sprintf("%s-%d", m.group.name, m.process)
	p := m.newTxnProducer(k, &transactionalID{name: name, processes: 1}, "txn-"+name)
	p.isDriven = true
	p.start()
	return p
}

// skipInputs notes records that the leader has deleted before the member read them. They need no output,
// even if they come back with another leader because DeleteRecords was not acknowledged.
func (m *member) skipInputs(at topicPartition, from, to int64) {
	for offset := from; offset < to; offset++ {
		m.txns.skipped[txnSource{m.group.name, at, offset}] = true
	}
}

// commitInTransaction writes the output for the records that were read since the last commit, and commits
// the position of the partition.
func (m *member) commitInTransaction(x *cursor) {
	p := m.producer
	if !p.isIdle {
		p.w.After(p.w.RandomDuration(retryAfter/2, retryAfter), m.step)
		return
	}
	t, to := p.newTransaction(), p.txns.partitions[int(x.index)%len(p.txns.partitions)]
	for from := m.inputs[x.topicPartition]; len(from) > 0; { // few batches, so that the member keeps its session
		n := len(from) - p.w.Rand.IntN((len(from)+1)/2)
		records := p.values.newRecords(p.w.Rand, n, p.wallClock(), 0)
		for i, r := range records {
			source := txnSource{m.group.name, x.topicPartition, from[i]}
			p.txns.sources[checkerRecord(r, 0).Value] = source
			p.txns.mixed[source] = p.txns.mixed[source] || t.mayMix
		}
		p.addBatch(t, to, records)
		from = from[n:]
	}
	*m.commits++
	t.allowed = len(t.batches)
	t.offset = &txnOffset{
		committer: m.committer,
		partition: x.topicPartition,
		offset:    x.position,
		metadata:  fmt.Sprintf("%d-%d", m.process, *m.commits),
	}
	t.onEnd = func(outcome checker.Outcome) { m.handleEnd(x, t, outcome) }
	p.isIdle = false
	p.step()
}

// handleEnd continues after a transaction. Unless it was committed, the member goes back to the committed
// offset.
func (m *member) handleEnd(x *cursor, t *transaction, outcome checker.Outcome) {
	m.node = t.offset.node
	if outcome == checker.OK && !t.mayMix {
		m.committedOffsets[x.topicPartition] = t.offset.offset
		delete(m.inputs, x.topicPartition)
		// as the next owner of the partition would, perhaps before the markers are written
		if !m.ended && m.node >= 0 && m.producer.oneIn(5) {
			delete(m.committedOffsets, x.topicPartition)
			m.lookUpCommit(x)
			return
		}
		m.schedule(m.w.RandomDuration(time.Microsecond, m.group.params.Interval))
		return
	}
	delete(m.committedOffsets, x.topicPartition)
	m.handleError(t.offset.code, nil)
}

// commitOffset sends the offset of a transaction to the group's coordinator.
func (p *txnProducer) commitOffset(t *transaction) {
	o := t.offset
	switch {
	case p.params.V1 && !o.added:
		p.addOffsets(t)
		return
	case o.node < 0:
		o.findCoordinator(p.step)
		return
	}
	if !o.recorded {
		o.recorded = true
		o.id = p.history.InvokeOffsetCommit(o.process, p.now(), o.partition.forChecker(),
			checker.Commit{Membership: o.membership, Node: int64(o.node), Offset: o.offset, Metadata: o.metadata})
	}
	o.client.send(o.node, p.offsetRequest(o), false, func(resp kmsg.Response, err error) {
		code := int16(0)
		if err == nil {
			code = resp.(*kmsg.TxnOffsetCommitResponse).Topics[0].Partitions[0].ErrorCode
		}
		p.mayBeRepeated = p.mayBeRepeated || mayHaveTakenEffect(code, err)
		switch {
		case isCoordinatorMoved(code, err):
			o.node = -1
		case code == 0:
			o.done = true
			p.step()
			return
		case isFenced(code):
			p.checkFenced(t, code)
			p.abandon(t, errorText(code, nil))
			return
		case !isBusy(code) && code != kerr.NotEnoughReplicas.Code:
			o.code, t.failed = code, true
		}
		p.retry()
	})
}

// offsetRequest returns the TxnOffsetCommit for an offset. Its first versions do not name the member.
func (p *txnProducer) offsetRequest(o *txnOffset) *kmsg.TxnOffsetCommitRequest {
	req := kmsg.NewPtrTxnOffsetCommitRequest()
	req.Version = 5
	if p.params.V1 {
		req.Version = 3 + int16(p.w.Rand.IntN(2))
	}
	req.TransactionalID, req.ProducerID, req.ProducerEpoch = p.id.name, p.producerID, p.epoch
	req.Group, req.MemberID, req.Generation = o.membership.Group, o.membership.MemberID, o.membership.Generation
	if o.membership.InstanceID != "" {
		req.InstanceID = &o.membership.InstanceID
	}
	t := kmsg.NewTxnOffsetCommitRequestTopic()
	t.Topic = o.partition.topic
	x := kmsg.NewTxnOffsetCommitRequestTopicPartition()
	x.Partition, x.Offset, x.Metadata = o.partition.index, o.offset, &o.metadata
	t.Partitions = append(t.Partitions, x)
	req.Topics = append(req.Topics, t)
	return req
}

// addOffsets adds the group's offsets to the transaction, as clients of V1 do.
func (p *txnProducer) addOffsets(t *transaction) {
	req := kmsg.NewPtrAddOffsetsToTxnRequest()
	req.Version = p.randomVersion(req, 0)
	req.TransactionalID = p.id.name
	req.ProducerID = p.producerID
	req.ProducerEpoch = p.epoch
	req.Group = t.offset.membership.Group
	p.client.send(p.node, req, false, func(resp kmsg.Response, err error) {
		code := int16(0)
		if err == nil {
			code = resp.(*kmsg.AddOffsetsToTxnResponse).ErrorCode
		}
		p.mayBeRepeated = p.mayBeRepeated || mayHaveTakenEffect(code, err)
		switch {
		case isCoordinatorMoved(code, err):
			p.node = -1
		case code == 0:
			t.offset.added = true
			p.step()
			return
		case isFenced(code):
			p.checkFenced(t, code)
			p.abandon(t, errorText(code, nil))
			return
		case !isBusy(code):
			p.reportError("%s got %v for AddOffsetsToTxn", p.client.name, errorText(code, nil))
		}
		p.retry()
	})
}

// finishOffset records the outcome of a transaction's offset.
func (p *txnProducer) finishOffset(o *txnOffset, outcome checker.Outcome, reason string) {
	switch {
	case o == nil || !o.recorded:
	case outcome == checker.OK:
		p.history.OK(o.id, p.now())
	case outcome == checker.Fail:
		p.history.Fail(o.id, p.now(), reason)
	default:
		p.history.Indeterminate(o.id, p.now(), reason)
	}
}
