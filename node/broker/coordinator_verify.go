package broker

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/coordinator"
	"odradek/node/meta"
	"odradek/node/partition"
	"odradek/node/replicas"
)

// verifyTransaction sends an AddPartitionsToTxn request for the partition of a replica to the coordinator
// of the transaction.
func (cs *coordinators) verifyTransaction(
	r *replicas.Replica, x *replicas.Transaction, p partition.Producer, done func(error),
) {
	to, ok := cs.topics.partition(meta.TransactionsTopic, x.ID)
	if !ok || (!x.Adds && cs.isDeposed(to, r, p)) {
		done(errUnverified)
		return
	}
	req := coordinator.NewAddPartitionRequest(r.Topic(), r.Key().Index, kmsg.AddPartitionsToTxnRequestTransaction{
		TransactionalID: x.ID, ProducerID: p.ID, ProducerEpoch: p.Epoch, VerifyOnly: !x.Adds,
	})
	cs.leaderClient.Send(coordinator.Partition(to), req, func(resp kmsg.Response, err error) {
		var code int16
		if err == nil {
			code = addedPartitionError(resp.(*kmsg.AddPartitionsToTxnResponse))
		}
		done(verificationError(x, code, err))
	})
}

// isDeposed reports whether a replica has a marker of a producer from a later coordinator than the one in this node's
// metadata. The earlier one may not know that the transaction has ended, and would confirm a delayed batch. With
// transaction.version 2 the marker's producer epoch fences such a batch.
func (cs *coordinators) isDeposed(key meta.PartitionKey, r *replicas.Replica, p partition.Producer) bool {
	return cs.image.Partition(key).LeaderEpoch < r.Log().Producers().CoordinatorEpoch(p.ID)
}

// addedPartitionError returns the error code of the only partition in a response.
func addedPartitionError(resp *kmsg.AddPartitionsToTxnResponse) int16 {
	for _, x := range resp.Transactions {
		for _, t := range x.Topics {
			for _, p := range t.Partitions {
				return p.ErrorCode
			}
		}
	}
	return kerr.UnknownServerError.Code // it has none
}

// Errors of Produce that have a message, as in Kafka.
var (
	errUnverified = &replicas.TransactionError{
		Code:    kerr.NotEnoughReplicas,
		Message: "cannot verify that the partition is in the transaction: the transaction coordinator is not available",
	}
	errNotAdded = &replicas.TransactionError{
		Code: kerr.InvalidTxnState, Message: "the partition was not added to the transaction",
	}
)

// verificationError returns the error for the client if a verification has failed, or nil, as Kafka's
// ReplicaManager and AddPartitionsToTxnManager do. If the coordinator cannot answer now, the client gets
// NOT_ENOUGH_REPLICAS: it tries again, without looking for another leader.
func verificationError(x *replicas.Transaction, code int16, err error) error {
	if err != nil || coordinator.Retriable(kerr.ErrorForCode(code)) {
		return errUnverified
	}
	switch reason := kerr.TypedErrorForCode(code); {
	case reason == nil:
		return nil
	case reason == kerr.ProducerFenced:
		return kerr.InvalidProducerEpoch // KAFKA-10687
	case reason == kerr.TransactionAbortable && !x.Abortable:
		return errNotAdded
	case reason == kerr.ConcurrentTransactions && !x.Adds:
		return errUnverified
	default:
		return reason
	}
}
