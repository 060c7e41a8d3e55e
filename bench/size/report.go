package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// report holds the results of all runs.
type report struct {
	Measurements  []measurement  // by load, system and size
	Simulations   []simulation   // by the number of brokers
	MetadataLimit *metadataLimit // nil: not measured
}

// metadataLimit is the result for a cluster whose metadata is full.
type metadataLimit struct {
	Partitions int    // with three replicas
	Refusal    string // the message for the next topic

	Fill, Failover, Restart cost
}

// measurement is the result for one load at one size.
type measurement struct {
	System, Load string
	Size         int
	LoadAverage  float64 // of the machine: the highest one at the end of a phase

	Create, Rest, Idle, Busy, Failover, NodeDown, Recovery, Restart cost

	Records  int     // of the busy partition
	P50, P99 float64 // their latency in ms
}

// cost is what a phase has cost all three nodes together.
type cost struct {
	Wall, CPU float64 // in seconds
	MB        float64 // resident memory at its end
}

// simulation is the result for a simulated cluster.
type simulation struct {
	Brokers                        int
	Idle, Failover, RollingRestart counts
}

// counts is what all nodes of a simulated cluster have done in a phase.
type counts struct {
	Seconds                  float64 // of virtual time
	Messages, Fetches, Steps int     // Messages include Fetches
}

func round(x float64) float64 { return math.Round(x*100) / 100 }

// readReport returns the results in a file, which need not exist.
func readReport(name string) (*report, error) {
	r := &report{}
	text, err := os.ReadFile(name)
	if errors.Is(err, fs.ErrNotExist) {
		return r, nil
	}
	if err != nil {
		return nil, err
	}
	return r, json.Unmarshal(text, r)
}

func (r *report) addMeasurement(m measurement) {
	r.Measurements = put(r.Measurements, m, func(a, b measurement) int {
		return cmp.Or(cmp.Compare(a.Load, b.Load), cmp.Compare(b.System, a.System), cmp.Compare(a.Size, b.Size))
	})
}

func (r *report) addSimulation(s simulation) {
	r.Simulations = put(r.Simulations, s, func(a, b simulation) int { return cmp.Compare(a.Brokers, b.Brokers) })
}

// put inserts an element into a sorted list, or replaces an equal one.
func put[T any](list []T, x T, compare func(a, b T) int) []T {
	at, exists := slices.BinarySearchFunc(list, x, compare)
	if exists {
		list[at] = x
		return list
	}
	return slices.Insert(list, at, x)
}

// save writes the JSON file, and the page with its plot unless page is "".
func (r *report) save(name, page string) error {
	text, err := json.MarshalIndent(r, "", "\t")
	if err != nil {
		return err
	}
	if err := os.WriteFile(name, append(text, '\n'), 0o644); err != nil || page == "" {
		return err
	}
	plot := strings.TrimSuffix(page, ".md") + ".svg"
	return errors.Join(os.WriteFile(page, []byte(r.page(filepath.Base(plot))), 0o644),
		os.WriteFile(plot, []byte(r.plot()), 0o644))
}
