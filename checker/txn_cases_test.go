package checker

// tp2 is a second partition.
var tp2 = TP{"t", 1}

// withTxnMarkers are the options for logs with transaction markers.
var withTxnMarkers = Options{HasTxnMarkers: func(string) bool { return true }}

// transaction adds a transaction from its first operation to its end.
func (t testHistory) transaction(txn, from, to int64, o Outcome) {
	switch id := t.InvokeTxn(int32(txn), from, txn); o {
	case OK:
		t.OK(id, to)
	case Fail:
		t.Fail(id, to, "aborted")
	default:
		t.Indeterminate(id, to, "timeout")
	}
}

// produceInTxn adds an acknowledged produce of one record in a transaction (0: outside of any).
func (t testHistory) produceInTxn(txn int64, at TP, from, to, base int64, value Value) {
	id := t.InvokeProduce(int32(txn), from, at, plainProduce(value))
	t.SetTxn(id, txn)
	t.OKProduce(id, to, base)
}

// pollInTxn adds a poll in a transaction. Neither its offset nor the end of the log is known.
func (t testHistory) pollInTxn(txn int64, at TP, from, to int64, records ...Record) {
	t.pollInTxnTo(txn, at, from, to, Unknown, records...)
}

// pollInTxnTo adds a poll whose response contains the end of the log.
func (t testHistory) pollInTxnTo(txn int64, at TP, from, to, end int64, records ...Record) {
	id := t.InvokeFetch(int32(txn), from, at, Fetch{From: Unknown, ReadCommitted: true})
	t.SetTxn(id, txn)
	t.OKFetch(id, to, FetchResult{Records: records, HighWatermark: end, LogStart: Unknown})
}

// pollUncommitted adds a poll with isolation level read_uncommitted.
func (t testHistory) pollUncommitted(txn int64, at TP, from, to int64, records ...Record) {
	id := t.InvokeFetch(int32(txn), from, at, Fetch{From: Unknown})
	t.SetTxn(id, txn)
	t.OKFetch(id, to, FetchResult{Records: records, HighWatermark: Unknown, LogStart: Unknown})
}

func recordAt(offset int64, v Value) Record { return Record{offset, Unknown, v} }

// markerCases are about logs with transaction markers.
func markerCases() []anomalyCase {
	sent := func(t testHistory) {
		t.produceInTxn(0, tp, 0, 1, 0, 10)
		t.produceInTxn(0, tp, 0, 1, 2, 11)
		t.produceInTxn(0, tp, 0, 1, 5, 12)
	}
	return []anomalyCase{{
		name: "poll-skip", opts: withTxnMarkers, // a known record is skipped
		invalid: func(t testHistory) {
			sent(t)
			t.pollInTxn(0, tp, 2, 3, recordAt(0, 10))
			t.pollInTxn(0, tp, 4, 5, recordAt(5, 12))
		},
		valid: func(t testHistory) {
			sent(t)
			t.pollInTxn(0, tp, 2, 3, recordAt(2, 11))
			t.pollInTxn(0, tp, 4, 5, recordAt(5, 12))
		},
	}, {
		name: "poll-skip", opts: withTxnMarkers, // between the requested offset and the first record
		invalid: func(t testHistory) {
			sent(t)
			t.fetchWith(2, 2, 3, Fetch{From: 1}, FetchResult{Records: recordsAt(5, 12), HighWatermark: 7})
		},
		valid: func(t testHistory) {
			sent(t)
			t.fetchWith(2, 2, 3, Fetch{From: 3}, FetchResult{Records: recordsAt(5, 12), HighWatermark: 7})
		},
	}, {
		name: "int-poll-skip", opts: withTxnMarkers,
		invalid: func(t testHistory) { sent(t); t.pollInTxn(0, tp, 2, 3, recordAt(0, 10), recordAt(5, 12)) },
		valid: func(t testHistory) {
			sent(t)
			t.pollInTxn(0, tp, 2, 3, recordAt(0, 10), recordAt(2, 11), recordAt(5, 12))
		},
	}, {
		name: "nonmonotonic-poll", opts: withTxnMarkers,
		invalid: func(t testHistory) {
			sent(t)
			t.pollInTxn(0, tp, 2, 3, recordAt(2, 11))
			t.pollInTxn(0, tp, 4, 5, recordAt(2, 11))
		},
		valid: func(t testHistory) {
			sent(t)
			t.pollInTxn(0, tp, 2, 3, recordAt(2, 11))
			t.pollInTxn(0, tp, 4, 5, recordAt(5, 12))
		},
	}, {
		name: "lost-write", opts: withTxnMarkers, // never read, although later records were
		invalid: func(t testHistory) {
			sent(t)
			t.Annotate(2, FinalRead, "")
			t.pollInTxn(0, tp, 3, 4, recordAt(2, 11), recordAt(5, 12))
		},
		valid: func(t testHistory) {
			sent(t)
			t.Annotate(2, FinalRead, "")
			t.pollInTxn(0, tp, 3, 4, recordAt(0, 10), recordAt(2, 11), recordAt(5, 12))
		},
	}, {
		name: "unseen", opts: withTxnMarkers, // never read, and neither were later records
		invalid: func(t testHistory) {
			sent(t)
			t.Annotate(2, FinalRead, "")
			t.pollInTxn(0, tp, 3, 4, recordAt(0, 10), recordAt(2, 11))
		},
		valid: func(t testHistory) {
			sent(t)
			t.Annotate(2, FinalRead, "")
			t.pollInTxn(0, tp, 3, 4, recordAt(0, 10), recordAt(2, 11), recordAt(5, 12))
		},
	}}
}

// txnCases are about single transactions.
func txnCases() []anomalyCase {
	return []anomalyCase{{
		name: "failed-read", opts: withTxnMarkers, // an aborted transaction
		invalid: func(t testHistory) {
			t.produceInTxn(1, tp, 1, 2, 0, 10)
			t.transaction(1, 0, 3, Fail)
			t.pollInTxn(0, tp, 4, 5, recordAt(0, 10))
		},
		valid: func(t testHistory) {
			t.produceInTxn(1, tp, 1, 2, 0, 10)
			t.transaction(1, 0, 3, Indeterminate)
			t.pollInTxn(0, tp, 4, 5, recordAt(0, 10))
		},
	}, {
		name: "precommitted-read", opts: withTxnMarkers,
		invalid: func(t testHistory) {
			t.produceInTxn(1, tp, 1, 2, 0, 10)
			t.pollInTxn(1, tp, 3, 4, recordAt(0, 10))
			t.transaction(1, 0, 5, OK)
		},
		valid: func(t testHistory) {
			t.produceInTxn(1, tp, 1, 2, 0, 10)
			t.transaction(1, 0, 3, OK)
			t.pollInTxn(2, tp, 4, 5, recordAt(0, 10))
			t.transaction(2, 4, 6, OK)
		},
	}, {
		name: "int-nonmonotonic-send", opts: withTxnMarkers,
		invalid: func(t testHistory) {
			t.produceInTxn(1, tp, 1, 3, 1, 10)
			t.produceInTxn(1, tp, 1, 3, 0, 11)
			t.transaction(1, 0, 4, OK)
		},
		valid: func(t testHistory) {
			t.produceInTxn(1, tp, 1, 3, 0, 10)
			t.produceInTxn(1, tp, 1, 3, 1, 11)
			t.transaction(1, 0, 4, OK)
		},
	}, {
		name: "int-send-skip", opts: withTxnMarkers,
		invalid: func(t testHistory) {
			t.produceInTxn(1, tp, 1, 3, 0, 10)
			t.produceInTxn(2, tp, 1, 3, 1, 11)
			t.produceInTxn(1, tp, 1, 3, 2, 12)
			t.transaction(1, 0, 4, OK)
			t.transaction(2, 0, 4, OK)
		},
		valid: func(t testHistory) {
			t.produceInTxn(1, tp, 1, 3, 0, 10)
			t.produceInTxn(2, tp, 1, 3, 1, 11)
			t.produceInTxn(1, tp, 1, 3, 2, 12)
			t.transaction(1, 0, 4, OK)
			t.transaction(2, 0, 4, Fail)
		},
	}, {
		// of a transaction with unknown outcome, another record of which was read
		name: "lost-write", opts: withTxnMarkers,
		invalid: func(t testHistory) {
			t.produceInTxn(1, tp, 1, 2, 0, 10)
			t.produceInTxn(1, tp2, 1, 2, 0, 11)
			t.transaction(1, 0, 3, Indeterminate)
			t.produceInTxn(0, tp2, 1, 2, 1, 12)
			t.Annotate(4, FinalRead, "")
			t.pollInTxn(0, tp, 5, 6, recordAt(0, 10))
			t.pollInTxn(0, tp2, 7, 8, recordAt(1, 12))
		},
		valid: func(t testHistory) {
			t.produceInTxn(1, tp, 1, 2, 0, 10)
			t.produceInTxn(1, tp2, 1, 2, 0, 11)
			t.transaction(1, 0, 3, Indeterminate)
			t.produceInTxn(0, tp2, 1, 2, 1, 12)
			t.Annotate(4, FinalRead, "")
			t.pollInTxn(0, tp2, 7, 8, recordAt(1, 12))
		},
	}, {
		// the same transaction; without that read its offsets do not count
		name: "inconsistent-offsets", opts: withTxnMarkers,
		invalid: func(t testHistory) {
			t.produceInTxn(1, tp, 1, 4, 0, 10)
			t.produceInTxn(1, tp2, 1, 4, 0, 11)
			t.transaction(1, 0, 4, Indeterminate)
			t.produceInTxn(0, tp, 1, 4, 0, 12)
			t.pollInTxn(0, tp2, 5, 6, recordAt(0, 11))
		},
		valid: func(t testHistory) {
			t.produceInTxn(1, tp, 1, 4, 0, 10)
			t.produceInTxn(1, tp2, 1, 4, 0, 11)
			t.transaction(1, 0, 4, Indeterminate)
			t.produceInTxn(0, tp, 1, 4, 0, 12)
		},
	}, {
		// after an aborted transaction the consumer returns to its old position
		name: "poll-skip", opts: withTxnMarkers,
		invalid: func(t testHistory) { pollAfterAbort(t, recordAt(2, 12)) },
		valid:   func(t testHistory) { pollAfterAbort(t, recordAt(1, 11)) },
	}}
}

func pollAfterAbort(t testHistory, next Record) {
	t.produceInTxn(0, tp, 0, 1, 0, 10)
	t.produceInTxn(0, tp, 0, 1, 1, 11)
	t.produceInTxn(0, tp, 0, 1, 2, 12)
	poll := func(txn, from int64, r Record) {
		id := t.InvokeFetch(7, from, tp, Fetch{From: Unknown, ReadCommitted: true})
		t.SetTxn(id, txn)
		t.OKFetch(id, from+1, FetchResult{Records: []Record{r}, HighWatermark: Unknown, LogStart: Unknown})
	}
	poll(0, 2, recordAt(0, 10))
	poll(1, 4, recordAt(1, 11))
	t.transaction(1, 4, 5, Fail)
	poll(0, 6, next)
}
