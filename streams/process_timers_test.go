package streams_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"odradek/streams"
)

type (
	timer   = streams.Timer[string]
	state   = streams.State[string, string]
	emitter = func(string, string)
)

// remind sets a timer ten minutes after "set" and "wall", and deletes it at "delete".
func remind(_ context.Context, r record, s state, _ func(string, string)) error {
	switch r.Value {
	case "set":
		s.SetTimer(timer{Key: r.Key, Time: r.Time.Add(10 * time.Minute)})
	case "delete":
		s.DeleteTimer(timer{Key: r.Key, Time: r.Time.Add(10 * time.Minute)})
	case "wall":
		s.SetTimer(timer{Key: r.Key, Time: s.Now().Add(10 * time.Minute), WallClock: true})
	}
	return nil
}

func TestTimersFireOnceInOrderAndSurviveARestart(t *testing.T) {
	d := streams.Test(t, build(func(_ *streams.App, s stream) {
		s.ProcessWithTimers(store("s"), remind, func(_ context.Context, fired timer, _ state, emit emitter) error {
			emit(fired.Key, fmt.Sprint(fired.Key, " ", fired.Time.Sub(noon), " ", fired.WallClock))
			return nil
		}).To(out)
	}), streams.TestOptions{WallClock: minute(100)})
	d.Send(in, "b", "set", minute(1))
	d.Send(in, "b", "set", minute(1))
	d.Send(in, "a", "set", minute(0))
	d.Send(in, "c", "set", minute(2))
	d.Send(in, "d", "wall", minute(2))
	d.Restart()
	d.Send(in, "c", "delete", minute(2))
	d.Send(in, "e", "", minute(10))
	equal(t, d.Values(out), nil)
	d.Send(in, "e", "", minute(200))
	equal(t, d.Values(out), []string{"a 10m0s false", "b 11m0s false"})
	d.Advance(10 * time.Minute)
	d.Restart()
	equal(t, d.Values(out), []string{"d 1h50m0s true"})
}

func TestATimerNeedsATimerFunction(t *testing.T) {
	d := streams.Test(t, build(func(_ *streams.App, s stream) { s.ProcessWith(store("s"), remind) }))
	failsWith(t, send(d, "set"), "timers need ProcessWithTimers")
}

func TestTheDeadLetterOfATimersResultIsThatResult(t *testing.T) {
	fail := func(context.Context, timer, state, func(string, string)) error { return errOdd }
	for want, add := range map[string]func(*streams.App, stream){
		"k +set1": func(_ *streams.App, s stream) {
			finalMinutes(s, 0).Map(func(v string) string { return v + "1" }).Repartition("r").MapRecord(rejectOdd)
		},
		"k +set": func(_ *streams.App, s stream) {
			finalMinutes(s, 0).MapConcurrent(2, func(context.Context, record) (string, error) { return "", errOdd })
		},
		"k set&null": func(app *streams.App, s stream) {
			s.LeftJoinWithin("join", app.Stream(other), time.Minute, leftPair).
				MapRecord(func(context.Context, record) (string, error) {
					return "", errOdd
				})
		},
		"k 2026-01-01T12:10:00Z": func(_ *streams.App, s stream) { s.ProcessWithTimers(store("s"), remind, fail) },
	} {
		d := streams.Test(t, build(func(app *streams.App, s stream) {
			app.DeadLetters("out")
			add(app, s)
		}))
		d.Send(in, "k", "set", minute(0))
		d.Send(in, "closing", "", minute(11))
		letters := d.Read(out)
		equal(t, len(letters), 1)
		equal(t, letters[0].Key+" "+letters[0].Value, want)
	}
}

func TestARecordThatIsTooLargeForAStoreIsBad(t *testing.T) {
	for name, add := range map[string]func(*streams.App, stream){
		"table":  func(_ *streams.App, s stream) { s.ToTable(store("s")) },
		"window": func(_ *streams.App, s stream) { finalMinutes(s, time.Hour) },
		"join":   func(app *streams.App, s stream) { s.LeftJoinWithin("s", app.Stream(other), time.Hour, leftPair) },
	} {
		d := streams.Test(t, build(func(app *streams.App, s stream) {
			app.DeadLetters("out")
			add(app, s)
		}))
		must(t, send(d, strings.Repeat("x", 1_010_000)))
		if letters := d.Values(out); len(letters) != 1 || len(letters[0]) > 1_000_000 {
			t.Errorf("%s: %d dead letters", name, len(letters))
		}
	}
}

func TestTheCollectorHasTheCountsAndTheWatermark(t *testing.T) {
	d := streams.Test(t, build(func(_ *streams.App, s stream) { finalMinutes(s, 0) }))
	d.Send(in, "k", "new", minute(5))
	d.Send(in, "k", "late", minute(0))
	registry, got := prometheus.NewPedanticRegistry(), map[string]float64{}
	registerErr := registry.Register(d.Collector())
	families, err := registry.Gather()
	must(t, errors.Join(registerErr, err))
	for _, f := range families {
		got[f.GetName()] = f.Metric[0].GetCounter().GetValue() + f.Metric[0].GetGauge().GetValue()
	}
	equal(t, got["streams_records_total"], 2)
	equal(t, got["streams_late_records_total"], 1)
	equal(t, got["streams_watermark_seconds"], float64(minute(5).Unix()))
}
