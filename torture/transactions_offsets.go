package torture

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/checker"
)

// stableOffsetsVersion is the first version of OffsetFetch that does not return an offset while a transaction may
// replace it (KIP-447).
const stableOffsetsVersion = 7

// addOffset commits the number of a transaction within it, as the offset of the producer's partition. The operation
// that it returns ends with the transaction. It is nil if the offset was not sent.
func (p *transactionalProducer) addOffset(txn int64) (*checker.Op, error) {
	id, epoch, err := p.client.ProducerID(p.connected)
	if err != nil {
		return nil, err
	}
	add := &kmsg.AddOffsetsToTxnRequest{TransactionalID: p.id, ProducerID: id, ProducerEpoch: epoch, Group: p.topic}
	resp, err := p.request(p.connected, p.client, add)
	if err != nil {
		return nil, err
	}
	if err := kerr.ErrorForCode(resp.(*kmsg.AddOffsetsToTxnResponse).ErrorCode); err != nil {
		return nil, err
	}
	if err := p.findCoordinator(p.connected); err != nil {
		return nil, err
	}
	op := p.newOp(checker.OffsetCommitOp, p.partition(p.index))
	op.Offset, op.Metadata = txn, fmt.Sprint(txn)
	partition := kmsg.NewTxnOffsetCommitRequestTopicPartition()
	partition.Partition, partition.Offset, partition.Metadata = p.index, op.Offset, &op.Metadata
	req := kmsg.NewPtrTxnOffsetCommitRequest()
	req.TransactionalID, req.ProducerID, req.ProducerEpoch, req.Group = p.id, id, epoch, p.topic
	req.Topics = []kmsg.TxnOffsetCommitRequestTopic{
		{Topic: p.topic, TopicID: p.topicID, Partitions: []kmsg.TxnOffsetCommitRequestTopicPartition{partition}},
	}
	_, err = call(p.connected, p.member, req, 0, func(r *kmsg.TxnOffsetCommitResponse) int16 {
		if len(r.Topics) != 1 || len(r.Topics[0].Partitions) != 1 {
			return kerr.UnknownServerError.Code
		}
		return r.Topics[0].Partitions[0].ErrorCode
	})
	return &op, err
}

// readOutcome waits until the transaction of a commit has ended, and returns its outcome as the committed offset
// shows it. If the transaction may be open, it fences its producer, so that the coordinator ends it.
func (p *transactionalProducer) readOutcome(commit *checker.Op, mayBeOpen bool) checker.Outcome {
	for {
		if mayBeOpen {
			fence := kmsg.NewPtrInitProducerIDRequest()
			fence.TransactionalID, fence.TransactionTimeoutMillis = &p.id, int32(transactionTimeout.Milliseconds())
			resp, err := p.request(p.connected, p.client, fence)
			mayBeOpen = err != nil || resp.(*kmsg.InitProducerIDResponse).ErrorCode != 0
		}
		offset, err := p.fetchOffset(p.connected, p.index)
		switch {
		case err == nil && offset == commit.Offset:
			return checker.OK
		case err == nil && int64(p.coordinator) == commit.Aux2:
			return checker.Fail
		case err == nil: // another node may be a deposed coordinator, which never had the commit
			return checker.Indeterminate
		}
		p.progress.fail(err)
		if !sleep(p.running, p.pollPause()) {
			return checker.Indeterminate
		}
	}
}
