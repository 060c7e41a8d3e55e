package checker

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/anishathalye/porcupine"
)

func TestCheckersThatDisagreeAreReported(t *testing.T) {
	right, wrong := testHistory{NewHistory()}, testHistory{NewHistory()}
	right.produce(1, 0, 1, 0, 10)
	wrong.produce(1, 0, 1, 0, 10)
	wrong.fetch(2, 2, 3, 0, 0)
	for name, h := range map[string]testHistory{"the sweep too strict": right, "the sweep too lax": wrong} {
		c := newCheckRun(h.History, Options{WindowSize: 8, WindowSeconds: 1})
		p := c.logs[0]
		p.sweep()
		p.illegal = !p.illegal // simulate a bug in the sweep
		p.checkWithPorcupine()
		if c.result.Count("checkers-disagree") != 1 {
			t.Errorf("%s: %v", name, c.result)
		}
	}
}

func TestUnknownPorcupineResultsCountAsFailures(t *testing.T) {
	h := testHistory{NewHistory()}
	for i := range int32(18) { // concurrent and without offsets, so that every order is possible
		h.produce(i, 0, 10, Unknown, Value(i))
	}
	h.fetch(40, 20, 21, 0, 17)
	r := CheckWithPorcupine(h.History, Options{WindowSeconds: 1})
	if r.Count("porcupine-unknown") != 1 || r.Count("checkers-disagree") != 0 {
		t.Fatal(r)
	}
}

func TestWindowsAreBoundedAndCoverAlmostAll(t *testing.T) {
	h := benchmarkHistory(20_000)
	r := CheckWithPorcupine(h, Options{WindowSize: 32})
	if !r.Valid() || r.Stats.Windows < 20_000/64 || r.Stats.NotInWindows > 20_000/10 {
		t.Fatalf("%v, %d operations in no window", r, r.Stats.NotInWindows)
	}
}

func TestPorcupineViewsBeginWithTheWindowOfTheAnomaly(t *testing.T) {
	h := testHistory{NewHistory()}
	for i := range int64(40) {
		h.produce(700, 10*i, 10*i+1, i, Value(i))
	}
	h.fetch(-3, 392, 393, 39, 40, 99)
	for name, judge := range map[string]func(*History, Options) *Result{"sweep": Check, "both": CheckWithPorcupine} {
		views, err := judge(h.History, Options{WindowSize: 8}).PorcupineViews(4)
		if err != nil || len(views) != 1 {
			t.Fatalf("%s: %d views, %v", name, len(views), err)
		}
		v := views[0]
		if v.Verdict != porcupine.Illegal || !slices.Contains(v.Ops, 40) || !strings.Contains(v.HTML, "39:99") {
			t.Errorf("%s: %v, operations %v", name, v.Verdict, v.Ops)
		}
		if v.Processes[0] != -3 || strings.Contains(v.HTML, `"ClientId":700`) ||
			strings.Contains(v.HTML, `"ClientId":-3`) {
			t.Errorf("%s: the rows are not numbered from 0: %v", name, v.Processes)
		}
	}
}

func TestPorcupineViewsEscapeTheMetadataOfCommits(t *testing.T) {
	h := testHistory{NewHistory()}
	h.commit(0, 1, nonMember, 0, "<img src=x>")
	h.fetchOffset(2, 3, 0, "<img src=x>")
	views, err := Check(h.History, Options{}).PorcupineViews(4)
	if err != nil || len(views) != 1 {
		t.Fatalf("%d views, %v", len(views), err)
	}
	fields := regexp.MustCompile(`"(StateDescription|Metadata)":"(\\.|[^"])*"`).FindAllString(views[0].HTML, -1)
	text := strings.Join(fields, "\n")
	if strings.Contains(text, `\u003c`) || strings.Count(text, `\u0026lt;img`) != 4 {
		t.Errorf("the visualizer inserts these as HTML:\n%s", text)
	}
}

func TestOperationsAreDescribedWithDurations(t *testing.T) {
	h := NewHistory()
	sent := Produce{Producer: 7, Sequence: -1, Acks: -1, Records: []Record{{Value: 5}}}
	h.OKProduce(h.InvokeProduce(1, 1_500_000, tp, sent), 62_250_000_000, 3)
	if got := h.Describe(0); got != "[0] process 1, 1.5ms to 1m2.25s: produce 5, acks -1, producer 7/0 -> at 3" {
		t.Error(got)
	}
}

func TestTheVerdictIsOneLineWhenAllIsWell(t *testing.T) {
	h := testHistory{NewHistory()}
	h.produce(1, 0, 1, 0, 10)
	h.produceIndeterminate(1, 2, 3, 11)
	got := Check(h.History, Options{}).String()
	want := "valid: 2 operations on 1 partitions, 1 of 2 produces acknowledged (50.0 % unknown), 0 records read"
	if got != want {
		t.Fatalf("got  %s\nwant %s", got, want)
	}
	h.produce(1, 4, 5, 0, 12)
	if got := Check(h.History, Options{}).String(); !strings.HasPrefix(got, "INVALID: ") ||
		!strings.Contains(got, "inconsistent-offsets x1") {
		t.Fatal(got)
	}
}

func TestAnomaliesAreCountedBeyondThoseKept(t *testing.T) {
	h := testHistory{NewHistory()}
	h.produce(1, 0, 1, 0, 10)
	for i := range int64(50) {
		h.fetch(2, 2+2*i, 3+2*i, 0, 0)
	}
	r := Check(h.History, Options{KeepPerName: 3})
	if r.Count("lost-write") != 50 || len(r.Anomalies) != 3 {
		t.Fatalf("%d counted, %d kept: %v", r.Count("lost-write"), len(r.Anomalies), r)
	}
}
