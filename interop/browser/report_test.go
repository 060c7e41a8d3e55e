//go:build interop

package browser

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"odradek/checker"
	"odradek/checker/report"
	"odradek/sim"
	"odradek/sim/diagram"
	"odradek/sim/production"
)

// seed71 returns the recorded run of seed 71.
var seed71 = sync.OnceValue(func() report.Run {
	var recorder diagram.Recorder
	run := recorder.Run(sim.Run(71, sim.RunOptions{New: production.New, NewInspector: recorder.WrapInspector(nil)}))
	run.Command = "odradek sim --seed 71"
	run.AnnotateHistory()
	return run
})

const wrongValue = 999999999

// corruptFetch gives a record in the last fetch of a topic the wrongValue, and returns that fetch.
func corruptFetch(t *testing.T, h *checker.History, topic string) checker.ID {
	for id := checker.ID(h.Len() - 1); id >= 0; id-- {
		if op := h.Op(id); op.Kind == checker.FetchOp && op.TP.Topic == topic && len(op.Records) > 0 {
			op.Records[0].Value = wrongValue
			return id
		}
	}
	t.Fatalf("no fetch of %s has records", topic)
	return 0
}

func TestAWrongValueInAHistoryFileIsInViewAndExplained(t *testing.T) {
	var file bytes.Buffer
	if err := seed71().Result.History().WriteLines(&file); err != nil {
		t.Fatal(err)
	}
	h, o, err := checker.Read(&file, checker.LinesFormat)
	if err != nil {
		t.Fatal(err)
	}
	id := corruptFetch(t, h, "topic-0")
	fetch, value := h.Op(id), fmt.Sprint(wrongValue)
	b := open(t, report.Run{Result: checker.Check(h, o), Command: "odradek check seed71.jsonl"})
	b.screenshot("wrong-value")
	b.wantText("h1", "The history is invalid", fetch.TP.String(), value)
	b.wantText("#command", "odradek check seed71.jsonl")
	b.wantText("#log", "node ")
	b.wantLabels(value, "ISR", fetch.TP.String(), fmt.Sprint("process ", fetch.Process))
	if from, to := b.view(); int64(from) > fetch.Invoke || int64(to) < fetch.Return {
		t.Errorf("the view from %v to %v lacks %s", from, to, h.Describe(id))
	}

	b.clickAt(b.find(fmt.Sprint("target.op?.id === ", id)))
	b.wantText("#details", fmt.Sprintf("#%d: fetch by process %d", id, fetch.Process), "leader")
	b.wantText("#details tr.wrong", value)
	b.click("#details tr.wrong")
	b.wantText("#operations", "produce", value)
	b.screenshot("wrong-value-details")

	b.click("[data-panel=porcupine]")
	b.wantText("#view option:checked", fetch.TP.String(), "not linearizable")
	if page := evaluate[string](b, `document.querySelector('iframe').srcdoc`); !strings.Contains(page, ":"+value) {
		t.Error("Porcupine's page lacks the wrong value")
	}
	b.screenshot("wrong-value-porcupine")
}

func TestAPassingRunShowsItsNodesFaultsAndLogs(t *testing.T) {
	run := seed71()
	b := open(t, run)
	b.screenshot("passed")
	b.wantText("h1", "Seed 71 passed")
	b.wantLabels("node 1", "leader, epoch", "ISR", "high watermark", "latency", "throughput")

	b.clickAt(b.find("target.fault?.Nodes"))
	b.wantText("#details", "form of a plan", "high watermark")
	line := run.Logs[len(run.Logs)/2]
	evaluate[bool](b, fmt.Sprintf("!state.selectTime(%d)", line.At))
	b.wantText("#log", line.Text)

	message := run.Messages[slices.IndexFunc(run.Messages, func(m report.Message) bool {
		return m.Text == "Produce"
	})]
	shown := fmt.Sprintf("[state.model.messages.find(m => m.Sent === %d)]", message.Sent)
	evaluate[bool](b, "!state.timeline.showItems("+shown+")")
	b.find("target.text?.includes?.('on the way')")
	b.wantLabels()
	b.screenshot("messages")
}

// steadyHistory returns a valid history of several rounds with a pause between them. In each round eight producers
// and two consumers make so many operations on four partitions, one each millisecond.
func steadyHistory(rounds, operations int, pause time.Duration) *checker.History {
	h := checker.NewHistory()
	var logs [4][]checker.Record
	var positions [4]int
	at := int64(0)
	for i := range rounds * operations {
		at += int64(time.Millisecond)
		if i%operations == 0 && i > 0 {
			at += int64(pause)
		}
		if i%(operations/4) == operations/8 {
			h.Annotate(at, checker.Crash, fmt.Sprintf("at 1s node %d crash 100ms", i/7%3))
		}
		p, done := i/2%4, at+int64(100_000+i*7919%800_000)
		tp, end := checker.TP{Topic: "t", Partition: int32(p)}, int64(len(logs[p]))
		if i%2 == 0 {
			record := checker.Record{Offset: end, Timestamp: checker.Unknown, Value: checker.Value(i)}
			sent := checker.Produce{Producer: checker.Unknown, Acks: -1, Records: []checker.Record{record}}
			h.OKProduce(h.InvokeProduce(int32(i/2%8), at, tp, sent), done, end)
			logs[p] = append(logs[p], record)
			continue
		}
		id := h.InvokeFetch(int32(8+p%2), at, tp, checker.Fetch{From: int64(positions[p])})
		h.OKFetch(id, done, checker.FetchResult{Records: logs[p][positions[p]:], HighWatermark: end})
		positions[p] = len(logs[p])
	}
	return h
}

func TestAHundredThousandOperationsCanBeExplored(t *testing.T) {
	h := steadyHistory(1, 100_000, 0)
	id := corruptFetch(t, h, "t")
	b := open(t, report.Run{Result: checker.Check(h, checker.Options{})})
	b.wantLabels(fmt.Sprint("#", id), fmt.Sprint(wrongValue))
	b.click("#only-partition")
	b.click("#zoom-all")
	b.screenshot("large")
	if drawn := evaluate[int](b, "state.timeline.painter.targets.length"); drawn > 25_000 || b.size > 3<<20 {
		t.Errorf("%d things are drawn, and the page has %d bytes", drawn, b.size)
	}

	middle := point{600, 400}
	b.wheel(middle, -200)
	from, to := b.view()
	if to-from < 30*time.Second || to-from > 60*time.Second {
		t.Errorf("after a turn of the wheel the view is from %v to %v", from, to)
	}
	b.drag(middle, -200)
	if moved, _ := b.view(); moved < from+5*time.Second {
		t.Errorf("dragging moved the view from %v to %v", from, moved)
	}
	for range 3 {
		b.drag(middle, 30, chromedp.ModifierShift)
	}
	from, to = b.view()
	if to-from > 5*time.Millisecond {
		t.Errorf("after three ranges the view is from %v to %v", from, to)
	}
	b.do(chromedp.SendKeys(chromedp.CSS("#search"), "value:4242"))
	b.wantText("#operations", "#4242 process 1", "#4243 process 9")
}

func TestTheIdleDaysOfARunAreShortened(t *testing.T) {
	h := steadyHistory(4, 2000, 8*24*time.Hour)
	b := open(t, report.Run{Result: checker.Check(h, checker.Options{})})
	b.screenshot("days")
	b.wantLabels("+8 days", "8d 00:00:0", "crash")
	columns := evaluate[int](b, `new Set(state.model.ops.map(op => state.timeline.painter.x(op.end) | 0)).size`)
	if columns < 500 {
		t.Errorf("the operations take only %d pixels", columns)
	}
}

func TestALongPrefixOfAllTopicsIsAbbreviated(t *testing.T) {
	h := checker.NewHistory()
	for _, topic := range []string{"odradek-torture-1234-log", "odradek-torture-1234-lookups"} {
		h.Fail(h.InvokeFetch(1, 0, checker.TP{Topic: topic}, checker.Fetch{}), 5, "timeout")
	}
	b := open(t, report.Run{Result: checker.Check(h, checker.Options{})})
	b.wantText("#partition", "…log-0", "…lookups-0")
}

func TestAFailureWithoutOperationsIsShownAsText(t *testing.T) {
	const text = `<img src="x"></script>`
	b := open(t, report.Run{
		Result: checker.Check(checker.NewHistory(), checker.Options{}), Failure: "no start\n" + text, FailedAt: 7,
		Logs: []report.LogLine{{At: 5, Node: 1, Text: text}},
	})
	b.wantText("#details", text)
	b.wantText("#log", text)
	b.wantLabels("node 1")
	b.click("[data-panel=porcupine]")
	b.wantText("#view-note", "no window")
}

func TestAFailureAtTheEndOfARunOpensAtTheEventsBeforeIt(t *testing.T) {
	const created, fenced, failed = 1225 * time.Millisecond, 1227 * time.Millisecond, 1230 * time.Millisecond
	tp := checker.TP{Topic: "t"}
	b := open(t, report.Run{
		Result:   checker.Check(checker.NewHistory(), checker.Options{}),
		Failure:  "t-0: wrong",
		FailedAt: int64(failed),
		Logs:     []report.LogLine{{Node: 1, Text: "started"}},
		Faults:   []report.Fault{{Nodes: []int32{1}, From: int64(fenced), Name: "fence"}},
		Partitions: []report.PartitionState{
			{At: int64(created), TP: tp, Leader: 1, ISR: []int32{1, 2}},
			{At: int64(failed), TP: tp, Leader: 1, ISR: []int32{1}, ELR: []int32{2}},
		},
		Replicas: []report.ReplicaState{
			{At: int64(created), TP: tp, Node: 1, Role: report.Leader, Synced: 7, End: 9},
		},
	})
	if from, to := b.view(); from > created || to < failed || to-from > 2*(failed-created) {
		t.Errorf("the view is from %v to %v", from, to)
	}
	b.wantLabels("fence", "ELR 2")
	b.wantText("#details table", "synced end\tend", "7\t9")
}
