package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"
)

const (
	spreadSize    = 64 << 10
	spreadWriters = 16
)

// lockedFile is a file shared by several writers.
type lockedFile struct {
	sync.Mutex
	*os.File
}

// measureSpread returns the throughput in MB/s of several writers that append 64 KiB to one file
// after another and sync each write. This is the disk load of a broker with that many partitions.
func measureSpread(dir string, files int, length time.Duration) (mbPerSecond float64, err error) {
	dir = filepath.Join(dir, "spread")
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return 0, fmt.Errorf("disk: %w", err)
	}
	defer func() { _ = os.RemoveAll(dir) }()
	all := make([]lockedFile, files)
	for i := range all {
		all[i].File, err = os.Create(filepath.Join(dir, fmt.Sprint(i)))
		if err != nil {
			return 0, fmt.Errorf("disk: %w", err)
		}
		defer all[i].Close()
	}
	var turn atomic.Int64
	failed := make([]error, spreadWriters)
	var writers sync.WaitGroup
	start := time.Now()
	for i := range failed {
		writers.Go(func() {
			block := make([]byte, spreadSize)
			for time.Since(start) < length && failed[i] == nil {
				f := &all[int(turn.Add(1))%files]
				f.Lock()
				failed[i] = writeAndSync(f.File, block)
				f.Unlock()
			}
		})
	}
	writers.Wait()
	if err := errors.Join(failed...); err != nil {
		return 0, fmt.Errorf("disk: %w", err)
	}
	return float64(turn.Load()) * spreadSize / 1e6 / time.Since(start).Seconds(), nil
}
