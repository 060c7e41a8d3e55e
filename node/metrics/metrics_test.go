package metrics

import (
	"flag"
	"fmt"
	"math"
	"os"
	"slices"
	"strings"
	"testing"
	"time"
)

func values(all Samples) (list []float64) {
	for _, x := range Merge(all) {
		list = append(list, x.Value)
	}
	return list
}

func TestMachinesAreMergedByTheKindOfTheMetric(t *testing.T) {
	var all Samples
	for _, n := range []int64{1, 8, 3} {
		all.Add(BytesIn, n, "a")
		all.Add(BytesIn, 1, "b")
		all.Add(MaxCleanTime, n)
		all.Add(HandlerIdle, n)
	}
	if got := values(all); !slices.Equal(got, []float64{12, 3, 8, 4}) {
		t.Error(got)
	}
}

func TestQuantilesCoverAllMachinesAndOnlyRecentDurations(t *testing.T) {
	var machines [2]Durations
	for i := range 1000 {
		machines[i/500].Add(0, time.Duration(i+1)*time.Millisecond)
	}
	at := func(now time.Duration) []float64 {
		var all Samples
		all.AddDurations(TotalTime, now, &machines[0], "Produce")
		all.AddDurations(TotalTime, now, &machines[1], "Produce")
		return values(all)
	}
	for i, got := range at(2*period - 1) {
		if want := 1000 * quantiles[i].share; math.Abs(got/want-1) > 0.07 {
			t.Errorf("%v ms, want %v", got, want)
		}
	}
	if got := at(2 * period); slices.Max(got) != 0 {
		t.Errorf("old durations count: %v", got)
	}
}

func TestAMeterFollowsRecentAmounts(t *testing.T) {
	var m Meter
	for second := range time.Duration(100) {
		m.Add(second*time.Second, 5)
		if now := (second + 1) * time.Second; m.Rate(now) != 5 || m.Mean(now) != 5 {
			t.Fatalf("at %v: rate %v, mean %v", now, m.Rate(now), m.Mean(now))
		}
	}
	if rate := m.Rate(time.Hour); rate != 0 {
		t.Errorf("an hour later: %v", rate)
	}
}

func TestMeasuringCostsNoAllocation(t *testing.T) {
	var d Durations
	var m Meter
	var now time.Duration
	if n := testing.AllocsPerRun(100, func() { now += period; d.Add(now, 1); m.Add(now, 1) }); n != 0 {
		t.Errorf("%v allocations", n)
	}
}

var write = flag.Bool("write", false, "write the table in docs/reference/metrics.md")

func TestThePageListsAllMetrics(t *testing.T) {
	const page, header = "../../docs/reference/metrics.md", "| name | labels | meaning |\n|---|---|---|\n"
	text, err := os.ReadFile(page)
	want, _, _ := strings.Cut(string(text), header)
	want += header
	for _, f := range Families {
		want += fmt.Sprintf("| `%s` | %s | %s |\n", f.Name, strings.Join(f.Labels, ", "), f.Help)
	}
	if err == nil && *write {
		text, err = []byte(want), os.WriteFile(page, []byte(want), 0o644)
	}
	if err != nil || string(text) != want {
		t.Errorf("the table is outdated (%v): go test ./node/metrics -write", err)
	}
}
