package checker

import "slices"

// txnTable holds the transactions of a history by number.
type txnTable struct {
	index *denseMap[int32] // 1 + the index in list; 0: no such transaction
	list  []txn
}

// txn says how a transaction ended.
type txn struct {
	id      ID // its TxnOp, or -1 if there is none
	outcome Outcome
	wasRead bool // a reader of committed records got one of its records
}

// noTxn stands for the transaction of operations outside of any. They count by themselves.
var noTxn = txn{id: -1, outcome: OK}

// of returns the transaction of an operation.
func (t *txnTable) of(r *row) *txn {
	if r.txn == 0 {
		return &noTxn
	}
	return &t.list[*t.index.get(uint64(r.txn))-1]
}

// collectTxns collects the transactions. One with an unknown outcome was committed if a reader
// of committed records got any of its records. All of them must then be in the log.
func (c *checkRun) collectTxns() {
	var numbers valueRange
	for i := range c.history.rows {
		if r := &c.history.rows[i]; r.txn != 0 {
			numbers.add(uint64(r.txn))
		}
	}
	c.txns.index = newDenseMapFor[int32](numbers)
	for i := range c.history.rows {
		if r := &c.history.rows[i]; r.txn != 0 {
			t := c.txns.getOrAdd(r)
			if r.kind == TxnOp {
				t.id, t.outcome = ID(i), r.outcome
			}
		}
	}
	if !slices.ContainsFunc(c.txns.list, func(t txn) bool { return t.outcome != OK && t.outcome != Fail }) {
		return
	}
	for i := range c.history.rows {
		if r := &c.history.rows[i]; r.kind == FetchOp && fetchSucceeded(r) && r.has(ReadCommitted) {
			c.flagReadTxns(r)
		}
	}
}

func (t *txnTable) getOrAdd(r *row) *txn {
	i := t.index.getOrAdd(uint64(r.txn))
	if *i == 0 {
		t.list = append(t.list, txn{id: -1})
		*i = int32(len(t.list))
	}
	return &t.list[*i-1]
}

// flagReadTxns flags the transactions that a fetch shows to be committed.
func (c *checkRun) flagReadTxns(r *row) {
	for _, rec := range c.history.recordsOf(r) {
		if from, ok := c.sent.unique(rec.Value); ok {
			if s := c.row(from.produce); s.txn != 0 && s.txn != r.txn && s.tp == r.tp {
				c.txns.of(s).wasRead = true
			}
		}
	}
}

// isCommitted reports whether the effects of an operation are known to be committed, with those
// of its transaction.
func (c *checkRun) isCommitted(r *row) bool {
	t := c.txns.of(r)
	return t.outcome == OK || (t.outcome != Fail && t.wasRead)
}

// mustNotRead reports whether a fetch must not return the records of a produce: the produce
// failed, or its transaction was aborted and the reader asked for committed records.
func (c *checkRun) mustNotRead(from, fetch *row) bool {
	return from.outcome == Fail || (fetch.has(ReadCommitted) && c.txns.of(from).outcome == Fail)
}
