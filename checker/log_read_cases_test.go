package checker

import "slices"

// readingCases are about single fetches, and the position of consumers.
func readingCases() []anomalyCase {
	three := func(t testHistory) { t.produce(1, 0, 1, 0, 10, 11, 12) }
	seek := Fetch{From: 0, Seek: true}
	return []anomalyCase{{
		name:    "past-high-watermark",
		invalid: func(t testHistory) { t.produce(1, 0, 9, 0, 10); t.fetch(2, 2, 3, 0, 0, 10) },
		valid:   func(t testHistory) { t.produce(1, 0, 9, 0, 10); t.fetch(2, 2, 3, 0, 1, 10) },
	}, {
		name: "int-poll-skip",
		invalid: func(t testHistory) {
			three(t)
			t.fetchWith(2, 2, 3, seek,
				FetchResult{Records: slices.Delete(recordsAt(0, 10, 11, 12), 1, 2), HighWatermark: 3})
		},
		valid: func(t testHistory) {
			three(t)
			t.fetchWith(2, 2, 3, seek, FetchResult{Records: recordsAt(0, 10, 11), HighWatermark: 3})
		},
	}, {
		name: "int-nonmonotonic-poll",
		invalid: func(t testHistory) {
			three(t)
			t.fetchWith(2, 2, 3, seek,
				FetchResult{Records: append(recordsAt(0, 10, 11), recordsAt(1, 11)...), HighWatermark: 3})
		},
		valid: func(t testHistory) {
			three(t)
			t.fetchWith(2, 2, 3, seek,
				FetchResult{Records: append(recordsAt(0, 10, 11), recordsAt(2, 12)...), HighWatermark: 3})
		},
	}, {
		name: "poll-skip", // in one fetch
		invalid: func(t testHistory) {
			three(t)
			t.fetchWith(2, 2, 3, seek, FetchResult{Records: recordsAt(1, 11, 12), HighWatermark: 3})
		},
		valid: func(t testHistory) {
			three(t)
			t.fetchWith(2, 2, 3, Fetch{From: Unknown}, FetchResult{Records: recordsAt(1, 11, 12), HighWatermark: 3})
		},
	}, {
		name:    "poll-skip", // between two fetches
		invalid: func(t testHistory) { three(t); t.fetch(2, 2, 3, 0, 3, 10); t.fetch(2, 4, 5, 2, 3, 12) },
		valid: func(t testHistory) {
			three(t)
			t.fetch(2, 2, 3, 0, 3, 10)
			t.fetchWith(2, 4, 5, Fetch{From: 2, Seek: true}, FetchResult{Records: recordsAt(2, 12), HighWatermark: 3})
			t.fetch(3, 6, 9, 0, 3, 10)
			t.fetch(3, 7, 8, 2, 3, 12) // concurrent fetches have no order
		},
	}, {
		name: "poll-skip", // polls without a requested offset
		invalid: func(t testHistory) {
			three(t)
			t.fetch(2, 2, 3, 0, 3, 10)
			t.fetchWith(2, 4, 5, Fetch{From: Unknown}, FetchResult{Records: recordsAt(2, 12), HighWatermark: Unknown})
		},
		valid: func(t testHistory) {
			three(t)
			t.fetch(2, 2, 3, 0, 3, 10)
			t.fetchWith(2, 4, 5, Fetch{From: Unknown}, FetchResult{Records: recordsAt(1, 11), HighWatermark: Unknown})
		},
	}, {
		name:    "nonmonotonic-poll",
		invalid: func(t testHistory) { three(t); t.fetch(2, 2, 3, 0, 3, 10, 11); t.fetch(2, 4, 5, 1, 3, 11) },
		valid: func(t testHistory) {
			three(t)
			t.fetch(2, 2, 3, 0, 3, 10, 11)
			t.Fail(t.InvokeFetch(2, 4, tp, Fetch{From: 2}), 5, "not leader")
			t.fetch(2, 6, 7, 2, 3, 12)
		},
	}, {
		name: "nonmonotonic-poll", // records below the requested offset
		invalid: func(t testHistory) {
			three(t)
			t.fetchWith(2, 2, 3, Fetch{From: 1}, FetchResult{Records: recordsAt(0, 10, 11), HighWatermark: 3})
		},
		valid: func(t testHistory) {
			three(t)
			t.fetchWith(2, 2, 3, Fetch{From: 1}, FetchResult{Records: recordsAt(1, 11), HighWatermark: 3})
		},
	}, {
		name:    "corrupt-read",
		invalid: func(t testHistory) { three(t); t.Corrupt(t.InvokeFetch(2, 2, tp, seek), 3, "crc") },
		valid:   func(t testHistory) { three(t); t.Fail(t.InvokeFetch(2, 2, tp, seek), 3, "crc") },
	}}
}

// startCases are about the start of the log.
func startCases() []anomalyCase {
	three := func(t testHistory) { t.produce(1, 0, 1, 0, 10, 11, 12) }
	deletesAllEarly := func(t testHistory) { // retention deletes the last record too early
		three(t)
		t.listOffsets(2, 2, 3, Earliest, 3, Unknown)
	}
	all := FetchResult{Records: recordsAt(0, 10, 11, 12), HighWatermark: 3}
	return []anomalyCase{{
		name: "log-start-went-back",
		invalid: func(t testHistory) {
			three(t)
			t.deleteRecords(1, 2, 3, 2, 2)
			t.listOffsets(2, 4, 5, Earliest, 0, Unknown)
		},
		valid: func(t testHistory) {
			three(t)
			t.deleteRecords(1, 2, 4, 2, 2)
			t.listOffsets(2, 4, 5, Earliest, 0, Unknown)
		},
	}, {
		name: "log-start-too-high",
		invalid: func(t testHistory) {
			three(t)
			t.deleteRecords(1, 4, 5, 1, 1)
			t.listOffsets(2, 2, 6, Earliest, 2, Unknown)
		},
		valid: func(t testHistory) {
			three(t)
			t.deleteRecords(1, 4, 5, 1, 1)
			t.Indeterminate(t.InvokeDeleteRecords(1, 6, tp, 2), 7, "timeout")
			t.listOffsets(2, 2, 6, Earliest, 2, Unknown)
		},
	}, {
		name: "log-start-too-high", // deleted up to the high watermark, which the response shows
		invalid: func(t testHistory) {
			three(t)
			t.deleteRecords(1, 2, 3, Unknown, 3)
			t.produce(1, 4, 5, 3, 13)
			t.listOffsets(2, 6, 7, Earliest, 4, Unknown)
		},
		valid: func(t testHistory) {
			three(t)
			t.deleteRecords(1, 2, 3, Unknown, 3)
			t.produce(1, 4, 5, 3, 13)
			t.listOffsets(2, 6, 7, Earliest, 3, Unknown)
		},
	}, {
		name:    "deleted-too-early", // the timestamps are 1010, 1011, 1012
		opts:    Options{Retention: true, RetentionMs: 100, WallClock: 1112},
		invalid: deletesAllEarly,
		valid: func(t testHistory) {
			three(t)
			t.listOffsets(2, 2, 3, Earliest, 2, Unknown)
			t.deleteRecords(1, 4, 5, 3, 3)
			t.listOffsets(2, 6, 7, Earliest, 3, Unknown)
		},
	}, {
		name:    "deleted-too-early", // just old enough
		opts:    Options{Retention: true, RetentionMs: 100, WallClock: 1112},
		invalid: deletesAllEarly,
		valid: func(t testHistory) {
			three(t)
			t.listOffsets(2, 2, 1e6, Earliest, 3, Unknown)
		},
	}, {
		name:    "deleted-too-much",
		opts:    Options{Retention: true, RetentionMs: 100, WallClock: 1000, RetentionBytes: 200},
		invalid: func(t testHistory) { keepsBytes(t, 199) },
		valid:   func(t testHistory) { keepsBytes(t, 200) },
	}, {
		name: "read-below-log-start",
		invalid: func(t testHistory) {
			three(t)
			t.deleteRecords(1, 2, 3, 2, 2)
			t.fetchWith(2, 4, 5, Fetch{From: 1},
				FetchResult{Records: recordsAt(1, 11, 12), HighWatermark: 3, LogStart: 2})
		},
		valid: func(t testHistory) {
			three(t)
			t.deleteRecords(1, 2, 4, 2, 2)
			t.fetchWith(2, 4, 5, Fetch{From: 1},
				FetchResult{Records: recordsAt(1, 11, 12), HighWatermark: 3, LogStart: 2})
		},
	}, {
		name:    "false-out-of-range",
		invalid: func(t testHistory) { three(t); t.fetchOutOfRange(2, 2, 3, 3) },
		valid:   func(t testHistory) { three(t); t.fetchOutOfRange(2, 2, 3, 4) },
	}, {
		name:    "false-out-of-range", // an empty log
		invalid: func(t testHistory) { t.fetchOutOfRange(2, 2, 3, 0) },
		valid:   func(t testHistory) { t.fetchOutOfRange(2, 2, 3, 1) },
	}, {
		name: "false-out-of-range", // an old leader is possible only before the final read
		opts: Options{LeaderMayBeDeposed: true, EndMayLag: true},
		invalid: func(t testHistory) {
			three(t)
			t.Annotate(2, FinalRead, "")
			t.fetchOutOfRange(2, 2, 3, 3)
			t.fetchWith(3, 2, 3, Fetch{}, all)
		},
		valid: func(t testHistory) {
			three(t)
			t.Annotate(4, FinalRead, "")
			t.fetchOutOfRange(2, 2, 3, 3)
			t.fetchWith(3, 4, 5, Fetch{}, all)
		},
	}, {
		name: "false-out-of-range", // valid if the records may have been deleted
		invalid: func(t testHistory) {
			three(t)
			t.Indeterminate(t.InvokeDeleteRecords(1, 2, tp, 1), 9, "")
			t.fetchOutOfRange(2, 2, 3, 1)
		},
		valid: func(t testHistory) {
			three(t)
			t.Indeterminate(t.InvokeDeleteRecords(1, 2, tp, 2), 9, "")
			t.fetchOutOfRange(2, 2, 3, 1)
		},
	}}
}

// timeCases are about timestamps. Value v has the timestamp 1000+v.
func timeCases() []anomalyCase {
	three := func(t testHistory) { t.produce(1, 0, 1, 0, 10, 12, 11) }
	return []anomalyCase{{
		name:    "wrong-timestamp",
		invalid: func(t testHistory) { three(t); t.listOffsets(2, 2, 3, 1011, 1, 1011) },
		valid:   func(t testHistory) { three(t); t.listOffsets(2, 2, 3, 1011, 1, 1012) },
	}, {
		name:    "wrong-timestamp", // earlier than requested
		invalid: func(t testHistory) { three(t); t.listOffsets(2, 2, 3, 1011, 0, 1010) },
		valid:   func(t testHistory) { three(t); t.listOffsets(2, 2, 3, 1010, 0, 1010) },
	}, {
		name:    "timestamp-lookup-missed",
		invalid: func(t testHistory) { three(t); t.listOffsets(2, 2, 3, 1011, 2, 1011) },
		valid: func(t testHistory) {
			three(t)
			t.deleteRecords(1, 1, 2, 2, 2)
			t.listOffsets(2, 2, 3, 1011, 2, 1011)
		},
	}, {
		name:    "timestamp-lookup-missed", // the response has no record
		invalid: func(t testHistory) { three(t); t.listOffsets(2, 2, 3, 1012, Unknown, Unknown) },
		valid:   func(t testHistory) { three(t); t.listOffsets(2, 1, 3, 1012, Unknown, Unknown) },
	}, {
		name:    "max-timestamp-wrong",
		invalid: func(t testHistory) { three(t); t.listOffsets(2, 2, 3, MaxTimestamp, 2, 1011) },
		valid:   func(t testHistory) { three(t); t.listOffsets(2, 2, 3, MaxTimestamp, 1, 1012) },
	}, {
		name: "inconsistent-timestamp",
		invalid: func(t testHistory) {
			three(t)
			t.fetchWith(2, 2, 3, Fetch{From: 0}, FetchResult{Records: []Record{{0, 999, 10}}, HighWatermark: 3})
		},
		valid: func(t testHistory) {
			three(t)
			t.fetchWith(2, 2, 3, Fetch{From: 0}, FetchResult{Records: []Record{{0, Unknown, 10}}, HighWatermark: 3})
		},
	}, {
		name: "inconsistent-timestamp", // a batch without an acknowledgement
		invalid: func(t testHistory) {
			t.produceIndeterminate(1, 0, 1, 10)
			t.fetchWith(2, 2, 3, Fetch{From: 0}, FetchResult{Records: []Record{{0, 999, 10}}, HighWatermark: 1})
		},
		valid: func(t testHistory) {
			t.produceIndeterminate(1, 0, 1, 10)
			t.fetch(2, 2, 3, 0, 1, 10)
		},
	}}
}

// topicCases are about topic metadata.
func topicCases() []anomalyCase {
	create := func(t testHistory, from, to int64) { t.OK(t.InvokeCreateTopic(1, from, "t", 1), to) }
	lookUp := func(t testHistory, from, to int64, exists bool) {
		t.OKMetadata(t.InvokeMetadata(2, from, "t"), to, exists)
	}
	return []anomalyCase{{
		name:    "acknowledged-topic-missing",
		invalid: func(t testHistory) { create(t, 0, 1); lookUp(t, 2, 3, false) },
		valid:   func(t testHistory) { create(t, 0, 2); lookUp(t, 2, 3, false) },
	}, {
		name:    "acknowledged-topic-missing",
		opts:    Options{MetadataLag: 5},
		invalid: func(t testHistory) { create(t, 0, 1); lookUp(t, 7, 8, false) },
		valid:   func(t testHistory) { create(t, 0, 1); lookUp(t, 6, 8, false) },
	}, {
		name: "deleted-topic-returned",
		invalid: func(t testHistory) {
			create(t, 0, 1)
			t.OK(t.InvokeDeleteTopic(1, 2, "t"), 3)
			lookUp(t, 4, 5, true)
		},
		valid: func(t testHistory) {
			create(t, 0, 1)
			t.OK(t.InvokeDeleteTopic(1, 2, "t"), 3)
			t.Indeterminate(t.InvokeCreateTopic(1, 3, "t", 1), 4, "timeout")
			lookUp(t, 5, 6, true)
		},
	}}
}

// keepsBytes adds three batches, of which retention keeps only the last, with this size.
func keepsBytes(t testHistory, size int) {
	t.AddAttempt(t.produce(1, 0, 1, 0, 10), 500)
	t.AddAttempt(t.produce(1, 2, 3, 1, 11), 500)
	t.AddAttempt(t.produce(1, 4, 5, 2, 12), size)
	t.listOffsets(2, 6, 7, Earliest, 2, Unknown)
}
