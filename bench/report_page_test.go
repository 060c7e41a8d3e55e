package main

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

var writeDocs = flag.Bool("write", false, "write the page, its plot and the table in README.md from the JSON file")

func TestPerformancePageShowsTheStoredResults(t *testing.T) {
	r, err := readReport(filepath.Join("..", publishedBase+".json"))
	if err == nil && *writeDocs {
		err = r.publish("..")
	}
	if err != nil {
		t.Fatal(err)
	}
	documents, err := r.documents("..")
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range documents {
		if text, err := os.ReadFile(filepath.Join("..", name)); err != nil || string(text) != want {
			t.Errorf("%s is out of date (%v): run go test ./bench -run PerformancePage -write", name, err)
		}
	}
}

func TestThePageSaysWhenEachFigureWasMeasured(t *testing.T) {
	rest := sampleReport().page()
	for _, want := range []string{
		"100 partitions. | **200 MB/s** | 100 MB/s | 2.00 | 1.5 / 6 | 20 Dec 2026, new |",
		"### Measured on 20 December 2026 at commit new",
		"| " + large100 + " | MB/s | 200 (100 to 300) | 100 | 2.00 | 1.5 / 6 |",
		"### Measured on 18 December 2026 at commit old",
		"| " + busyLatency + " | p99 ms | 2 | - |  |  |",
	} {
		_, after, found := strings.Cut(rest, want)
		if !found {
			t.Fatalf("%q does not follow in:\n%s", want, rest)
		}
		rest = after
	}
}

func TestTheSummaryLeavesOutRowsWithoutAFigureOfKafka(t *testing.T) {
	r := sampleReport()
	if lines := r.summaryTable(); len(lines) != 2 {
		t.Errorf("want the header and one row, got %q", lines)
	}
	if plot := r.plot(); strings.Contains(plot, "latency at") || !strings.Contains(plot, ">2.00<") ||
		!strings.Contains(plot, ">4.00<") {
		t.Errorf("want only the bars 2.00 and 4.00:\n%s", plot)
	}
}

func TestBarsGoToTheRightOfOneIfTheyAreBetter(t *testing.T) {
	if !(xPosition(0.5) < xPosition(1) && xPosition(1) < xPosition(2) &&
		xPosition(2)-xPosition(1) == xPosition(1)-xPosition(0.5)) {
		t.Fatalf("0.5, 1 and 2 lie at %d, %d and %d", xPosition(0.5), xPosition(1), xPosition(2))
	}
	if xPosition(1000) != xPosition(plotMaxRatio) || xPosition(0) != xPosition(1/plotMaxRatio) {
		t.Fatal("what is out of the scale is to lie at its end")
	}
}
