package checker

import (
	"strings"
	"testing"
)

// TestAllowedBehaviorIsNoAnomaly checks behaviour that is correct in Kafka under the given
// options.
func TestAllowedBehaviorIsNoAnomaly(t *testing.T) {
	cases := []struct {
		name   string
		o      Options
		record func(t testHistory)
	}{
		{"a high watermark that lags behind", Options{EndMayLag: true}, func(t testHistory) {
			t.produce(1, 0, 1, 0, 10)
			t.fetch(2, 2, 3, 0, 0)
			t.fetch(2, 4, 5, 0, 1, 10)
		}},
		{"a log start that lags on a new leader", Options{EndMayLag: true, Retention: true}, func(t testHistory) {
			t.produce(1, 0, 1, 0, 10, 11)
			t.fetchWith(2, 2, 3, Fetch{From: 1}, FetchResult{HighWatermark: 2, LogStart: 1})
			t.fetchWith(3, 4, 5, Fetch{From: 0}, FetchResult{Records: recordsAt(0, 10), HighWatermark: 2, LogStart: 0})
		}},
		{"an acks=1 record that is lost", Options{AcksOneMayBeLost: true}, func(t testHistory) {
			t.OKProduce(t.InvokeProduce(1, 0, tp, Produce{Producer: Unknown, Acks: 1, Records: newRecords(10)}), 1, 0)
			t.produce(1, 2, 3, 0, 11)
			t.fetch(2, 4, 5, 0, 1, 11)
		}},
		{"holes where topics may have them", Options{HasGaps: func(string) bool { return true }}, func(t testHistory) {
			t.produce(1, 0, 1, 3, 10)
			t.fetch(2, 2, 3, 0, 4)
			t.fetchWith(2, 4, 5, Fetch{From: 2}, FetchResult{Records: recordsAt(3, 10), HighWatermark: 5})
			t.Annotate(5, FinalRead, "")
		}},
		{"retention that moves the start unasked", Options{Retention: true}, func(t testHistory) {
			t.produce(1, 0, 1, 0, 10)
			t.produce(1, 2, 3, 1, 11)
			t.fetchOutOfRange(2, 4, 5, 0)
			t.listOffsets(2, 6, 7, Earliest, 1, Unknown)
			t.listOffsets(2, 6, 7, 1000, 1, 1011)
			t.Annotate(8, FinalRead, "")
			t.fetchWith(2, 9, 10, Fetch{From: 1, Seek: true},
				FetchResult{Records: recordsAt(1, 11), HighWatermark: 2, LogStart: 1})
		}},
		{"corrupt bytes where bits were flipped", Options{CorruptAllowed: true}, func(t testHistory) {
			t.produce(1, 0, 1, 0, 10)
			t.Corrupt(t.InvokeFetch(2, 2, tp, Fetch{From: 0}), 3, "crc")
			t.fetchWith(2, 4, 5, Fetch{From: 1}, FetchResult{HighWatermark: 1})
		}},
		{"an unknown outcome that happens much later", Options{}, func(t testHistory) {
			t.produceIndeterminate(1, 0, 1, 10)
			t.produce(2, 5, 6, 0, 11)
			t.fetch(3, 7, 8, 0, 1, 11)
			t.fetch(3, 9, 10, 1, 2, 10)
		}},
		{"an acks=0 batch that happens, and one that does not", Options{}, func(t testHistory) {
			for i := range int64(2) {
				t.OK(t.InvokeProduce(1, 2*i, tp, Produce{Producer: Unknown, Records: newRecords(Value(10 + i))}), 2*i+1)
			}
			t.fetch(2, 5, 6, 0, 1, 11)
		}},
		{"a retry by the application, of which the second send is acknowledged", Options{}, func(t testHistory) {
			t.produceIndeterminate(1, 0, 1, 10, 11)
			t.produce(1, 2, 3, 2, 10, 11)
			t.fetch(2, 4, 5, 0, 4, 10, 11, 10, 11)
		}},
		{"a retry by the application, both sends unknown, one seen in part", Options{}, func(t testHistory) {
			t.produceIndeterminate(1, 0, 1, 10, 11)
			t.produceIndeterminate(1, 2, 3, 10, 11)
			t.fetch(2, 4, 5, 1, 2, 11)
		}},
		{"two epochs of one producer", Options{}, func(t testHistory) {
			p := Produce{Producer: 1, Acks: -1, Records: newRecords(10)}
			t.OKProduce(t.InvokeProduce(1, 0, tp, p), 9, 1)
			p.Epoch, p.Records = 1, newRecords(11)
			t.OKProduce(t.InvokeProduce(1, 1, tp, p), 9, 0)
		}},
		{"pending operations", Options{}, func(t testHistory) {
			t.InvokeProduce(1, 0, tp, plainProduce(10))
			t.InvokeFetch(2, 0, tp, Fetch{From: 0})
			t.InvokeDeleteRecords(2, 0, tp, 1)
			t.fetch(3, 1, 2, 0, 1, 10)
		}},
		{"a largest timestamp that is not visible yet", Options{}, func(t testHistory) {
			t.produce(1, 0, 1, 0, 10)
			t.listOffsets(2, 2, 3, MaxTimestamp, Unknown, Unknown)
		}},
		{"an aborted record that only a reader of uncommitted records gets", withTxnMarkers, func(t testHistory) {
			t.produceInTxn(1, tp, 1, 2, 0, 10)
			t.transaction(1, 0, 3, Fail)
			t.produceInTxn(0, tp, 4, 5, 2, 11)
			t.pollUncommitted(0, tp, 6, 7, recordAt(0, 10), recordAt(2, 11))
			t.Annotate(8, FinalRead, "")
			t.fetchWith(3, 9, 10, Fetch{From: 0, ReadCommitted: true},
				FetchResult{Records: []Record{recordAt(2, 11)}, HighWatermark: 3})
		}},
		{"transactions that read one another's uncommitted records, and their own", withTxnMarkers,
			func(t testHistory) {
				t.produceInTxn(1, tp, 1, 8, 0, 10)
				t.produceInTxn(2, tp2, 1, 8, 0, 20)
				t.pollUncommitted(1, tp2, 1, 8, recordAt(0, 20))
				t.pollUncommitted(2, tp, 1, 8, recordAt(0, 10))
				t.pollUncommitted(1, tp, 1, 8, recordAt(0, 10))
				t.transaction(1, 0, 9, OK)
				t.transaction(2, 0, 9, OK)
			}},
		{"orders of sends that only an aborted transaction contradicts", withTxnMarkers, func(t testHistory) {
			t.produceInTxn(1, tp, 1, 7, 0, 10)
			t.produceInTxn(2, tp, 1, 7, 1, 20)
			t.produceInTxn(1, tp2, 1, 7, 1, 11)
			t.produceInTxn(2, tp2, 1, 7, 0, 21)
			t.transaction(1, 0, 9, OK)
			t.transaction(2, 0, 9, Fail)
			t.pollUncommitted(0, tp, 8, 9, recordAt(0, 10), recordAt(1, 20))
			t.pollUncommitted(0, tp2, 8, 9, recordAt(0, 21), recordAt(1, 11))
		}},
		{"a transaction of unknown end that ended after all", withTxnMarkers, func(t testHistory) {
			realtimeCycle(t, 11, Indeterminate)
		}},
		{"a deposed leader with its old start", Options{LeaderMayBeDeposed: true, EndMayLag: true},
			func(t testHistory) { fetchDeletedRecords(t, 9) }},
		{"an older end, told no lower than a start inside a batch", Options{LeaderMayBeDeposed: true, EndMayLag: true},
			func(t testHistory) {
				t.produce(1, 0, 1, 0, 10, 11)
				t.deleteRecords(1, 2, 3, 1, 1)
				t.fetchWith(2, 4, 5, Fetch{From: 2}, FetchResult{HighWatermark: 1, LogStart: 1})
			}},
		{"a batch of no records", Options{}, func(t testHistory) {
			t.produce(1, 0, 1, 0)
			t.produce(1, 2, 3, 0, 10)
		}},
		{"nothing at all", Options{}, func(testHistory) {}},
	}
	for _, c := range cases {
		h := testHistory{NewHistory()}
		c.record(h)
		if r := CheckWithPorcupine(h.History, c.o); !r.Valid() {
			t.Errorf("%s: %v\n%s", c.name, r, dump(h.History))
		}
	}
}

// fetchDeletedRecords adds a fetch of records that were deleted before it.
func fetchDeletedRecords(t testHistory, final int64) {
	t.produce(1, 0, 1, 0, 10, 11)
	t.deleteRecords(1, 2, 3, 2, 2)
	t.Annotate(final, FinalRead, "")
	t.fetchWith(2, 5, 6, Fetch{From: 0},
		FetchResult{Records: []Record{{0, Unknown, 10}, {1, Unknown, 11}}, HighWatermark: 2, LogStart: 0})
}

func TestNoLeaderIsBehindWithItsStartAtTheFinalRead(t *testing.T) {
	h := testHistory{NewHistory()}
	fetchDeletedRecords(h, 4)
	r := Check(h.History, Options{LeaderMayBeDeposed: true})
	for _, name := range []string{"log-start-went-back", "read-below-log-start"} {
		if r.Count(name) == 0 {
			t.Errorf("%s was not found: %v", name, r)
		}
	}
}

func TestOptionsAllowAnomalies(t *testing.T) {
	h := testHistory{NewHistory()}
	h.OKProduce(h.InvokeProduce(1, 0, tp, Produce{Producer: Unknown, Acks: 1, Records: newRecords(10)}), 1, 0)
	h.produce(1, 2, 3, 0, 11)
	h.fetch(2, 4, 5, 0, 2, 11)
	r := Check(h.History, Options{})
	for _, name := range []string{"inconsistent-offsets", "lost-write", "hole"} {
		if r.Count(name) == 0 {
			t.Errorf("%s was not found: %v", name, r)
		}
	}
}

func TestTextsAreValuesToo(t *testing.T) {
	h := testHistory{NewHistory()}
	a, b := h.Text("a"), h.Text("b")
	h.produce(1, 0, 1, 0, a)
	h.produce(1, 2, 3, 1, b)
	h.fetchWith(2, 4, 5, Fetch{From: 0}, FetchResult{Records: []Record{{0, Unknown, b}}, HighWatermark: 2})
	r := Check(h.History, Options{})
	if text := r.String(); !strings.Contains(text, `offset 0 holds "a" and "b"`) {
		t.Fatal(text)
	}
}

func TestHistoriesOfSeveralThreadsAreJoined(t *testing.T) {
	a, b := testHistory{NewHistory()}, testHistory{NewHistory()}
	va, vb := a.Text("a"), b.Text("b")
	a.produce(1, 0, 1, 0, va)
	a.Annotate(9, Heal, "")
	b.produce(2, 2, 3, 1, vb)
	b.Annotate(4, Crash, "")
	b.fetchWith(2, 4, 5, Fetch{From: 1}, FetchResult{Records: []Record{{1, Unknown, vb}}, HighWatermark: 2})
	h := Merge(b.History, a.History)
	if r := CheckWithPorcupine(h, Options{}); !r.Valid() || r.Stats.Acked != 2 {
		t.Fatal(r)
	}
	if h.Op(0).Process != 1 || h.Annotations()[0].Kind != Crash || h.valueText(h.Op(1).Records[0].Value) != `"b"` {
		t.Fatalf("joined in a wrong order: %v\n%s", h.Annotations(), dump(h))
	}
}

func TestAnAnomalyCanBeAllowedInOnePartition(t *testing.T) {
	h := testHistory{NewHistory()}
	h.produce(1, 0, 1, 0, 10)
	h.listOffsets(2, 2, 3, Earliest, 1, Unknown)
	h.listOffsets(2, 4, 5, Earliest, 0, Unknown)
	for where, want := range map[TP]int{tp: 0, {tp.Topic, tp.Partition + 1}: 1} {
		o, err := ParseOptions("retention allow=log-start-went-back@"+where.String(), Options{})
		if r := Check(h.History, o); err != nil || r.Count("log-start-went-back") != want {
			t.Errorf("allowed in %v: %v, %v", where, r, err)
		}
	}
}
