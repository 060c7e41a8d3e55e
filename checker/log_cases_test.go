package checker

// endCases are about the end of the log.
func endCases() []anomalyCase {
	return []anomalyCase{{
		name: "lost-write",
		invalid: func(t testHistory) {
			t.produce(1, 0, 1, 0, 10)
			t.produce(1, 2, 3, 1, 11)
			t.fetch(2, 4, 5, 0, 1, 10)
		},
		valid: func(t testHistory) {
			t.produce(1, 0, 1, 0, 10)
			t.produce(1, 2, 4, 1, 11)
			t.fetch(2, 4, 5, 0, 1, 10)
		},
	}, {
		name:    "lost-write", // acknowledged without an offset, and the log has no room for it
		invalid: func(t testHistory) { t.produce(1, 0, 1, Unknown, 10); t.produce(1, 2, 3, 0, 11) },
		valid:   func(t testHistory) { t.produce(1, 0, 1, Unknown, 10); t.produce(1, 2, 3, 1, 11) },
	}, {
		name: "lost-write", // two of them, but room for only one
		invalid: func(t testHistory) {
			t.produce(1, 0, 1, Unknown, 10)
			t.produce(2, 0, 1, Unknown, 12)
			t.produce(1, 2, 3, 1, 11)
		},
		valid: func(t testHistory) {
			t.produce(1, 0, 1, Unknown, 10)
			t.produce(2, 0, 2, Unknown, 12)
			t.produce(1, 2, 3, 1, 11)
		},
	}, {
		name: "lost-write", // replicas may lag, but the final read must be complete
		opts: Options{EndMayLag: true},
		invalid: func(t testHistory) {
			t.produce(1, 0, 1, 0, 10)
			t.produce(1, 2, 3, 1, 11)
			t.Annotate(4, FinalRead, "")
			t.fetch(2, 5, 6, 0, 1, 10)
		},
		valid: func(t testHistory) {
			t.produce(1, 0, 1, 0, 10)
			t.produce(1, 2, 3, 1, 11)
			t.fetch(3, 4, 5, 0, 1, 10)
			t.Annotate(5, FinalRead, "")
			t.fetch(2, 6, 7, 0, 2, 10, 11)
		},
	}, {
		name: "stale-read",
		invalid: func(t testHistory) {
			t.produce(1, 0, 1, 0, 10)
			t.fetch(2, 2, 3, 0, 0)
			t.fetch(2, 4, 5, 0, 1, 10)
		},
		valid: func(t testHistory) {
			t.produce(1, 0, 2, 0, 10)
			t.fetch(2, 2, 3, 0, 0)
			t.fetch(2, 4, 5, 0, 1, 10)
		},
	}, {
		name: "end-went-back",
		invalid: func(t testHistory) {
			t.produceIndeterminate(1, 0, 9, 10)
			t.fetch(2, 2, 3, 0, 1, 10)
			t.listOffsets(3, 4, 5, Latest, 0, Unknown)
			t.fetch(2, 6, 7, 0, 1, 10)
		},
		valid: func(t testHistory) {
			t.produceIndeterminate(1, 0, 9, 10)
			t.fetch(2, 2, 4, 0, 1, 10)
			t.listOffsets(3, 4, 5, Latest, 0, Unknown)
		},
	}, {
		name:    "nonmonotonic-append",
		invalid: func(t testHistory) { t.produce(1, 0, 1, 1, 10); t.produce(2, 2, 3, 0, 11) },
		valid:   func(t testHistory) { t.produce(1, 0, 2, 1, 10); t.produce(2, 2, 3, 0, 11) },
	}, {
		name: "append-below-end",
		invalid: func(t testHistory) {
			t.produceIndeterminate(1, 0, 1, 10)
			t.listOffsets(2, 2, 3, Latest, 1, Unknown)
			t.produce(3, 4, 5, 0, 11)
		},
		valid: func(t testHistory) {
			t.produceIndeterminate(1, 0, 1, 10)
			t.listOffsets(2, 2, 4, Latest, 1, Unknown)
			t.produce(3, 4, 5, 0, 11)
		},
	}, {
		name:    "torn-batch",
		invalid: func(t testHistory) { t.produce(1, 0, 5, 0, 10, 11); t.fetch(2, 2, 3, 0, 1, 10) },
		valid: func(t testHistory) {
			t.produce(1, 0, 5, 0, 10)
			t.produce(1, 0, 5, 1, 11)
			t.fetch(2, 2, 3, 0, 1, 10)
		},
	}, {
		name:    "hole",
		invalid: func(t testHistory) { t.produceIndeterminate(1, 0, 1, 10, 11); t.produce(1, 2, 3, 1, 12) },
		valid:   func(t testHistory) { t.produceIndeterminate(1, 0, 1, 10); t.produce(1, 2, 3, 1, 12) },
	}, {
		name: "hole", // enough records, but no batches of suitable sizes
		invalid: func(t testHistory) {
			t.produceIndeterminate(1, 0, 1, 10, 11)
			t.produceIndeterminate(1, 0, 1, 12, 13)
			t.produce(1, 2, 3, 3, 14)
		},
		valid: func(t testHistory) {
			t.produceIndeterminate(1, 0, 1, 10, 11)
			t.produceIndeterminate(1, 0, 1, 12, 13)
			t.produce(1, 2, 3, 4, 14)
		},
	}, {
		name:    "hole", // the only suitable batch was sent too late
		invalid: func(t testHistory) { t.produce(1, 0, 3, 1, 12); t.produceIndeterminate(1, 4, 5, 10) },
		valid:   func(t testHistory) { t.produce(1, 0, 3, 1, 12); t.produceIndeterminate(1, 3, 5, 10) },
	}, {
		name: "porcupine-illegal",
		invalid: func(t testHistory) {
			t.produce(1, 0, 1, 0, 10)
			t.fetch(2, 2, 3, 0, 0)
		},
		valid: func(t testHistory) {
			t.produce(1, 0, 2, 0, 10)
			t.fetch(2, 2, 3, 0, 0)
		},
	}}
}

// recordCases are about the offsets of records.
func recordCases() []anomalyCase {
	duplicate := func(t testHistory, resends bool) {
		p := plainProduce(10)
		p.Resends = resends
		t.OKProduce(t.InvokeProduce(1, 0, tp, p), 1, 0)
		t.fetch(2, 2, 3, 0, 2, 10, 10)
	}
	stream := func(t testHistory, producer int64, indeterminate bool) {
		p := Produce{Producer: producer, Acks: -1, Records: newRecords(10)}
		id := t.InvokeProduce(1, 0, tp, p)
		p.Records, p.Sequence = newRecords(11), 1
		t.OKProduce(t.InvokeProduce(1, 1, tp, p), 5, 0)
		if indeterminate {
			t.Indeterminate(id, 6, "connection lost")
		} else {
			t.OKProduce(id, 6, 1)
		}
		t.fetch(2, 7, 8, 0, 2, 11, 10)
	}
	return []anomalyCase{{
		name: "inconsistent-offsets",
		invalid: func(t testHistory) {
			t.produce(1, 0, 5, 0, 10)
			t.produceIndeterminate(1, 0, 5, 11)
			t.fetch(2, 6, 7, 0, 1, 11)
		},
		valid: func(t testHistory) {
			t.produce(1, 0, 5, 1, 10)
			t.produceIndeterminate(3, 0, 5, 11)
			t.fetch(2, 6, 7, 0, 2, 11)
		},
	}, {
		name: "inconsistent-offsets", // no single offset was read twice, but two batches overlap
		invalid: func(t testHistory) {
			t.produce(1, 0, 5, 0, 10, 11)
			t.produceIndeterminate(1, 0, 5, 12, 13)
			t.fetch(2, 6, 7, 2, 3, 13)
		},
		valid: func(t testHistory) {
			t.produce(1, 0, 5, 0, 10, 11)
			t.produceIndeterminate(1, 0, 5, 12, 13)
			t.fetch(2, 6, 7, 3, 4, 13)
		},
	}, {
		name:    "duplicate",
		invalid: func(t testHistory) { duplicate(t, false) },
		valid:   func(t testHistory) { duplicate(t, true) },
	}, {
		name: "duplicate", // sent twice, but there three times
		invalid: func(t testHistory) {
			t.produceIndeterminate(1, 0, 1, 10)
			t.produceIndeterminate(1, 2, 3, 10)
			t.fetch(2, 4, 5, 0, 3, 10, 10, 10)
		},
		valid: func(t testHistory) {
			t.produceIndeterminate(1, 0, 1, 10)
			t.produceIndeterminate(1, 2, 3, 10)
			t.fetch(2, 4, 5, 0, 2, 10, 10)
		},
	}, {
		name: "split-batch",
		invalid: func(t testHistory) {
			t.produceIndeterminate(1, 0, 1, 10, 11)
			t.produceIndeterminate(1, 2, 3, 12)
			t.fetch(2, 4, 5, 0, 3, 10, 12, 11)
		},
		valid: func(t testHistory) {
			t.produceIndeterminate(1, 0, 1, 10, 11)
			t.produceIndeterminate(1, 2, 3, 12)
			t.fetch(2, 4, 5, 0, 3, 12, 10, 11)
		},
	}, {
		name:    "phantom",
		invalid: func(t testHistory) { t.fetch(2, 0, 1, 0, 1, 10); t.produceIndeterminate(1, 2, 3, 10) },
		valid:   func(t testHistory) { t.fetch(2, 0, 2, 0, 1, 10); t.produceIndeterminate(1, 2, 3, 10) },
	}, {
		name: "phantom", // sent to another partition
		invalid: func(t testHistory) {
			t.OKProduce(t.InvokeProduce(1, 0, TP{"t", 1}, plainProduce(10)), 1, 0)
			t.fetch(2, 2, 3, 0, 1, 10)
		},
		valid: func(t testHistory) {
			t.OKProduce(t.InvokeProduce(1, 0, TP{"t", 1}, plainProduce(10)), 1, 0)
			t.produce(1, 0, 1, 0, 11)
			t.fetch(2, 2, 3, 0, 1, 11)
		},
	}, {
		name:    "failed-read",
		invalid: func(t testHistory) { t.produceFailed(1, 0, 1, 10); t.fetch(2, 2, 3, 0, 1, 10) },
		valid: func(t testHistory) {
			t.produceFailed(1, 0, 1, 10)
			t.produceIndeterminate(1, 2, 3, 10)
			t.fetch(2, 2, 3, 0, 1, 10)
		},
	}, {
		name:    "nonmonotonic-send", // an idempotent producer keeps the order even after an unknown outcome
		invalid: func(t testHistory) { stream(t, 7, true) },
		valid: func(t testHistory) {
			p := Produce{Producer: 7, Acks: -1, Records: newRecords(10)}
			id := t.InvokeProduce(1, 0, tp, p)
			p.Records, p.Sequence = newRecords(11), 1
			t.OKProduce(t.InvokeProduce(1, 1, tp, p), 5, 1)
			t.Indeterminate(id, 6, "connection lost")
			t.fetch(2, 7, 8, 0, 2, 10, 11)
		},
	}, {
		name:    "nonmonotonic-send", // without idempotence only acknowledged batches have an order
		invalid: func(t testHistory) { stream(t, Unknown, false) },
		valid:   func(t testHistory) { stream(t, Unknown, true) },
	}, {
		name: "unseen",
		invalid: func(t testHistory) {
			t.produce(1, 0, 1, 0, 10)
			t.produce(1, 0, 1, 1, 11)
			t.Annotate(2, FinalRead, "")
			t.fetch(2, 3, 4, 0, 2, 10)
		},
		valid: func(t testHistory) {
			t.produce(1, 0, 1, 0, 10)
			t.produce(1, 0, 1, 1, 11)
			t.Annotate(2, FinalRead, "")
			t.fetch(2, 3, 4, 0, 2, 10, 11)
		},
	}, {
		name:    "unseen", // without any read
		invalid: func(t testHistory) { t.produce(1, 0, 1, Unknown, 10); t.Annotate(2, FinalRead, "") },
		valid:   func(t testHistory) { t.produceIndeterminate(1, 0, 1, 10); t.Annotate(2, FinalRead, "") },
	}, {
		name: "unseen", // records that a DeleteRecords may have removed can be missing
		invalid: func(t testHistory) {
			t.produce(1, 0, 1, 0, 10)
			t.produce(1, 0, 1, 1, 11)
			t.deleteRecords(1, 2, 3, 1, 1)
			t.Annotate(4, FinalRead, "")
		},
		valid: func(t testHistory) {
			t.produce(1, 0, 1, 0, 10)
			t.produce(1, 0, 1, 1, 11)
			t.deleteRecords(1, 2, 3, 2, 2)
			t.Annotate(4, FinalRead, "")
		},
	}, {
		name: "too-many-maybes",
		opts: Options{MaxIndeterminateShare: 0.5},
		invalid: func(t testHistory) {
			t.produceIndeterminate(1, 0, 1, 10)
			t.produceIndeterminate(1, 0, 1, 11)
			t.produce(1, 2, 3, 0, 12)
		},
		valid: func(t testHistory) { t.produceIndeterminate(1, 0, 1, 10); t.produce(1, 2, 3, 0, 12) },
	}}
}
