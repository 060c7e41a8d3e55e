package main

import (
	"encoding/json"
	"flag"
	"os"
	"testing"
)

var writeDocs = flag.Bool("write", false, "write docs/evaluate/performance.md and its plot from the JSON file")

func TestPerformancePageShowsTheStoredResults(t *testing.T) {
	const base = "../docs/evaluate/performance"
	var r report
	if err := json.Unmarshal([]byte(readText(t, base+".json")), &r); err != nil {
		t.Fatal(err)
	}
	if *writeDocs {
		o := options{page: base + ".md"}
		if err := o.writePage(&r); err != nil {
			t.Fatal(err)
		}
	}
	if readText(t, base+".md") != r.page("performance.svg") || readText(t, base+".svg") != r.plot() {
		t.Error("docs/evaluate/performance.md or its plot is out of date: run " +
			"go test ./bench -run PerformancePage -write")
	}
}

func TestEachResultInWhichKafkaIsBetterIsListedOnce(t *testing.T) {
	r := sampleReport()
	r.Rows = append(r.Rows,
		&row{"large", "MB/s", false, [][]float64{{90}, {100}}},
		&row{"large", "p99 ms", true, [][]float64{{5}, {4}}},
		&row{"equal", "MB/s", false, [][]float64{{999}, {1000}}},
		&row{"large, relative to baseline", "MB/s", false, [][]float64{{0.9}, {1}}},
	)
	rows := r.worseThan(1).Rows
	if len(rows) != 2 || rows[0].Measurement != "large" || rows[1].Measurement != "large" {
		t.Fatalf("want the two rows of large, got %v", r.worseThan(1).resultTable())
	}
}

func readText(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
