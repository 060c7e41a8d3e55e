package checker

import "testing"

// testHistory has short methods that each add one operation with its response. They take the
// process, the times of invocation and return, and then offsets and values.
type testHistory struct{ *History }

var tp = TP{"t", 0}

func newRecords(values ...Value) []Record {
	var rs []Record
	for _, v := range values {
		rs = append(rs, Record{Unknown, 1000 + int64(v), v})
	}
	return rs
}

func plainProduce(values ...Value) Produce {
	return Produce{Producer: Unknown, Acks: -1, Records: newRecords(values...)}
}

// produce adds an acknowledged batch.
func (t testHistory) produce(process int32, from, to, base int64, values ...Value) ID {
	id := t.InvokeProduce(process, from, tp, plainProduce(values...))
	t.OKProduce(id, to, base)
	return id
}

// produceIndeterminate adds a batch of unknown outcome.
func (t testHistory) produceIndeterminate(process int32, from, to int64, values ...Value) ID {
	id := t.InvokeProduce(process, from, tp, plainProduce(values...))
	t.Indeterminate(id, to, "timeout")
	return id
}

func (t testHistory) produceFailed(process int32, from, to int64, values ...Value) {
	t.Fail(t.InvokeProduce(process, from, tp, plainProduce(values...)), to, "refused")
}

// fetch adds a fetch that returned values from the requested offset on. high is the high
// watermark.
func (t testHistory) fetch(process int32, from, to, offset, high int64, values ...Value) ID {
	return t.fetchWith(process, from, to, Fetch{From: offset},
		FetchResult{Records: recordsAt(offset, values...), HighWatermark: high})
}

func recordsAt(offset int64, values ...Value) []Record {
	rs := newRecords(values...)
	for i := range rs {
		rs[i].Offset = offset + int64(i)
	}
	return rs
}

func (t testHistory) fetchWith(process int32, from, to int64, f Fetch, g FetchResult) ID {
	id := t.InvokeFetch(process, from, tp, f)
	t.OKFetch(id, to, g)
	return id
}

func (t testHistory) listOffsets(process int32, from, to, spec, offset, timestamp int64) {
	t.OKListOffsets(t.InvokeListOffsets(process, from, tp, spec), to, offset, timestamp)
}

func (t testHistory) deleteRecords(process int32, from, to, before, start int64) {
	t.OKDeleteRecords(t.InvokeDeleteRecords(process, from, tp, before), to, start)
}

func (t testHistory) fetchOutOfRange(process int32, from, to, offset int64) {
	t.fetchWith(process, from, to, Fetch{From: offset},
		FetchResult{HighWatermark: Unknown, LogStart: Unknown, OutOfRange: true})
}

// anomalyCase has a history that shows an anomaly, and a similar one that does not.
type anomalyCase struct {
	name           string
	opts           Options
	invalid, valid func(t testHistory)
}

func TestEveryAnomalyIsFoundWhereItIsAndOnlyThere(t *testing.T) {
	for _, c := range anomalyCases() {
		t.Run(c.name, func(t *testing.T) {
			wrong := testHistory{NewHistory()}
			c.invalid(wrong)
			r := CheckWithPorcupine(wrong.History, c.opts)
			if r.Count(c.name) == 0 || r.Count("checkers-disagree") > 0 {
				t.Errorf("the wrong history: %v\n%s", r, dump(wrong.History))
			}
			fine := testHistory{NewHistory()}
			c.valid(fine)
			if r := CheckWithPorcupine(fine.History, c.opts); !r.Valid() {
				t.Errorf("the right history: %v\n%s", r, dump(fine.History))
			}
		})
	}
}

// testedElsewhere are the anomalies with a test of their own.
var testedElsewhere = []string{"checkers-disagree", "porcupine-unknown"}

func TestEveryNameHasACase(t *testing.T) {
	tested := map[string]bool{}
	for _, name := range testedElsewhere {
		tested[name] = true
	}
	for _, c := range anomalyCases() {
		tested[c.name] = true
		if ExplainAnomaly(c.name) == "" {
			t.Errorf("%s is not among the names", c.name)
		}
	}
	for _, name := range AnomalyNames() {
		if !tested[name] {
			t.Errorf("no case shows %s", name)
		}
	}
}

func anomalyCases() []anomalyCase {
	return concatCases(endCases(), recordCases(), readingCases(), startCases(), timeCases(), topicCases(),
		commitCases(), memberCases(), groupEndCases(),
		markerCases(), txnCases(), txnCycleCases(), shareCases())
}

func concatCases(parts ...[]anomalyCase) (all []anomalyCase) {
	for _, p := range parts {
		all = append(all, p...)
	}
	return all
}
