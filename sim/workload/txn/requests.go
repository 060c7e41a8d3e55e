package txn

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
)

// findCoordinator looks up the coordinator of the transactional id.
func (p *txnProducer) findCoordinator() {
	req := kmsg.NewPtrFindCoordinatorRequest()
	req.Version = p.RandomVersion(req, 4)
	req.CoordinatorType, req.CoordinatorKeys = kafka.TransactionKey, []string{p.id.name}
	resp, err := p.script.Call(p.client, p.RandomNode(), req)
	if err == nil {
		x := resp.(*kmsg.FindCoordinatorResponse).Coordinators[0]
		p.node = kafka.NodeIndex(x.NodeID, x.ErrorCode)
	}
	if p.node < 0 {
		p.retry()
	}
}

// initProducerID requests a producer id. If the producer only needs a new epoch, the request names the
// present one, and is refused if there is another producer since (KIP-360).
func (p *txnProducer) initProducerID() {
	req := kmsg.NewPtrInitProducerIDRequest()
	req.Version = p.RandomVersion(req, 0)
	req.TransactionalID = &p.id.name
	req.TransactionTimeoutMillis = int32(p.timeout.Milliseconds())
	req.ProducerID, req.ProducerEpoch = -1, -1
	if p.bumpsEpoch {
		req.Version = max(req.Version, 3)
		req.ProducerID, req.ProducerEpoch = p.producerID, p.epoch
	} else {
		p.usedAt = p.World.Now()
	}
	resp, err := p.script.Call(p.client, p.node, req)
	code := int16(0)
	if err == nil {
		code = resp.(*kmsg.InitProducerIDResponse).ErrorCode
	}
	p.id.mayBeRenewed = p.id.mayBeRenewed || client.MayHaveTakenEffect(code, err)
	switch {
	case kafka.IsCoordinatorMoved(code, err):
		p.node = -1
	case code == 0:
		got := resp.(*kmsg.InitProducerIDResponse)
		p.useSession(kafka.ProducerSession{ProducerID: got.ProducerID, Epoch: got.ProducerEpoch})
		return
	case kafka.IsFenced(code):
		p.forgetProducer()
	case !kafka.IsBusy(code):
		p.ReportError("%s got %v for InitProducerId", p.client.Name, kafka.ErrorText(code, nil))
	}
	p.retry()
}

// addPartitions adds the partitions of the next batches to the transaction, as clients of V1 do.
func (p *txnProducer) addPartitions(t *transaction) {
	req := kmsg.NewPtrAddPartitionsToTxnRequest()
	req.Version = min(p.RandomVersion(req, 0), 3)
	req.TransactionalID, req.ProducerID, req.ProducerEpoch = p.id.name, p.producerID, p.epoch
	until := t.allowed
	for _, b := range t.batches[t.added:until] {
		kafka.AddTxnPartition(req, b.Partition)
	}
	resp, err := p.script.Call(p.client, p.node, req)
	code := int16(0)
	if err == nil {
		code = resp.(*kmsg.AddPartitionsToTxnResponse).Topics[0].Partitions[0].ErrorCode
	}
	p.mayBeRepeated = p.mayBeRepeated || client.MayHaveTakenEffect(code, err)
	switch {
	case kafka.IsCoordinatorMoved(code, err):
		p.node = -1
	case code == 0:
		t.added = until
		return
	case kafka.IsFenced(code):
		p.checkFenced(t, code)
		p.abandon(t, kafka.ErrorText(code, nil))
		return
	case code == kerr.UnknownTopicOrPartition.Code, code == kerr.OperationNotAttempted.Code: // old metadata
	case !kafka.IsBusy(code):
		p.ReportError("%s got %v for AddPartitionsToTxn", p.client.Name, kafka.ErrorText(code, nil))
	}
	p.retry()
}

// endRequest returns an EndTxn request of the client's generation.
func (p *txnProducer) endRequest(commit bool) *kmsg.EndTxnRequest {
	req := kmsg.NewPtrEndTxnRequest()
	req.Version = 5
	if p.params.V1 {
		req.Version = int16(p.World.Rand.IntN(5))
	}
	req.TransactionalID, req.ProducerID, req.ProducerEpoch, req.Commit = p.id.name, p.producerID, p.epoch, commit
	return req
}

// endTxn sends EndTxn, and repeats it until the outcome is known.
func (p *txnProducer) endTxn(t *transaction) {
	t.commitSent = t.commitSent || t.commit
	send, _ := p.connectionTo(p.node)
	resp, err := p.call(send, p.endRequest(t.commit))
	code := int16(0)
	if err == nil {
		code = resp.(*kmsg.EndTxnResponse).ErrorCode
	}
	if client.MayHaveTakenEffect(code, err) {
		t.endMayFollow, p.mayBeRepeated = true, true
	}
	switch {
	case kafka.IsCoordinatorMoved(code, err):
		p.node = -1
		p.retry()
	case code == 0:
		p.ended(t, resp.(*kmsg.EndTxnResponse))
	case kafka.IsBusy(code):
		p.retry()
	case kafka.IsFenced(code), code == kerr.InvalidTxnState.Code: // as for any transaction that has ended otherwise
		p.checkFenced(t, code)
		p.abandon(t, kafka.ErrorText(code, nil))
	default:
		p.ReportError("%s got %v for EndTxn", p.client.Name, kafka.ErrorText(code, nil))
		p.abandon(t, kafka.ErrorText(code, nil))
	}
}

// ended continues with the next transaction after EndTxn has succeeded.
func (p *txnProducer) ended(t *transaction, resp *kmsg.EndTxnResponse) {
	if !t.mayMix {
		p.usedAt = t.started
	}
	t.committed = t.commit
	if t.committed {
		p.finish(t, checker.OK, "")
	} else {
		p.finish(t, checker.Fail, "aborted")
	}
	switch {
	case !p.params.V1:
		p.useSession(kafka.ProducerSession{ProducerID: resp.ProducerID, Epoch: resp.ProducerEpoch})
	case t.failed:
		p.bumpsEpoch = true // the sequence numbers of the failed batches may or may not be used
	}
	p.script.SleepBetween(0, p.params.Interval)
}
