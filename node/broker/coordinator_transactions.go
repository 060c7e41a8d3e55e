package broker

import (
	"cmp"
	"iter"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/config"
	"odradek/node/coordinator"
	"odradek/node/machine"
	"odradek/node/meta"
	"odradek/node/metrics"
	"odradek/node/replicas"
	"odradek/node/txn"
	"odradek/node/wire"
)

// transactionService is the coordinatorService of transactions.
type transactionService struct {
	machine     *machine.Machine
	image       *meta.Image
	topics      *coordinatorTopics
	producerIDs *producerIDs

	config txn.Config // shared by the coordinators
}

// transactionAppendTimeout is how long a response of a transaction coordinator waits for its records
// (Kafka's request.timeout.ms of the coordinator).
const transactionAppendTimeout = 30 * time.Second

func (t *transactionService) configure(c *config.Broker) (coordinator.Settings, topicSettings) {
	t.config = txn.Config{
		Expiration:      c.Duration(config.TransactionalIDExpirationMs),
		ExpirationCheck: c.Duration(config.TransactionRemoveExpiredTransactionCleanupIntervalMs),
		RetryFor:        c.Duration(config.AddPartitionsToTxnRetryBackoffMaxMs),
		RecordVersion:   t.recordVersion(),
		FirstEpoch:      c.FirstProducerEpoch,
		Knobs:           t.machine.Out.Knobs,
	}
	log := coordinator.Settings{
		LoadBuffer: int(c.Int(config.TransactionStateLogLoadBufferSize)),
		Timeout:    cmp.Or(t.config.Knobs.TransactionAppend, transactionAppendTimeout),
	}
	return log, topicSettings{
		partitions:  c.Int(config.TransactionStateLogNumPartitions),
		factor:      c.Int(config.TransactionStateLogReplicationFactor),
		isFactorSet: c.IsSet(config.TransactionStateLogReplicationFactor),
		configs: [][2]string{
			{"cleanup.policy", "compact"}, {"compression.type", "uncompressed"},
			{"segment.bytes", strconv.FormatInt(c.Int(config.TransactionStateLogSegmentBytes), 10)},
			{"min.insync.replicas", strconv.FormatInt(c.Int(config.TransactionStateLogMinISR), 10)},
			{"unclean.leader.election.enable", "false"},
		},
	}
}

// recordVersion returns the version of new records that the features of the cluster allow.
func (t *transactionService) recordVersion() int16 {
	return min(t.image.FeatureLevel("transaction.version"), 1)
}

func (t *transactionService) serves(*wire.API) bool { return true }

func (t *transactionService) accessOf(req kmsg.Request) coordinator.Access {
	switch req := req.(type) {
	case *kmsg.ListTransactionsRequest, *kmsg.DescribeTransactionsRequest:
		return coordinator.Reads
	case *kmsg.AddPartitionsToTxnRequest:
		adds := func(x kmsg.AddPartitionsToTxnRequestTransaction) bool { return !x.VerifyOnly }
		if len(req.Transactions) > 0 && !slices.ContainsFunc(req.Transactions, adds) {
			return coordinator.MayWrite
		}
	}
	return coordinator.Writes
}

// prepare updates the version of records, and requests producer ids: a coordinator cannot wait for them.
func (t *transactionService) prepare() {
	t.config.RecordVersion = t.recordVersion()
	t.producerIDs.requestBlock()
}

func (t *transactionService) newState(r *replicas.Replica, epoch int32) coordinator.StateMachine {
	return txn.New(&t.config, transactionCluster{t, r}, epoch)
}

func (t *transactionService) addMetrics(out *machine.Scrape, active iter.Seq[coordinator.StateMachine]) {
	var open int64
	for state := range active {
		open += int64(state.(*txn.Coordinator).OpenCount())
	}
	out.Add(metrics.OpenTransactions, open)
}

// transactionCluster is what a transaction coordinator needs to know about the cluster.
type transactionCluster struct {
	service *transactionService
	replica *replicas.Replica // of __transaction_state
}

// MaxBatchBytes returns the size limit of a batch in the coordinator's log.
func (c transactionCluster) MaxBatchBytes() int { return maxBatchBytes(c.replica) }

// NextProducerID returns a producer id from the shard's block.
func (c transactionCluster) NextProducerID() (int64, bool) { return c.service.producerIDs.take() }

// Partition returns a partition by the name of its topic.
func (c transactionCluster) Partition(topic string, index int32) (coordinator.Partition, bool) {
	t := c.service.image.Topic(topic)
	if t == nil || t.Partition(index) == nil {
		return coordinator.Partition{}, false
	}
	return coordinator.Partition{Topic: t.ID, Index: index}, true
}

// OffsetsPartition returns the partition that stores the offsets of a group. It has the topic created if that is
// missing: librdkafka looks for the group's coordinator only after AddOffsetsToTxn has succeeded.
func (c transactionCluster) OffsetsPartition(group string) (int32, bool) {
	key, ok := c.service.topics.partitionOrCreate(meta.OffsetsTopic, group)
	return key.Index, ok
}
