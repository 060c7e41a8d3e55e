package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
	"time"
)

// samplesFile has a line for each sample: seconds since the start, node, name, value.
const (
	samplesFile  = "samples.csv"
	sampleFormat = "%.0f,%d,%s,%.10g\n"
)

// noNode is the node of a sample that belongs to the whole run.
const noNode = 0

// The names of samples.
const (
	liveHeap     = "heap_bytes"
	resident     = "resident_bytes"
	goroutines   = "goroutines"
	openFiles    = "open_files"
	diskBytes    = "disk_bytes"
	diskFiles    = "disk_files"
	storeBytes   = "store_bytes"
	storeFiles   = "store_files"
	metricSeries = "metric_series"
	cpuShare     = "cpu_share"
	latency      = "latency_seconds"

	// These are events, with the value 1.
	validRound  = "valid_round"
	failedRound = "failed_round"
	visit       = "visit"
	failedVisit = "failed_visit"
)

// sampleWriter writes each sample at once, so that a run can be judged while it goes on. It is safe for concurrent
// use.
type sampleWriter struct {
	started time.Time

	mu   sync.Mutex
	file *os.File
	err  error // of the first write that has failed
}

func createSamples(path string) (*sampleWriter, error) {
	file, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o644)
	if err != nil {
		return nil, fmt.Errorf("a run needs a new directory: %w", err)
	}
	return &sampleWriter{started: time.Now(), file: file}, nil
}

func (w *sampleWriter) elapsed() time.Duration { return time.Since(w.started) }

func (w *sampleWriter) add(node int, name string, value float64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	_, err := fmt.Fprintf(w.file, sampleFormat, w.elapsed().Seconds(), node, name, value)
	w.err = cmp.Or(w.err, err)
}

func (w *sampleWriter) close() error { return errors.Join(w.err, w.file.Close()) }

// point is a sample of a series.
type point struct{ seconds, value float64 }

// seriesKey identifies a series.
type seriesKey struct {
	name string
	node int
}

// recording has the samples of a run.
type recording struct {
	series  map[seriesKey][]point
	seconds float64 // the time of the last sample
}

// readSamples ignores a last line without its end, which a run may be writing.
func readSamples(path string) (recording, error) {
	r := recording{series: map[seriesKey][]point{}}
	text, err := os.ReadFile(path)
	if err != nil {
		return r, err
	}
	lines := strings.Split(string(text), "\n")
	for i, line := range lines[:len(lines)-1] {
		var key seriesKey
		var p point
		_, err := fmt.Sscan(strings.ReplaceAll(line, ",", " "), &p.seconds, &key.node, &key.name, &p.value)
		if err != nil {
			return r, fmt.Errorf("%s:%d: %w", path, i+1, err)
		}
		r.series[key] = append(r.series[key], p)
		r.seconds = max(r.seconds, p.seconds)
	}
	return r, nil
}

// count returns how often an event has happened.
func (r recording) count(event string) int { return len(r.series[seriesKey{event, noNode}]) }

// split divides the run into n equal parts, and returns the values of a series in each.
func (r recording) split(key seriesKey, n int) [][]float64 {
	parts := make([][]float64, n)
	for _, p := range r.series[key] {
		i := min(int(float64(n)*p.seconds/max(r.seconds, 1)), n-1)
		parts[i] = append(parts[i], p.value)
	}
	return parts
}
