package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// Measurements of the disk itself.
const (
	appendSize          = 4 << 10
	appendCount         = 400
	sequentialBlockSize = 1 << 20 // size written between two syncs
	sequentialMaxSize   = 256 << 20

	diskAppend = "disk alone: sync after each 4 KiB"
	diskStream = "disk alone: sync after each 1 MiB"
	diskSpread = "disk alone: sync after each 64 KiB, %d files in turn"
)

// diskRows measures the limits of the disk in the same run as the brokers:
//
//	append:     append 4 KiB and fdatasync, repeatedly
//	sequential: append 1 MiB and fdatasync, up to 256 MiB or the configured duration
//	in turn:    see measureSpread
func (o *options) diskRows(dir string, brokers int) ([]*row, error) {
	name := filepath.Join(dir, "disk")
	f, err := os.Create(name)
	if err != nil {
		return nil, fmt.Errorf("disk: %w", err)
	}
	durations, err := measureAppends(f)
	var speed float64
	if err == nil {
		speed, err = measureSequential(f, o.duration)
	}
	if err = errors.Join(err, f.Close(), os.Remove(name)); err != nil {
		return nil, fmt.Errorf("disk: %w", err)
	}
	few, err := measureSpread(dir, 6, o.duration)
	if err != nil {
		return nil, err
	}
	many, err := measureSpread(dir, 100, o.duration)
	if err != nil {
		return nil, err
	}
	only := func(name string, f figure, x float64) *row {
		r := &row{name, f.name, f.lowerIsBetter, make([][]float64, brokers)}
		r.Values[0] = []float64{x}
		return r
	}
	return []*row{
		only(diskAppend, p50, durations[len(durations)/2]),
		only(diskAppend, p99, durations[len(durations)*99/100]),
		only(diskStream, megabytes, speed),
		only(fmt.Sprintf(diskSpread, 6), megabytes, few),
		only(fmt.Sprintf(diskSpread, 100), megabytes, many),
	}, nil
}

// compareWithLimits relates disk-bound figures of the brokers to those of the disk and of the
// baseline.
func compareWithLimits(rows []*row) (found []*row) {
	find := func(measurement, figure string) *row {
		for _, r := range rows {
			if r.Measurement == measurement && r.Figure == figure && len(r.Values[0]) > 0 {
				return r
			}
		}
		return nil
	}
	for _, x := range []struct{ measurement, figure, limit string }{
		{oneInFlight, p50.name, diskAppend}, {oneInFlight, p99.name, diskAppend},
		{largeBatches, megabytes.name, diskStream}, {largeBatches, megabytes.name, baselinePrefix + largeBatches},
		{smallBatches, requests.name, baselinePrefix + smallBatches},
		{oneInFlight, p50.name, baselinePrefix + oneInFlight},
	} {
		ours, limit := find(x.measurement, x.figure), find(x.limit, x.figure)
		if ours == nil || limit == nil {
			continue
		}
		broker, _, _ := strings.Cut(x.limit, ":")
		found = append(found, ours.relativeTo(limit, "relative to "+broker))
	}
	return found
}

// relativeTo returns a row with the figures of r divided by those of limit.
func (r *row) relativeTo(limit *row, name string) *row {
	found := &row{r.Measurement + ", " + name, r.Figure, r.Less, make([][]float64, len(r.Values))}
	for i, v := range r.Values {
		if len(v) > 0 {
			found.Values[i] = []float64{median(v) / median(limit.Values[0])}
		}
	}
	return found
}

// measureAppends returns the durations of synced appends in milliseconds, sorted.
func measureAppends(f *os.File) (durations []float64, err error) {
	block := make([]byte, appendSize)
	for range appendCount {
		start := time.Now()
		if err := writeAndSync(f, block); err != nil {
			return nil, err
		}
		durations = append(durations, time.Since(start).Seconds()*1e3)
	}
	slices.Sort(durations)
	return durations, nil
}

func measureSequential(f *os.File, length time.Duration) (mbPerSecond float64, err error) {
	block := make([]byte, sequentialBlockSize)
	start, written := time.Now(), 0
	for written < sequentialMaxSize && time.Since(start) < length {
		if err := writeAndSync(f, block); err != nil {
			return 0, err
		}
		written += len(block)
	}
	return float64(written) / 1e6 / time.Since(start).Seconds(), nil
}

func writeAndSync(f *os.File, block []byte) error {
	if _, err := f.Write(block); err != nil {
		return err
	}
	return unix.Fdatasync(int(f.Fd()))
}
