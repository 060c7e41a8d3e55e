package report

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"html"
	"io"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"odradek/checker"
)

const (
	produceLine = `{"op":"produce","is":"ok","process":1,"topic":"t","partition":0,"invoke":1000000,"return":2000000,` +
		`"base":0,"acks":-1,"records":[[-1,70,"a"]]}` + "\n"
	fetchLine = `{"op":"fetch","is":"ok","process":2,"topic":"t","partition":0,"invoke":3000000,"return":4000000,` +
		`"from":0,"high":1,"records":[[0,70,"a"]]}` + "\n"
)

var wrongFetchLine = strings.Replace(fetchLine, `"a"`, `"</script>"`, 1)

func check(t *testing.T, lines string) *checker.Result {
	t.Helper()
	h, o, err := checker.Read(strings.NewReader(lines), checker.AutoFormat)
	if err != nil {
		t.Fatal(err)
	}
	return checker.Check(h, o)
}

// write returns the page of a run, and the data that its scripts get.
func write(t *testing.T, run Run) (page string, d data) {
	t.Helper()
	var out strings.Builder
	if err := Write(&out, run); err != nil {
		t.Fatal(err)
	}
	_, packed, _ := strings.Cut(out.String(), `<script id="data" type="text/plain">`)
	packed, _, _ = strings.Cut(packed, "<")
	text, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, strings.NewReader(packed)))
	if err != nil {
		t.Fatal(err)
	}
	if err := json.NewDecoder(text).Decode(&d); err != nil {
		t.Fatal(err)
	}
	return out.String(), d
}

func wantEqual(t *testing.T, want, got any) {
	t.Helper()
	if diff := cmp.Diff(want, got, cmpopts.IgnoreFields(Fault{}, "Text")); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

func TestTheVerdictIsOneSentence(t *testing.T) {
	valid, invalid := check(t, produceLine+fetchLine), check(t, produceLine+wrongFetchLine)
	cases := map[string]Run{
		"The history is valid: no anomaly in 2 operations, with 1 acknowledged write and 0 faults.": {Result: valid},
		`Seed 7 failed: in t-0, offset 0 holds "a" and "</script>" ` +
			`(inconsistent-offsets, the first of 3 anomalies).`: {Result: invalid, Title: "Seed 7"},
		"Seed 7 failed: a panic.": {Result: valid, Title: "Seed 7", Failure: "a panic\nits stack"},
		"Seed 7 passed: what was found is expected, because disks were lost.": {
			Result: invalid, Title: "Seed 7", Expected: "disks were lost",
		},
	}
	for want, run := range cases {
		page, _ := write(t, run)
		parts := regexp.MustCompile(`<h1><b>([^<]*)</b>([^<]*)</h1>`).FindStringSubmatch(page)
		wantEqual(t, want, html.UnescapeString(strings.Join(parts[min(1, len(parts)):], "")))
	}
}

func TestAPageLoadsNothing(t *testing.T) {
	page, _ := write(t, Run{Result: check(t, produceLine+wrongFetchLine), Command: "<img src=x>"})
	if found := regexp.MustCompile(`https?://|<img|<link|\bsrc="|@import`).FindString(page); found != "" {
		t.Errorf("the page has %q", found)
	}
}

func TestAnnotationsOfFaultsBecomeBandsThatEndWhenHealed(t *testing.T) {
	r := check(t, produceLine)
	h := r.History()
	h.Annotate(10, checker.Crash, "at op 3 node 0 crash 5ns")
	h.Annotate(20, checker.Fault, "from 20ns to 1s link 1>clients block")
	h.Annotate(30, checker.Fault, "from 30ns to 35ns net partition 0,1|2")
	h.Annotate(40, checker.Heal, "")
	h.Annotate(50, checker.Fault, "at 50ns node 2 clock 1h")
	h.Annotate(60, checker.Fault, "kill the leader")
	_, d := write(t, Run{Result: r})
	wantEqual(t, []Fault{
		{Nodes: []int32{1}, From: 10, To: 15, Name: "crash"},
		{Nodes: []int32{2, Clients}, From: 20, To: 40, Name: "block 2→clients"},
		{Nodes: []int32{1, 2, 3}, From: 30, To: 35, Name: "partition 1,2 | 3"},
		{Nodes: []int32{3}, From: 50, To: 50, Name: "clock"},
		{From: 60, To: 60, Name: "kill the leader"},
	}, d.Faults)
	wantEqual(t, []checker.Annotation{{At: 40, Kind: checker.Heal}}, d.Annotations)
}

func TestTheNemesisOfJepsenIsShown(t *testing.T) {
	_, d := write(t, Run{Result: check(t, `{:type :info, :f :start-partition, :process :nemesis, :time 5}`)})
	wantEqual(t, []Fault{{From: 5, To: 5, Name: "start-partition"}}, d.Faults)
}

func TestLeadersAndLogLinesSurviveInAFile(t *testing.T) {
	tp := checker.TP{Topic: "t"}
	run := Run{Result: check(t, produceLine), Logs: []LogLine{{5, 2, `a "line"`}}, Partitions: []PartitionState{
		{At: 3, TP: tp, Leader: 2, Epoch: 1, ISR: []int32{2}},
		{At: 1, TP: tp, Leader: 1, ISR: []int32{2, 1}},
		{At: 2, TP: tp, Leader: 1, ISR: []int32{1, 2}},
	}}
	run.AnnotateHistory()
	var file strings.Builder
	if err := run.Result.History().WriteLines(&file); err != nil {
		t.Fatal(err)
	}
	_, d := write(t, Run{Result: check(t, file.String())})
	wantEqual(t, run.Logs, d.Logs)
	wantEqual(t, []partitionRow{{1, 0, 1, 0, []int32{1, 2}, nil}, {3, 0, 2, 1, []int32{2}, nil}}, d.Partitions)
	wantEqual(t, []checker.Annotation(nil), d.Annotations)
}

func TestTimesOfTheUnixClockCountFromTheFirstOperation(t *testing.T) {
	start := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC).UnixNano()
	h := checker.NewHistory()
	h.OK(h.InvokeCreateTopic(1, start, "t", 1), start+3)
	_, d := write(t, Run{
		Result: checker.Check(h, checker.Options{}), Failure: "no records in t-0", FailedAt: start + 9,
		Faults: []Fault{{From: start + 1}}, Logs: []LogLine{{At: start + 2}},
		Partitions: []PartitionState{{At: start + 4, TP: checker.TP{Topic: "t"}}},
	})
	times := []int64{d.Ops.Invoke[0], d.Faults[0].To, d.Logs[0].At, d.Ops.Duration[0], d.Partitions[0].At}
	wantEqual(t, []int64{0, 1, 2, 3, 4}, times)
	wantEqual(t, []finding{{Name: "failure", Detail: "no records in t-0", Partition: 0, At: 9}}, d.Findings)
}

func TestALongListIsCutAroundAMoment(t *testing.T) {
	times, timeOf := []int64{9, 8, 7, 6, 5, 4, 3, 2, 1, 0}, func(at int64) int64 { return at }
	wantEqual(t, []int64{0, 1, 2, 3, 4}, nearest(times, timeOf, 1, 5))
	wantEqual(t, []int64{2, 3, 4, 5, 6}, nearest(times, timeOf, 6, 5))
	wantEqual(t, []int64{5, 6, 7, 8, 9}, nearest(times, timeOf, 99, 5))
}

func FuzzEveryHistoryHasAPage(f *testing.F) {
	f.Add([]byte(produceLine + wrongFetchLine + `{"mark":"fault","at":1,"text":"from 1s to 2s net partition 0|1"}`))
	f.Add([]byte(`{"mark":"log","at":-5,"text":"{}"}`))
	f.Fuzz(func(t *testing.T, lines []byte) {
		h, o, err := checker.Read(bytes.NewReader(lines), checker.AutoFormat)
		if err != nil {
			return
		}
		if err := Write(io.Discard, Run{Result: checker.Check(h, o)}); err != nil {
			t.Fatal(err)
		}
	})
}
