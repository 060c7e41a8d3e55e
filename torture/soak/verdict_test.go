package main

import (
	"encoding/xml"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// flatRun returns two hours in which nothing changes, and all rounds and visitors succeed.
func flatRun() recording {
	r := recording{series: map[seriesKey][]point{}, seconds: 7200}
	for _, m := range measures {
		for _, node := range m.nodes {
			r.series[seriesKey{m.name, node}] = sampled(func(float64) float64 { return 40 * m.unit })
		}
	}
	r.series[seriesKey{validRound, noNode}] = make([]point, 100)
	r.series[seriesKey{visit, noNode}] = make([]point, 100)
	return r
}

// sampled returns two hours of a function of the time.
func sampled(at func(minute float64) float64) (all []point) {
	for seconds := 15.0; seconds <= 7200; seconds += 15 {
		all = append(all, point{seconds, at(seconds / 60)})
	}
	return all
}

func TestOnlyASeriesThatGrowsAtTheEndFails(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	sawtooth := func(minute float64) float64 { return math.Mod(minute, 5) }
	for _, c := range []struct {
		name      string
		megabytes func(minute float64) float64 // above 40
		isLeak    bool
	}{
		{"flat", func(float64) float64 { return 0 }, false},
		{"noise", func(float64) float64 { return rng.NormFloat64() }, false},
		{"sawtooth", sawtooth, false},
		{"a cache that is full after an hour", func(m float64) float64 { return min(m, 60) }, false},
		{"a peak at the end", func(m float64) float64 { return 100 * max(0, m-115) }, false},
		{"a dip in the third quarter", func(m float64) float64 { return min(math.Abs(m-75), 15) }, false},
		{"a leak of 2 MB in an hour", func(m float64) float64 { return m / 30 }, true},
		{"a leak below a sawtooth", func(m float64) float64 { return m/30 + sawtooth(m) }, true},
		{"a leak below noise", func(m float64) float64 { return m/30 + rng.NormFloat64() }, true},
		{"a leak after a peak at the start", func(m float64) float64 { return max(100-4*m, m/30) }, true},
		{"a leak that begins late", func(m float64) float64 { return max(0, m-90) / 10 }, true},
	} {
		r := flatRun()
		r.series[seriesKey{liveHeap, 2}] = sampled(func(m float64) float64 { return (40 + c.megabytes(m)) * 1e6 })
		err := checkRecording(r)
		if (err != nil) != c.isLeak {
			t.Errorf("%s: the verdict is %v", c.name, err)
		}
		if err != nil && !strings.HasPrefix(err.Error(), "node 2, live heap, MB: does not level off") {
			t.Errorf("%s: the message is %q", c.name, err)
		}
	}
}

func TestEachMeasureFailsIfItGrowsInProportionToTheTime(t *testing.T) {
	for _, m := range measures {
		r := flatRun()
		r.series[seriesKey{m.name, m.nodes[0]}] = sampled(func(minute float64) float64 { return minute * m.unit })
		if err := checkRecording(r); err == nil || !strings.Contains(err.Error(), m.title) {
			t.Errorf("%s: the verdict is %v", m.title, err)
		}
	}
}

func TestARunThatProvesNothingFails(t *testing.T) {
	for _, c := range []struct {
		key    seriesKey
		points []point
		want   string
	}{
		{seriesKey{goroutines, 1}, flatRun().series[seriesKey{goroutines, 1}][:365], "fewer than 10 samples"},
		{seriesKey{failedRound, noNode}, make([]point, 1), "1 rounds have failed"},
		{seriesKey{validRound, noNode}, nil, "0 were valid"},
		{seriesKey{failedVisit, noNode}, make([]point, 12), "12 visitors have failed"},
	} {
		r := flatRun()
		r.series[c.key] = c.points
		if err := checkRecording(r); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("the verdict is %v, want %q", err, c.want)
		}
	}
}

func TestTheReportNeedsOnlyTheSamplesOfARunThatGoesOn(t *testing.T) {
	var text strings.Builder
	for key, points := range flatRun().series {
		for _, p := range points {
			fmt.Fprintf(&text, sampleFormat, p.seconds, key.node, key.name, p.value)
		}
	}
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, samplesFile), []byte(text.String()+"7215,1,hea"), 0o644); err != nil {
		t.Fatal(err)
	}
	if err := report(dir); err != nil {
		t.Fatal(err)
	}
	svg, err := os.ReadFile(filepath.Join(dir, plotFile))
	if err != nil {
		t.Fatal(err)
	}
	var image struct {
		Lines []struct {
			Points string `xml:"points,attr"`
		} `xml:"g>polyline"`
	}
	if err := xml.Unmarshal(svg, &image); err != nil || len(image.Lines) == 0 {
		t.Fatalf("the plot has %d lines: %v", len(image.Lines), err)
	}
	for i, line := range image.Lines {
		if !strings.HasPrefix(line.Points, "2,0.0 6,0.0 ") { // 40 is the top of the grid
			t.Errorf("line %d is %q", i, line.Points)
		}
	}
}
