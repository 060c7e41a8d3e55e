package checker

import (
	"slices"
	"strings"
	"testing"
)

// onlyDetail returns the detail of the only anomaly with a name.
func onlyDetail(t *testing.T, r *Result, name string) string {
	t.Helper()
	i := slices.IndexFunc(r.Anomalies, func(a Anomaly) bool { return a.Name == name })
	if r.Count(name) != 1 || i < 0 {
		t.Fatalf("%s x%d: %v", name, r.Count(name), r)
	}
	return r.Anomalies[i].Detail
}

func TestReportedCyclesAreShortest(t *testing.T) {
	h := testHistory{NewHistory()}
	readCycle(h, true)
	h.pollInTxn(2, TP{"t", 2}, 1, 8, recordAt(0, 30)) // a shorter cycle, of 2 and 3
	want := "transaction 2 was read by (t-1) transaction 3 was read by (t-2) transaction 2"
	if got := onlyDetail(t, Check(h.History, withTxnMarkers), "G1c"); got != want {
		t.Errorf("%s, not %s", got, want)
	}
}

func TestRealTimeCyclesNameTheFinishedTransaction(t *testing.T) {
	h := testHistory{NewHistory()}
	realtimeCycle(h, 11, OK)
	r := Check(h.History, withTxnMarkers)
	want := "transaction 2 was read by (t-0) transaction 3 was read by (t-1) transaction 1 ended before transaction 2"
	if got := onlyDetail(t, r, "G1c-realtime"); got != want {
		t.Errorf("%s, not %s", got, want)
	}
	if a := r.Anomalies[0]; len(a.Ops) < 4 {
		t.Errorf("it is shown by %v", a.Ops)
	}
}

func TestATransactionsOwnRecordsAreNoneOfOthers(t *testing.T) {
	h := testHistory{NewHistory()}
	h.produceInTxn(1, tp, 1, 3, 0, 10)
	h.produceInTxn(1, tp, 1, 3, 2, 11)
	h.produceInTxn(1, tp, 1, 3, 1, 12)
	h.transaction(1, 0, 4, OK)
	if r := Check(h.History, withTxnMarkers); r.Count("int-nonmonotonic-send") != 1 || r.Count("int-send-skip") != 0 {
		t.Error(r)
	}
}

func TestAllowedCyclesAreOnlyCounted(t *testing.T) {
	h := testHistory{NewHistory()}
	partialRead(h, 0)
	o := withTxnMarkers
	o.Allow = AllowedByKafka()
	r := Check(h.History, o)
	if !r.Valid() || len(r.Anomalies) > 0 || len(r.Allowed) != 1 || r.Allowed[0] != (AnomalyCount{"G-single", 1}) ||
		!strings.Contains(r.String(), "allowed G-single x1") {
		t.Error(r)
	}
}

// TestALongCycleIsOne checks that a cycle of 100,000 transactions, each read by the next, is
// found quickly and reported once.
func TestALongCycleIsOne(t *testing.T) {
	const n = 100_000
	h := testHistory{NewHistory()}
	for i := range int64(n) {
		h.transaction(i+1, 0, 9, OK)
		h.produceInTxn(i+1, TP{"t", int32(i % 100)}, 1, 8, i/100, Value(i+1))
		before := (i + n - 1) % n
		h.pollInTxn(i+1, TP{"t", int32(before % 100)}, 1, 8, recordAt(before/100, Value(before+1)))
	}
	o := withTxnMarkers
	o.Allow = AllowedByKafka()
	text := onlyDetail(t, Check(h.History, o), "G1c")
	if len(text) > 2000 || !strings.Contains(text, "(100000 edges in all)") {
		t.Errorf("the text is too long: %d bytes", len(text))
	}
}
