package invariant

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/internal/wholebatch"
	"odradek/models"
	"odradek/node/meta"
	"odradek/node/record"
	"odradek/node/replicas"
	"odradek/sim/hostile"
)

// transactionSteps passes the batches of transactions and of their coordinators to models.Transactions, which checks
// their guards. A leader reports a batch when it appends it. It becomes a step when a high watermark passes it.
type transactionSteps struct {
	checker    *Checker
	model      *models.Transactions
	logs       map[partitionKey]*transactionLog // those that have had such a batch
	pending    int                              // batches of all logs
	compressor *record.Compressor
	hasEnded   bool  // a coordinator's log may have lost committed records, which the specification excludes
	err        error // the first violation
}

// transactionLog is a partition with transactions, or with their states.
type transactionLog struct {
	pending []record.Batch       // appended by any leader, and above the highest high watermark
	model   *models.TxnPartition // nil: no batch is committed yet, or the partition is a coordinator's
}

// newTransactionSteps returns nil if nodes have run before: the model must see a transaction from its beginning.
func newTransactionSteps(x *Checker) *transactionSteps {
	if x.w.Steps() > 0 {
		return nil
	}
	return &transactionSteps{
		checker: x, model: models.NewTransactions(), logs: map[partitionKey]*transactionLog{},
		compressor: record.NewCompressor(),
	}
}

// monitor returns the function that gets the batches which a replica appends as the leader.
func (s *transactionSteps) monitor(key partitionKey) func(record.Batch) {
	if s == nil {
		return func(record.Batch) {}
	}
	isCoordinators := s.checker.partitions[key].hasTransactionStates()
	return func(b record.Batch) { s.appended(key, b, isCoordinators || b.IsTransactional()) }
}

// hasTransactionStates reports whether the partition is the log of a transaction coordinator.
func (p *partitionState) hasTransactionStates() bool {
	return strings.HasPrefix(p.name, meta.TransactionsTopic+"-")
}

// appended notes a batch of a leader. After a failed write the leader gives the same offsets to other batches.
func (s *transactionSteps) appended(key partitionKey, b record.Batch, isWanted bool) {
	if !isWanted && s.pending == 0 {
		return
	}
	l := s.logs[key]
	if l != nil {
		s.remove(l, func(old record.Batch) bool {
			return old.PartitionLeaderEpoch() == b.PartitionLeaderEpoch() && old.BaseOffset() >= b.BaseOffset()
		})
	}
	if !isWanted {
		return
	}
	if l == nil {
		l = &transactionLog{}
		s.logs[key] = l
	}
	l.pending = append(l.pending, slices.Clone(b))
	s.pending++
}

// remove removes pending batches. It calls isRemoved for each, in the order of their appends.
func (s *transactionSteps) remove(l *transactionLog, isRemoved func(record.Batch) bool) {
	kept := l.pending[:0]
	for _, b := range l.pending {
		if !isRemoved(b) {
			kept = append(kept, b)
		}
	}
	s.pending -= len(l.pending) - len(kept)
	l.pending = kept
}

// advance checks the batches that the high watermark of a leader has passed.
func (s *transactionSteps) advance(r *replicas.State) error {
	if s == nil {
		return nil
	}
	if s.pending == 0 || !r.Leads || r.Log == nil || s.err != nil {
		return s.err
	}
	key := partitionKey{r.Topic, r.Index}
	if l := s.logs[key]; l != nil {
		s.remove(l, func(b record.Batch) bool {
			if b.BaseOffset() >= r.HighWatermark {
				return false
			}
			if s.err == nil && r.Log.Epochs().EpochAt(b.BaseOffset()) == b.PartitionLeaderEpoch() {
				s.err = s.commit(l, s.checker.partition(key, r.TopicName), b)
			}
			return true
		})
	}
	return s.err
}

// processEnded checks the last step of a process, which a fault may have ended before all its effects.
func (s *transactionSteps) processEnded(process *processView) {
	if s == nil || s.pending == 0 {
		return
	}
	for _, l := range process.shards {
		l.shard.Inspect(&l.buffer, func() { s.err = s.advance(&l.buffer) })
	}
}

// commit passes a committed batch to the model. The hostile client writes markers of its own to its topics.
func (s *transactionSteps) commit(l *transactionLog, p *partitionState, b record.Batch) error {
	isKept := func() bool { return !p.mayLoseCommitted && s.checker.topicExists(p) }
	isCoordinators := p.hasTransactionStates()
	s.hasEnded = s.hasEnded || (isCoordinators && !isKept())
	switch {
	case s.hasEnded || !isKept() || strings.HasPrefix(p.name, hostile.OwnPrefix):
		return nil
	case isCoordinators:
		return s.commitStates(b)
	case l.model == nil:
		l.model = s.model.AddPartition(p.name, isKept)
	}
	producer := models.TxnProducer{ID: b.ProducerID(), Epoch: b.ProducerEpoch()}
	if kind, _, isMarker := record.ReadMarkerBatch(b); isMarker {
		return l.model.WriteMarker(models.TxnMarker{Producer: producer, IsCommit: kind == record.Commit})
	}
	return l.model.Append(producer)
}

// commitStates passes the records in a batch of a coordinator to the model.
func (s *transactionSteps) commitStates(b record.Batch) error {
	for r, err := range wholebatch.Records(b, s.compressor, 0) {
		key, value := kmsg.NewTxnMetadataKey(), kmsg.NewTxnMetadataValue()
		if err == nil && !bytes.HasPrefix(r.Key, []byte{0, 0}) {
			continue // another type of record than the state of a transactional id
		}
		err = cmp.Or(err, key.ReadFrom(r.Key))
		if r.Value != nil {
			err = cmp.Or(err, value.ReadFrom(r.Value))
		}
		switch {
		case err != nil:
			err = fmt.Errorf("unreadable-transaction: at offset %d: %w", b.BaseOffset(), err)
		case r.Value == nil:
			err = s.model.Expire(key.TransactionalID)
		default:
			err = s.model.Write(key.TransactionalID, modelRecord(&value))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func modelRecord(v *kmsg.TxnMetadataValue) models.TxnRecord {
	r := models.TxnRecord{
		Phase: models.TxnPhase(v.State), Producer: models.TxnProducer{ID: v.ProducerID, Epoch: v.ProducerEpoch},
		HasNewEpochs: v.ClientTransactionVersion >= 2,
	}
	for _, t := range v.Topics {
		for _, index := range t.Partitions {
			r.Partitions = append(r.Partitions, fmt.Sprintf("%s-%d", t.Topic, index))
		}
	}
	return r
}
