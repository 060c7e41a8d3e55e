package main

import (
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"
)

func december(day int) time.Time { return time.Date(2026, 12, day, 12, 0, 0, 0, time.UTC) }

type values = map[string][]float64

func sampleReport() report {
	return report{
		{busyLatency, run{When: december(18), Commit: "old"}, []*row{
			{"", p99.name, true, values{own: {2}}},
			{"", p50.name, true, values{own: {1}, kafka: {1}}},
		}},
		{large100, run{When: december(20), Commit: "new"}, []*row{
			{"", megabytes.name, false, values{own: {300, 100, 200}, kafka: {100}}},
			{"", cpuPerRecord, true, values{own: {1, 2}, kafka: {6}}},
		}},
	}
}

func TestARatioAboveOneIsInOurFavourIfBothHaveKeptUp(t *testing.T) {
	for _, c := range []struct {
		row  row
		want float64
	}{
		{row{"", megabytes.name, false, values{own: {2000}, kafka: {1000}}}, 2},
		{row{"", p99.name, true, values{own: {2}, kafka: {4}}}, 2},
		{row{"", p99.name, true, values{own: {2}, kafka: {2 * maxLatency}}}, 0},
		{row{"", p99.name, true, values{own: {2}}}, 0},
	} {
		if got := c.row.ratio(kafka); got != c.want {
			t.Errorf("%v: the ratio is %v, want %v", c.row, got, c.want)
		}
	}
}

func TestNumbersHaveThreeSignificantDigits(t *testing.T) {
	for x, want := range map[float64]string{0.012345: "0.0123", 249.4: "249", 999.7: "1,000", 1409328: "1,410,000"} {
		if got := formatNumber(x); got != want {
			t.Errorf("%v is shown as %s, want %s", x, got, want)
		}
	}
}

func TestASavedMeasurementReplacesOnlyItsOwnFigures(t *testing.T) {
	o := options{json: filepath.Join(t.TempDir(), "figures.json")}
	repeated := &entry{Name: large100, Run: run{When: december(21)}}
	repeated.adder(own)("", megabytes.name, false, 400)
	if err := o.save(sampleReport().with(repeated)); err != nil {
		t.Fatal(err)
	}
	got, err := readReport(o.json)
	if err != nil || !reflect.DeepEqual(got, report{sampleReport()[0], repeated}) {
		t.Fatalf("read %q, %v", got.table(), err)
	}
}

func TestAResumedSummarySkipsOnlyRecentMeasurements(t *testing.T) {
	o := options{isSummary: true, keep: 24 * time.Hour, started: december(20).Add(time.Hour)}
	var got, want []string
	for _, m := range o.pending(sampleReport()) {
		got = append(got, m.name)
	}
	for _, s := range summary {
		if s.measurement != large100 && !slices.Contains(want, s.measurement) {
			want = append(want, s.measurement)
		}
	}
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		t.Fatalf("pending are %q, want %q", got, want)
	}
}

func TestAResultIsTheLastLineWithTheUsageSinceTheStart(t *testing.T) {
	var now usage
	readUsage := func() usage {
		now.cpu += 10
		return now
	}
	r, err := readResult(strings.NewReader("start\n{\"records\":1}\n{\"records\":2}\n"), readUsage)
	if err != nil || r.Records != 2 || r.usage.cpu != 20 {
		t.Fatalf("%+v, %v", r, err)
	}
	_, err = readResult(strings.NewReader(`{"records":2,"errors":{"NOT_LEADER":3}}`), readUsage)
	if err == nil || !strings.Contains(err.Error(), "NOT_LEADER") {
		t.Fatalf("want the errors of the load, got %v", err)
	}
}
