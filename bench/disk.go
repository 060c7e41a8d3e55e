package main

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/sys/unix"
)

const (
	appendSize          = 4 << 10
	appendCount         = 400
	sequentialBlockSize = 1 << 20 // size written between two syncs
)

// measureDisk measures the limits of the disk: the time of a small append with its sync, and the rate of large ones.
func (s *session) measureDisk(_ context.Context, e *entry) error {
	f, err := os.Create(filepath.Join(s.tempDir, "disk"))
	if err != nil {
		return err
	}
	durations, err := measureAppends(f)
	var rate float64
	if err == nil {
		rate, err = measureSequential(f, s.duration)
	}
	if err = errors.Join(err, f.Close(), os.Remove(f.Name())); err != nil {
		return err
	}
	add := e.adder(own)
	add("sync after each 4 KiB", p50.name, true, durations[len(durations)/2])
	add("sync after each 4 KiB", p99.name, true, durations[len(durations)*99/100])
	add("sync after each 1 MiB", megabytes.name, false, rate)
	return nil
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
	for written < int(maxWriteRate*length.Seconds()) && time.Since(start) < length {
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
