package workload

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// modelProducer commits offsets of a modelClient in transactions. It writes no records.
type modelProducer struct {
	env  *environment
	link *coordinatorLink

	transactionalID string // "": start is needed
	session         txnSession
	isV1            bool // it uses transaction.version 1 or 0
	node            int  // index of its coordinator; -1: unknown
	mayBeLate       bool // a request may arrive again, and end a later transaction
}

// modelTxnTimeout is longer than all faults of a run.
const modelTxnTimeout = 10 * time.Minute

// start begins to use a new transactional id. It reports whether it has succeeded.
func (p *modelProducer) start(transactionalID string) bool {
	p.transactionalID, p.isV1, p.node, p.mayBeLate = transactionalID, p.env.oneIn(2), -1, false
	return p.initSession()
}

// addGroup reports whether the transaction can commit offsets for a group.
func (p *modelProducer) addGroup(group string) bool {
	if !p.isV1 {
		return !p.mayBeLate
	}
	req := &kmsg.AddOffsetsToTxnRequest{
		TransactionalID: p.transactionalID, ProducerID: p.session.producerID, ProducerEpoch: p.session.epoch,
		Group: group,
	}
	req.Version = p.env.randomVersion(req, 0)
	return firstErrorCode(p.callCoordinator(req)) == 0 && !p.mayBeLate
}

// callCoordinator repeats a request until the coordinator of the transactional id has handled it.
func (p *modelProducer) callCoordinator(req kmsg.Request) kmsg.Response {
	for ; ; p.link.sleep(retryAfter) {
		p.link.lastRequest = kmsg.NameForKey(req.Key())
		if p.node < 0 {
			p.node = p.link.lookUpCoordinator(p.transactionalID, transactionKey)
		}
		resp, err := p.link.call(p.node, req)
		code := int16(0)
		if err == nil {
			code = firstErrorCode(resp)
		}
		if mayHaveTakenEffect(code, err) || err != nil {
			p.node, p.mayBeLate = -1, true
		} else if !isBusy(code) {
			return resp
		}
	}
}

// initSession gets a new epoch, which aborts an open transaction. It reports whether it has succeeded.
func (p *modelProducer) initSession() bool {
	req := kmsg.NewPtrInitProducerIDRequest()
	req.Version, req.TransactionalID = p.env.randomVersion(req, 0), &p.transactionalID
	req.TransactionTimeoutMillis = int32(modelTxnTimeout.Milliseconds())
	resp := p.callCoordinator(req).(*kmsg.InitProducerIDResponse)
	p.session = txnSession{resp.ProducerID, resp.ProducerEpoch}
	return resp.ErrorCode == 0
}

// discard aborts what is open, and stops using the transactional id.
func (p *modelProducer) discard() {
	for !p.initSession() {
		p.link.sleep(retryAfter)
	}
	p.transactionalID = ""
}

// commitRequest returns a request with the same sender and offsets. Its first versions do not name the member.
func (p *modelProducer) commitRequest(plain *kmsg.OffsetCommitRequest) *kmsg.TxnOffsetCommitRequest {
	req := &kmsg.TxnOffsetCommitRequest{
		TransactionalID: p.transactionalID, ProducerID: p.session.producerID, ProducerEpoch: p.session.epoch,
		Group: plain.Group, MemberID: plain.MemberID, InstanceID: plain.InstanceID, Generation: plain.Generation,
	}
	switch {
	case !p.isV1:
		req.Version = p.env.randomVersion(req, 5)
	case req.MemberID == "":
		req.Version = int16(p.env.w.Rand.IntN(5))
	default:
		req.Version = int16(3 + p.env.w.Rand.IntN(2))
	}
	for _, t := range plain.Topics {
		row := kmsg.TxnOffsetCommitRequestTopic{Topic: t.Topic, TopicID: t.TopicID}
		for _, x := range t.Partitions {
			row.Partitions = append(row.Partitions, kmsg.TxnOffsetCommitRequestTopicPartition{
				Partition: x.Partition, Offset: x.Offset, LeaderEpoch: x.LeaderEpoch, Metadata: x.Metadata})
		}
		req.Topics = append(req.Topics, row)
	}
	return req
}

// end commits or aborts the transaction, and reports whether that was acknowledged.
func (p *modelProducer) end(commits bool) bool {
	req := &kmsg.EndTxnRequest{
		TransactionalID: p.transactionalID, ProducerID: p.session.producerID, ProducerEpoch: p.session.epoch,
		Version: 5, Commit: commits,
	}
	if p.isV1 {
		req.Version = int16(p.env.w.Rand.IntN(5))
	}
	resp := p.callCoordinator(req).(*kmsg.EndTxnResponse)
	if !p.isV1 {
		p.session = txnSession{resp.ProducerID, resp.ProducerEpoch}
	}
	return resp.ErrorCode == 0
}
