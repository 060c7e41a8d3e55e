package streams_test

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"odradek/streams"
)

var errOdd = errors.New("odd")

func rejectOdd(_ context.Context, r record) (string, error) {
	if !isEven(r.Value) { // panics if it is empty
		return "", errOdd
	}
	return r.Value, nil
}

func build(add func(app *streams.App, s stream)) *streams.App {
	app := streams.New("app")
	add(app, app.Stream(in))
	return app
}

func send(d *streams.Driver, values ...string) error {
	var records []record
	for _, v := range values {
		records = append(records, record{Key: "k", Value: v, Time: at(1)})
	}
	return d.Try(func() { d.SendRecords(in, records...) })
}

func TestABadRecordStopsTheApplicationUntilItIsSkipped(t *testing.T) {
	for name, add := range map[string]func(*streams.App, stream){
		"MapRecord":     func(_ *streams.App, s stream) { s.MapRecord(rejectOdd).To(out) },
		"MapConcurrent": func(_ *streams.App, s stream) { s.MapConcurrent(3, rejectOdd).To(out) },
	} {
		d := streams.Test(t, build(add))
		err := send(d, "2", "3", "4", "6")
		failsWith(t, err, `^topic in, partition 0, offset 1: `+name+` at errors_test.go:\d+: odd$`)
		equal(t, errors.Is(err, errOdd), true)
		skipping := build(add)
		skipping.SkipBadRecords()
		d.Upgrade(skipping)
		equal(t, d.Values(out), []string{"2", "4", "6"})
		equal(t, d.Counts(), streams.Counts{Processed: 4, Bad: 1})
		failsWith(t, send(d, ""), `offset 4: `+name+` at .*: panic: `)
	}
}

// logCapture keeps what a Driver logs.
type logCapture struct {
	testing.TB
	text strings.Builder
}

func (c *logCapture) Output() io.Writer { return &c.text }

func TestALateRecordIsLoggedWithItsOffset(t *testing.T) {
	log := &logCapture{TB: t}
	d := streams.Test(log, build(func(_ *streams.App, s stream) {
		s.Window(streams.Tumbling(time.Millisecond)).Fold(streams.NewStore[string, int]("counts"), streams.Count)
	}))
	d.Send(in, "k", "new", time.UnixMilli(100))
	d.Send(in, "k", "late", time.UnixMilli(1))
	text := log.text.String()
	if !strings.Contains(text, `"late record dropped" error="topic in, partition 0, offset 1: Fold at errors_test.go`) {
		t.Error(text)
	}
}

func TestADeadLetterIsTheSourceRecordWithKafkasHeaders(t *testing.T) {
	app := streams.New("app")
	app.DeadLetters("out")
	app.Stream(streams.NewTopic[string, int]("in"))
	d := streams.Test(t, app)
	d.SendRecords(in,
		record{Key: "k", Value: "12", Time: at(1), Headers: []streams.Header{{Key: "trace", Value: []byte("7")}}})
	letter := d.Read(out)[0]
	text := letter.Key + " " + letter.Value
	for _, h := range letter.Headers {
		text += "|" + strings.Replace(h.Key, "__streams.errors.", "#", 1) + "=" + string(h.Value)
	}
	failsWith(t, errors.New(text),
		`^k 12\|trace=7\|#exception=.+\|#message=decode the value as int64.+\|`+
			`#stacktrace=Stream at .+\|#topic=in\|#partition=0\|#offset=0$`)
}

func TestMistakesAreReportedWithTheirLine(t *testing.T) {
	type hidden struct{ n int }
	for want, add := range map[string]func(*streams.App, stream){
		"store `s` exists already": func(_ *streams.App, s stream) {
			s.ToTable(store("s")).Changes().Fold(store("s"), plus)
		},
		`"a b" is not a valid name`: func(_ *streams.App, s stream) { s.Repartition("a b") },
		"the size of the window is 5ns": func(_ *streams.App, s stream) {
			s.Window(streams.Tumbling(5)).Fold(store("s"), plus)
		},
		"JSON would lose the field streams_test.hidden.n": func(_ *streams.App, s stream) {
			s.Map(func(string) hidden { return hidden{n: 1} }).Repartition("r")
		},
		"Final at .* may change the keys: call Repartition first": func(_ *streams.App, s stream) {
			s.Window(streams.Tumbling(time.Hour)).Fold(store("w"), plus).Final(windowRow).
				Map(prefixed).Fold(store("s"), plus)
		},
		"in is partitioned by Murmur2 of string keys, other by CRC32": func(app *streams.App, s stream) {
			s.Join(app.Table(other.PartitionedBy(streams.CRC32), store("s")), pair)
		},
		"the inputs belong to different applications": func(_ *streams.App, s stream) {
			s.Merge(streams.New("b").Stream(other))
		},
	} {
		failsWith(t, build(add).Run(t.Context(), streams.Options{Dir: t.TempDir()}),
			`^\w+ at errors_test.go:\d+: `+want)
	}
}

func TestAnUpgradeKeepsCompatibleStateAndRefusesOtherState(t *testing.T) {
	windowed := func(w streams.TimeWindows, before func(stream) stream) *streams.App {
		return build(func(_ *streams.App, s stream) {
			before(s).Window(w).Fold(store("stock"), plus).Final(windowRow).To(out)
		})
	}
	same, minute := func(s stream) stream { return s }, streams.Tumbling(time.Minute)
	d := streams.Test(t, windowed(minute, same))
	d.Send(in, "k", "2", at(0))
	d.Send(in, "k", "4", at(60_000))
	failsWith(t, d.Try(func() { d.Upgrade(windowed(streams.Tumbling(5*time.Minute), same)) }),
		"store `stock` was a 1 min window and is now a 5 min window: either reprocess .*, or rename it")

	d.Upgrade(windowed(minute.Grace(time.Hour), stream.DropDeletions))
	d.Send(in, "k", "6", at(1)) // the longer grace period does not open its window again
	d.Send(in, "k", "8", at(60_001))
	equal(t, d.Values(out), []string{"+2"})
	open, err := d.Windows(store("stock"), "k")
	must(t, err)
	equal(t, open, []streams.Window[string]{{Span: streams.Span{Start: at(60_000), End: at(120_000)}, Value: "+4+8"}})
}
