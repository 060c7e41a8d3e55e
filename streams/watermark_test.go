package streams_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"odradek/streams"
)

var noon = time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)

func minute(n int) time.Time { return noon.Add(time.Duration(n) * time.Minute) }

func itself(v string) string { return v }

func aggregate(_ string, _ streams.Span, v string) string { return v }

func finalMinutes(s stream, grace time.Duration) stream {
	return s.Window(streams.Tumbling(time.Minute).Grace(grace)).Fold(store("minutes"), plus).FinalValues(aggregate)
}

// forSeeds runs a test with one partition, and with four partitions and several seeds.
func forSeeds(t *testing.T, test func(*testing.T, streams.TestOptions)) {
	for seed := range uint64(6) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			test(t, streams.TestOptions{Seed: seed, WallClock: minute(0)})
		})
	}
}

func TestARekeyedRecordIsJoinedWithTheRowOfItsTime(t *testing.T) {
	forSeeds(t, func(t *testing.T, o streams.TestOptions) {
		d := streams.Test(t, build(func(app *streams.App, s stream) {
			s.KeyBy("products", itself).Join(app.Table(other, store("prices")), pair).To(out)
		}), o)
		d.Backlog(func() {
			d.Send(other, "tea", "100", minute(0))
			d.Send(other, "tea", "200", minute(120))
			d.Send(in, "sale", "tea", minute(60))
		})
		equal(t, d.Values(out), []string{"tea&100"})
	})
}

func TestAFinalResultIsJoinedWithTheRowOfItsTime(t *testing.T) {
	d := streams.Test(t, build(func(app *streams.App, s stream) {
		finalMinutes(s, time.Hour).LeftJoin(app.Table(other, store("prices")), leftPair).To(out)
	}))
	d.Send(in, "tea", "a", minute(0))
	d.Send(other, "tea", "100", minute(1))
	d.Send(in, "tea", "b", minute(2))
	d.SendRecords(other, record{Key: "tea", Deleted: true, Time: minute(3)})
	d.Restart()
	d.Send(other, "tea", "200", minute(70))
	equal(t, d.Values(out), []string{"+a&null", "+b&100"})
}

func TestARecordThatIsOlderThanTheHistoryOfItsTableIsCounted(t *testing.T) {
	d := streams.Test(t, build(func(app *streams.App, s stream) {
		s.Join(app.Table(other, store("prices")), pair).To(out)
	}))
	d.Send(other, "tea", "200", minute(2))
	d.Send(in, "tea", "sale", minute(1))
	equal(t, d.Values(out), []string{"sale&200"})
	equal(t, d.Counts().NewerRows, 1)
}

func TestFoldsTakeRecordsInTheOrderOfTheirTimes(t *testing.T) {
	for want, add := range map[string]func(stream) stream{
		"+a+b+c": func(s stream) stream { return finalMinutes(s, time.Minute) },
		"+c+a+b": func(s stream) stream {
			return s.Window(streams.Tumbling(time.Minute).Grace(time.Minute).Unsorted()).Fold(store("s"), plus).
				FinalValues(aggregate)
		},
		"+a +a+b +a+b+c": func(s stream) stream { return s.Sort("sort", time.Minute).Fold(store("s"), plus).Changes() },
	} {
		d := streams.Test(t, build(func(_ *streams.App, s stream) { add(s).To(out) }))
		d.Send(in, "k", "c", noon.Add(30*time.Second))
		d.Send(in, "k", "a", noon)
		d.Restart()
		d.Send(in, "k", "b", noon)
		d.Send(in, "k", "last", minute(2))
		equal(t, strings.Join(d.Values(out), " "), want)
	}
}

func TestTheLastMinuteOfAnHourIsInItsWindow(t *testing.T) {
	d := streams.Test(t, build(func(_ *streams.App, s stream) {
		finalMinutes(s, 10*time.Minute).Window(streams.Tumbling(time.Hour)).Fold(store("hours"), plus).
			FinalValues(aggregate).To(out)
	}))
	d.Send(in, "k", "a", minute(59))
	d.Send(in, "k", "b", minute(69))
	equal(t, d.Values(out), nil)
	d.Send(in, "k", "c", minute(70))
	equal(t, d.Values(out), []string{"++a"})
}

func TestAPartnerWithinTheGracePeriodPreventsAnUnmatchedResult(t *testing.T) {
	d := streams.Test(t, build(func(app *streams.App, s stream) {
		s.LeftJoinWithin("join", app.Stream(other), time.Minute, leftPair, streams.Grace(time.Hour)).To(out)
	}))
	d.Send(in, "new", "order", minute(30))
	d.Send(in, "old", "order", minute(0))
	d.Send(other, "old", "shipment", minute(1))
	equal(t, d.Values(out), []string{"order&shipment"})
}

func TestLateRecordsAreCountedAndRouted(t *testing.T) {
	for name, add := range map[string]func(app *streams.App, s stream){
		"window": func(_ *streams.App, s stream) { finalMinutes(s, time.Minute) },
		"session": func(_ *streams.App, s stream) {
			s.Sessions(streams.Gap(time.Minute)).Fold(store("s"), plus, merged)
		},
		"join": func(app *streams.App, s stream) { app.Stream(other).JoinWithin("join", s, time.Minute, pair) },
	} {
		d := streams.Test(t, build(func(app *streams.App, s stream) {
			add(app, s)
			s.Late().KeyBy("late", itself).Fold(store("late"), plus).Changes().To(out)
		}))
		d.Send(in, "k", "new", minute(10))
		d.Send(in, "k", name, minute(0))
		equal(t, d.Values(out), []string{"+" + name})
		equal(t, d.Counts().Late, 1)
	}
}

func TestAnOutlierClosesNothingWhereverItIs(t *testing.T) {
	forSeeds(t, func(t *testing.T, o streams.TestOptions) {
		for _, ahead := range []time.Duration{48 * time.Hour, 10 * 365 * 24 * time.Hour} {
			for place := range 3 {
				d := streams.Test(&logCapture{TB: t}, build(func(_ *streams.App, s stream) {
					finalMinutes(s.KeyBy("keys", itself), 0).To(out)
				}), o)
				for i := range 4 {
					if i == place {
						d.Send(in, "k", "outlier", noon.Add(ahead))
						d.Restart()
					}
					d.Send(in, "k", "v", minute(i))
				}
				equal(t, d.Values(out), []string{"+v", "+v", "+v"})
				equal(t, d.Counts().Late, 0)
			}
		}
	})
}

func TestSeveralAbsurdRecordsInARowCloseNothing(t *testing.T) {
	minutes := func(v string) time.Time { return minute(number(v)) }
	for _, absurd := range []record{{Key: "k", Value: "9000000"}, {Key: "k", Deleted: true}} {
		app := streams.New("app")
		finalMinutes(app.Stream(in.EventTime(minutes)), 0).To(out)
		d := streams.Test(t, app, streams.TestOptions{WallClock: minute(1000)})
		absurd.Time = minute(1000)
		d.Backlog(func() {
			d.Send(in, "k", "0", absurd.Time)
			d.Send(in, "k", "1", absurd.Time)
			d.SendRecords(in, absurd, absurd, absurd)
			d.Send(in, "k", "1", absurd.Time)
			d.Send(in, "k", "2", absurd.Time)
		})
		equal(t, d.Values(out), []string{"+0", "+1+1"})
		equal(t, d.Counts().Outliers, 3)
	}
}

func TestASortedTableHasTheRowsOfEachTime(t *testing.T) {
	d := streams.Test(t, build(func(app *streams.App, s stream) {
		prices := app.Stream(other).Sort("updates", time.Hour).ToTable(store("prices"))
		s.Sort("sales", time.Hour).Join(prices, pair).To(out)
	}))
	d.Send(in, "tea", "sale", minute(10))
	d.Send(other, "tea", "300", minute(11))
	d.Send(other, "tea", "200", minute(10))
	d.Send(other, "tea", "100", minute(0))
	d.Send(in, "tea", "last", minute(100))
	equal(t, d.Values(out), []string{"sale&200"})
}

func TestAGapInTheInputIsNoOutlier(t *testing.T) {
	d := streams.Test(t, build(func(_ *streams.App, s stream) {
		finalMinutes(s, 0).To(out)
	}), streams.TestOptions{WallClock: noon})
	d.Send(in, "k", "a", noon.AddDate(-9, 0, 0))
	d.Send(in, "k", "b", noon.AddDate(-5, 0, 0))
	equal(t, d.Values(out), nil) // the next record decides
	d.Send(in, "k", "c", noon)
	equal(t, d.Values(out), []string{"+a", "+b"})
}

func TestWithoutIdlenessAQuietInputHoldsResultsBack(t *testing.T) {
	d := streams.Test(t, build(func(app *streams.App, s stream) {
		app.NeverIdle()
		finalMinutes(s.Merge(app.Stream(other)), 0).To(out)
	}))
	d.Send(in, "k", "b", noon.Add(time.Second))
	d.Send(in, "k", "c", minute(5))
	d.Send(other, "k", "a", noon)
	equal(t, d.Values(out), nil)
	d.Send(other, "k", "d", minute(9))
	equal(t, d.Values(out), []string{"+a+b"})
}

func TestEventTimeCanFollowTheWallClock(t *testing.T) {
	forSeeds(t, func(t *testing.T, o streams.TestOptions) {
		d := streams.Test(t, build(func(app *streams.App, s stream) {
			app.FollowWallClock(time.Minute)
			finalMinutes(s.KeyBy("keys", itself), 0).KeyBy("results", itself).Fold(store("results"), plus).Changes().
				To(out)
		}), o)
		d.Send(in, "k", "a", noon)
		d.Advance(2*time.Minute - time.Millisecond)
		equal(t, d.Values(out), nil)
		d.Advance(time.Millisecond)
		equal(t, d.Values(out), []string{"++a"})
	})
}

func TestMapConcurrentDoesNotChangeTheOrderOfRecordsAndTimers(t *testing.T) {
	same := func(_ context.Context, r record) (string, error) { return r.Value, nil }
	var want []string
	d := streams.TestSeeds(t, 6, func() *streams.App {
		return build(func(_ *streams.App, s stream) {
			finalMinutes(s.MapConcurrent(7, same), 0).MapConcurrent(3, same).KeyBy("all", func(string) string {
				return ""
			}).
				Window(streams.Tumbling(10*time.Minute)).Fold(streams.NewStore[string, int]("tens"), streams.Count).
				FinalValues(func(_ string, _ streams.Span, n int) string { return fmt.Sprint(n) }).To(out)
		})
	}, func(d *streams.Driver) {
		want = slices.Repeat([]string{"30"}, 5)
		for i := range 3 * 51 {
			d.Send(in, fmt.Sprint("k", i%3), "v", minute(i/3))
		}
	})
	equal(t, d.Values(out), want)
}

func TestManyPartitionsSurviveRestarts(t *testing.T) {
	d := streams.TestSeeds(t, 2, func() *streams.App {
		return build(func(_ *streams.App, s stream) {
			s.KeyBy("all", func(string) string { return "" }).Fold(store("s"), plus)
		})
	}, func(d *streams.Driver) {
		for i := 190; i < 200; i++ {
			d.Send(in, fmt.Sprint(i), fmt.Sprint(i), minute(i))
		}
	}, streams.TestOptions{Partitions: 101, Seed: 2})
	got, _, err := d.Get(store("s"), "")
	must(t, err)
	equal(t, got, "+196+197+198+199")
}

// fatalCapture keeps the message of Fatal.
type fatalCapture struct {
	testing.TB
	err error
}

func (c *fatalCapture) Fatal(args ...any) { c.err = fmt.Errorf("%s", fmt.Sprint(args...)) }

func TestSeedsFindsResultsThatDependOnTiming(t *testing.T) {
	capture := &fatalCapture{TB: t}
	streams.TestSeeds(capture, 5, func() *streams.App {
		calls := 0 // shared by the partitions
		return build(func(_ *streams.App, s stream) {
			s.Map(func(string) string {
				calls++
				return fmt.Sprint(calls)
			}).To(out)
		})
	}, func(d *streams.Driver) {
		for i := range 100 {
			d.Send(in, fmt.Sprint(i), "", minute(i))
		}
	})
	failsWith(t, capture.err,
		`^the results depend on timing: topic out has key .* with seed 1, and \d times with seed \d$`)
}
