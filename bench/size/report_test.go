package main

import (
	"flag"
	"os"
	"slices"
	"testing"
)

var writeDocs = flag.Bool("write", false, "write docs/evaluate/size.md and its plot from the JSON file")

func TestSizePageShowsTheStoredResults(t *testing.T) {
	const base = "../../docs/evaluate/size"
	r, err := readReport(base + ".json")
	if err == nil && *writeDocs {
		err = r.save(base+".json", base+".md")
	}
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{base + ".md": r.page("size.svg"), base + ".svg": r.plot()} {
		if got, err := os.ReadFile(name); err != nil || string(got) != want {
			t.Errorf("%s is out of date (%v): run go test ./bench/size -run SizePage -write", name, err)
		}
	}
}

func TestAMeasurementReplacesOnlyTheOneOfItsSystemLoadAndSize(t *testing.T) {
	want := []measurement{
		{System: "odradek", Load: "empty", Size: 10}, {System: "odradek", Load: "empty", Size: 100, P99: 2},
		{System: "kafka", Load: "empty", Size: 100}, {System: "odradek", Load: "groups", Size: 100},
	}
	r := report{Measurements: []measurement{{System: "odradek", Load: "empty", Size: 100, P99: 1}}}
	for _, m := range slices.Backward(want) {
		r.addMeasurement(m)
	}
	if !slices.Equal(r.Measurements, want) {
		t.Errorf("got %v", r.Measurements)
	}
}
