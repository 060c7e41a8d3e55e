package broker

import (
	"cmp"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/coordinator"
	"odradek/node/partition"
	"odradek/node/replicas"
	"odradek/node/txn"
)

// transactionCluster is what a transaction coordinator needs to know about the cluster.
type transactionCluster struct {
	s       *shard
	replica *replicas.Replica // of __transaction_state
}

// MaxBatchBytes returns the size limit of a batch in the coordinator's log.
func (c transactionCluster) MaxBatchBytes() int { return maxBatchBytes(c.replica) }

// NextProducerID returns a producer id from the shard's block.
func (c transactionCluster) NextProducerID() (int64, bool) { return c.s.nextProducerID() }

// Partition returns a partition by the name of its topic.
func (c transactionCluster) Partition(topic string, index int32) (coordinator.Partition, bool) {
	t := c.s.image.Topic(topic)
	if t == nil || t.Partition(index) == nil {
		return coordinator.Partition{}, false
	}
	return coordinator.Partition{Topic: t.ID, Index: index}, true
}

// OffsetsPartition returns the partition that stores the offsets of a group. It has the topic created if that is
// missing: librdkafka looks for the group's coordinator only after AddOffsetsToTxn has succeeded.
func (c transactionCluster) OffsetsPartition(group string) (int32, bool) {
	key, ok := c.s.coordinatorPartition(offsetsTopic, group)
	if !ok {
		c.s.createCoordinatorTopic(offsetsTopic)
	}
	return key.Index, ok
}

// configureTransactions updates the settings of transactions from the node's configuration.
func (s *shard) configureTransactions() {
	s.transactionConfig = txn.Config{
		Expiration:      s.config.Duration(config.TransactionalIDExpirationMs),
		ExpirationCheck: s.config.Duration(config.TransactionRemoveExpiredTransactionCleanupIntervalMs),
		RetryFor:        s.config.Duration(config.AddPartitionsToTxnRetryBackoffMaxMs),
		RecordVersion:   min(s.image.FeatureLevel("transaction.version"), 1),
		FirstEpoch:      s.node.config.FirstProducerEpoch,
		Knobs:           s.Out.Knobs,
	}
	buffer := s.config.Int(config.TransactionStateLogLoadBufferSize)
	timeout := cmp.Or(s.Out.Knobs.TransactionAppend, transactionAppendTimeout)
	s.transactionLogSettings = coordinator.Settings{LoadBuffer: int(buffer), Timeout: timeout}
}

// transactionAppendTimeout is how long a response of a transaction coordinator waits for its records
// (Kafka's request.timeout.ms of the coordinator).
const transactionAppendTimeout = 30 * time.Second

// VerifyTransaction sends an AddPartitionsToTxn request for the partition of a replica to the coordinator
// of the transaction.
func (s *shard) VerifyTransaction(r *replicas.Replica, x *replicas.Transaction, p partition.Producer, done func(error)) {
	to, ok := s.coordinatorPartition(transactionsTopic, x.ID)
	if !ok {
		done(errUnverified)
		return
	}
	req := coordinator.NewAddPartitionRequest(r.Topic(), r.Key().Index, kmsg.AddPartitionsToTxnRequestTransaction{
		TransactionalID: x.ID, ProducerID: p.ID, ProducerEpoch: p.Epoch, VerifyOnly: !x.Adds,
	})
	s.leaderClient.Send(coordinator.Partition(to), req, func(resp kmsg.Response, err error) {
		var code int16
		if err == nil {
			code = addedPartitionError(resp.(*kmsg.AddPartitionsToTxnResponse))
		}
		done(verificationError(x, code, err))
	})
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
	errUnverified = &replicas.TransactionError{Code: kerr.NotEnoughReplicas, Message: "cannot verify that the partition is in the transaction: the transaction coordinator is not available"}
	errNotAdded   = &replicas.TransactionError{Code: kerr.InvalidTxnState, Message: "the partition was not added to the transaction"}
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
