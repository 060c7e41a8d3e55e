package txn

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"odradek/checker"
	"odradek/node/record"
	"odradek/sim/workload/client"
	"odradek/sim/workload/kafka"
)

// transactions is the state that all clients share about the transactions of a run.
type transactions struct {
	producers  []*txnProducer
	numbers    int64 // of transactions in the history
	bySentData map[checker.Value]*transaction
	owners     map[kafka.ProducerSession]*txnProducer
	clockMoves bool // a fault moves the clock of a node, and timeouts with it
	timeout    time.Duration
	lookups    *txnLookups

	sources map[checker.Value]txnSource // of the output records of transactional groups
	outputs map[txnSource]int           // number of committed output records, when the run ends
	skipped map[txnSource]bool          // it was deleted when a member wanted to read it
	// it was in a transaction with mayMix, so that more or less than one output is possible
	mixed map[txnSource]bool
}

// transactionalID is what the processes with one transactional id have in common.
type transactionalID struct {
	name         string
	processes    int
	mayBeRenewed bool // an InitProducerId request had no response: it may take effect at any time
}

// transaction is one transaction of a client. Its batches are created when it begins.
type transaction struct {
	number       int64 // in the history
	op           checker.ID
	started      time.Duration
	batches      []*txnBatch
	allowed      int           // number of batches that may be sent now
	commit       bool          // the client wants to commit it
	ending       bool          // the client sends EndTxn, and nothing else
	openUntil    time.Duration // the transaction was certainly open before, if it had begun
	commitSent   bool          // an EndTxn that commits it was sent
	endMayFollow bool          // an EndTxn had no definite response: it may take effect at any time
	added        int           // V1: the partitions of this many batches were added
	failed       bool          // a batch failed
	fenced       bool          // the producer was replaced by another one
	reads        bool          // the client fetches records before it ends the transaction
	stalls       bool          // the client stalls before it ends the transaction
	crashes      bool          // the client ends before it ends the transaction

	// mayMix is set only for V1. The producer's epoch is that of an earlier transaction, of which a
	// request had no response. That request may take effect in this transaction, and end it or join it:
	// the protocol of V1 does not prevent that.
	mayMix bool

	offset *txnOffset            // that the transaction commits for a group; nil: none
	onEnd  func(checker.Outcome) // called when the outcome is known, or certain to stay unknown; may be nil

	committed     bool // EndTxn has acknowledged the commit
	hasMarker     bool // a marker of the transaction is in a log
	markerCommits bool // the marker commits it
}

// txnBatch is a batch of a transaction.
type txnBatch struct {
	kafka.Partition
	records          []record.Record
	sequence         int32
	id               checker.ID
	recorded         bool // the batch is in the history
	possiblyAppended bool // an earlier attempt may have appended the batch
	done             bool // the broker has acknowledged it
}

// isAcknowledged reports whether all batches are acknowledged.
func (t *transaction) isAcknowledged() bool {
	return !slices.ContainsFunc(t.batches, func(b *txnBatch) bool { return !b.done })
}

// isEmpty reports whether the coordinator certainly has no partition of a transaction that the client wants
// to end. A client of V2 may also abort a transaction without partitions.
func (t *transaction) isEmpty(v1 bool) bool {
	if v1 {
		return t.added == 0 && (t.offset == nil || !t.offset.added)
	}
	return t.failed && !slices.ContainsFunc(t.batches, func(b *txnBatch) bool { return b.recorded }) &&
		(t.offset == nil || !t.offset.recorded)
}

// checkVisible reports an error if a consumer with read_committed gets the record of a transaction that
// its client has not committed. The records of a transaction that is aborted although the client has sent
// a commit are checked at the end of the run.
func (tw *Workload) checkVisible(reader string, p kafka.Partition, r record.Record) {
	if t := tw.txns.bySentData[client.NumberOf(r)]; t != nil && !t.commitSent && !t.mayMix {
		tw.env.ReportError("%s got offset %d of %s-%d with read_committed, but its transaction %d was not committed",
			reader, r.Offset, p.Topic, p.Index, t.number)
	}
}

// isIdle reports whether all transactional producers have ended their last transaction.
func (x *transactions) isIdle() bool {
	return !slices.ContainsFunc(x.producers, func(p *txnProducer) bool { return !p.isIdle })
}

// pending lists the transactional producers that have not stopped.
func (x *transactions) pending() string {
	var all []string
	for _, p := range x.producers {
		if !p.isIdle {
			all = append(all, fmt.Sprintf("%s (coordinator %d, producer %d, epoch %d) has not ended its transaction",
				p.client.Name, p.node, p.producerID, p.epoch))
		}
	}
	return strings.Join(all, "; ")
}

func (x *transactions) resume() {
	for _, p := range x.producers {
		p.start()
	}
}
