package groupmodel

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
)

// modelProducer commits offsets of a modelClient in transactions. It writes no records.
type modelProducer struct {
	env  *client.Env
	link *coordinatorLink

	transactionalID string // "": start is needed
	session         kafka.ProducerSession
	isV1            bool // it uses transaction.version 1 or 0
	node            int  // index of its coordinator; -1: unknown
	mayBeLate       bool // a request may arrive again, and end a later transaction
}

// modelTxnTimeout is longer than all faults of a run.
const modelTxnTimeout = 10 * time.Minute

// start begins to use a new transactional id. It reports whether it has succeeded.
func (p *modelProducer) start(transactionalID string) bool {
	p.transactionalID, p.isV1, p.node, p.mayBeLate = transactionalID, p.env.OneIn(2), -1, false
	return p.initSession()
}

// addGroup reports whether the transaction can commit offsets for a group.
func (p *modelProducer) addGroup(group string) bool {
	if !p.isV1 {
		return !p.mayBeLate
	}
	req := &kmsg.AddOffsetsToTxnRequest{
		TransactionalID: p.transactionalID, ProducerID: p.session.ProducerID, ProducerEpoch: p.session.Epoch,
		Group: group,
	}
	req.Version = p.env.RandomVersion(req, 0)
	return kafka.FirstErrorCode(p.callCoordinator(req)) == 0 && !p.mayBeLate
}

// callCoordinator repeats a request until the coordinator of the transactional id has handled it.
func (p *modelProducer) callCoordinator(req kmsg.Request) kmsg.Response {
	for ; ; p.link.sleep(client.RetryAfter) {
		p.link.lastRequest = kmsg.NameForKey(req.Key())
		if p.node < 0 {
			p.node = p.link.lookUpCoordinator(p.transactionalID, kafka.TransactionKey)
		}
		resp, err := p.link.call(p.node, req)
		code := int16(0)
		if err == nil {
			code = kafka.FirstErrorCode(resp)
		}
		if client.MayHaveTakenEffect(code, err) || err != nil {
			p.node, p.mayBeLate = -1, true
		} else if !kafka.IsBusy(code) {
			return resp
		}
	}
}

// initSession gets a new epoch, which aborts an open transaction. It reports whether it has succeeded.
func (p *modelProducer) initSession() bool {
	req := kmsg.NewPtrInitProducerIDRequest()
	req.Version, req.TransactionalID = p.env.RandomVersion(req, 0), &p.transactionalID
	req.TransactionTimeoutMillis = int32(modelTxnTimeout.Milliseconds())
	resp := p.callCoordinator(req).(*kmsg.InitProducerIDResponse)
	p.session = kafka.ProducerSession{ProducerID: resp.ProducerID, Epoch: resp.ProducerEpoch}
	return resp.ErrorCode == 0
}

// discard aborts what is open, and stops using the transactional id.
func (p *modelProducer) discard() {
	for !p.initSession() {
		p.link.sleep(client.RetryAfter)
	}
	p.transactionalID = ""
}

// commitRequest returns a request with the same sender and offsets. Its first versions do not name the member.
func (p *modelProducer) commitRequest(plain *kmsg.OffsetCommitRequest) *kmsg.TxnOffsetCommitRequest {
	req := &kmsg.TxnOffsetCommitRequest{
		TransactionalID: p.transactionalID, ProducerID: p.session.ProducerID, ProducerEpoch: p.session.Epoch,
		Group: plain.Group, MemberID: plain.MemberID, InstanceID: plain.InstanceID, Generation: plain.Generation,
	}
	switch {
	case !p.isV1:
		req.Version = p.env.RandomVersion(req, 5)
	case req.MemberID == "":
		req.Version = int16(p.env.World.Rand.IntN(5))
	default:
		req.Version = int16(3 + p.env.World.Rand.IntN(2))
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
		TransactionalID: p.transactionalID, ProducerID: p.session.ProducerID, ProducerEpoch: p.session.Epoch,
		Version: 5, Commit: commits,
	}
	if p.isV1 {
		req.Version = int16(p.env.World.Rand.IntN(5))
	}
	resp := p.callCoordinator(req).(*kmsg.EndTxnResponse)
	if !p.isV1 {
		p.session = kafka.ProducerSession{ProducerID: resp.ProducerID, Epoch: resp.ProducerEpoch}
	}
	return resp.ErrorCode == 0
}
