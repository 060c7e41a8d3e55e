package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"time"
)

// report holds the latest figures of each measurement, in the order of the plan.
type report []*entry

// entry holds the figures of one measurement. All of them are from the same run.
type entry struct {
	Name string
	Run  run
	Rows []*row
}

// run says when and how a measurement was taken.
type run struct {
	When    time.Time
	Commit  string
	Machine string
	Rounds  int
	Length  string
	Note    string `json:",omitempty"` // added by hand: what else a reader must know
}

// row holds one figure for each broker.
type row struct {
	Detail string `json:",omitempty"` // the part of the measurement
	Figure string
	Less   bool                 // lower values are better
	Values map[string][]float64 // by broker and round
}

// addFigure adds a value to a row.
type addFigure func(detail, figure string, lowerIsBetter bool, value float64)

// adder returns the function that adds the figures of a broker.
func (e *entry) adder(broker string) addFigure {
	return func(detail, figure string, lowerIsBetter bool, value float64) {
		r := e.find(detail, figure)
		if r == nil {
			r = &row{detail, figure, lowerIsBetter, map[string][]float64{}}
			e.Rows = append(e.Rows, r)
		}
		r.Values[broker] = append(r.Values[broker], value)
	}
}

// find returns a row, or nil.
func (e *entry) find(detail, figure string) *row {
	for _, r := range e.Rows {
		if r.Detail == detail && r.Figure == figure {
			return r
		}
	}
	return nil
}

// find returns the entry of a measurement, or nil.
func (r report) find(name string) *entry {
	for _, e := range r {
		if e.Name == name {
			return e
		}
	}
	return nil
}

// with returns a report in which e replaces the earlier figures of its measurement. It drops the entries of
// measurements that are no longer in the plan.
func (r report) with(e *entry) (merged report) {
	all := append(report{e}, r...)
	for _, m := range plan {
		if found := all.find(m.name); found != nil {
			merged = append(merged, found)
		}
	}
	return merged
}

// readReport returns the report in a file. It is empty if there is no such file.
func readReport(name string) (r report, err error) {
	text, err := os.ReadFile(name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err == nil {
		err = json.Unmarshal(text, &r)
	}
	if err != nil {
		return nil, fmt.Errorf("saved figures in %s: %w", name, err)
	}
	return r, nil
}

// write replaces a file by the report. An interruption leaves the old one.
func (r report) write(name string) error {
	text, err := json.MarshalIndent(r, "", "\t")
	if err != nil {
		return err
	}
	if err := os.WriteFile(name+".tmp", append(text, '\n'), 0o644); err != nil {
		return err
	}
	return os.Rename(name+".tmp", name)
}

// maxLatency is the latency in ms above which a broker has not kept up with its load. Its latency then grows with
// the length of a round.
const maxLatency = 500

// ratio returns how many times better our own broker is than the other, or 0 if that is unknown or has no meaning.
func (r *row) ratio(other string) float64 {
	ours, theirs := r.median(own), r.median(other)
	isLatency := r.Figure == p50.name || r.Figure == p99.name
	switch {
	case ours <= 0 || theirs <= 0 || (isLatency && max(ours, theirs) > maxLatency):
		return 0
	case r.Less:
		return theirs / ours
	}
	return ours / theirs
}

// median returns the median of a broker's rounds, or 0 if it has none.
func (r *row) median(broker string) float64 {
	sorted := slices.Sorted(slices.Values(r.Values[broker]))
	n := len(sorted)
	if n == 0 {
		return 0
	}
	return (sorted[(n-1)/2] + sorted[n/2]) / 2
}
