package replicas

import (
	"cmp"
	"time"

	"odradek/node/config"
	"odradek/node/env"
)

// A transaction hangs if it is open on a partition and its coordinator does not know that: no marker will
// end it, and read_committed consumers wait at its first record forever (KIP-664). The coordinator aborts
// each transaction that it knows after transaction.max.timeout.ms at the latest. So a transaction that is
// open for much longer is reported.

const (
	lateTransactionPeriod = time.Minute
	lateTransactionBuffer = 5 * time.Minute // time for the coordinator to write the marker, as in Kafka
	lateReportPeriod      = 24 * time.Hour  // between two reports about the same transaction
)

// transactionAge measures for how long transactions of a replica have been open. Kafka uses the
// timestamp of the last record instead, which clients choose.
//
// Invariant: a transaction that begins before the offset seenUpTo, and is open, was also open at seenAt.
type transactionAge struct {
	seenUpTo int64
	seenAt   time.Duration

	reported   int64         // first offset of the transaction that was reported last
	nextReport time.Duration // when it is reported again
}

// update notes the first offset of the oldest open transaction, and the end of the log. These are equal if
// no transaction is open.
func (a *transactionAge) update(now time.Duration, first, end int64) {
	if first >= a.seenUpTo || end < a.seenUpTo { // the latter after a truncation
		a.seenUpTo, a.seenAt = end, now
	}
}

// isLate reports whether the oldest open transaction has been open for longer than limit.
func (a *transactionAge) isLate(now time.Duration, first int64, limit time.Duration) bool {
	return first < a.seenUpTo && now-a.seenAt > limit
}

// shouldReport reports whether the report about a late transaction is due, and notes that it is made.
func (a *transactionAge) shouldReport(now time.Duration, first int64) bool {
	if first == a.reported && now < a.nextReport {
		return false
	}
	a.reported, a.nextReport = first, now+lateReportPeriod
	return true
}

// reportLateTransactions logs which partitions have a late transaction, and how to end it.
func (s *Set) reportLateTransactions() {
	for r := range s.replicas.openLogs() {
		producer, first := r.log.OldestTransaction()
		r.transactionAge.update(s.Now.Mono, first, r.log.End())
		if r.hasLateTransaction() && r.transactionAge.shouldReport(s.Now.Mono, first) {
			s.Out.Logf(env.Warn, "%s: the transaction of producer %d has been open for more than %v. "+
				"Consumers with read_committed wait at offset %d. "+
				"If \"odradek transaction find-hanging %s\" lists the transaction, abort it: "+
				"odradek transaction abort %s --partition %d --start-offset %d",
				r.Path(), producer, s.shard.lateTransactionLimit(), first, r.topic.name, r.topic.name,
				r.key.Index, first)
		}
	}
}

// lateTransactionLimit returns for how long a transaction may be open.
func (s *shard) lateTransactionLimit() time.Duration {
	limit := s.staticConfig.Duration(config.TransactionMaxTimeoutMs) + lateTransactionBuffer
	return cmp.Or(s.Out.Knobs.LateTransactionTime, limit)
}

// hasLateTransaction reports whether the replica leads, and its oldest open transaction is late.
func (r *Replica) hasLateTransaction() bool {
	if !r.state.isOpen() || !r.Leads() {
		return false
	}
	_, first := r.log.OldestTransaction()
	return r.transactionAge.isLate(r.s.Now.Mono, first, r.s.shard.lateTransactionLimit())
}
