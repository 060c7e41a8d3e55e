package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"github.com/prometheus/procfs"

	"odradek/torture/local"
)

const (
	sampleInterval = 15 * time.Second
	// profileInterval is the time between two profiles that are kept.
	profileInterval = 5 * time.Minute
)

// sampler measures the nodes and the store.
type sampler struct {
	nodes      *sharedCluster
	monitoring []string // the address of /metrics of each node
	store      string
	probe      *probe
	samples    *sampleWriter

	lastCPU [nodeCount]cpuReading
}

// cpuReading is the CPU time that a process had used at a time.
type cpuReading struct {
	pid     int
	at      time.Time
	seconds float64
}

func (s *sampler) run(ctx context.Context) {
	repeat(ctx, sampleInterval, func() {
		s.sampleDirectory(noNode, s.store, storeBytes, storeFiles)
		for _, n := range s.nodes.cluster.Nodes {
			s.sampleDirectory(n.ID, n.Data, diskBytes, diskFiles)
			if times := s.probe.take(n.ID); len(times) > 0 {
				s.samples.add(n.ID, latency, median(times))
			}
			pid, isRunning := s.nodes.pid(n)
			if !isRunning {
				continue
			}
			if err := errors.Join(s.sampleProcess(n, pid), s.sampleRuntime(ctx, n)); err != nil {
				log.Printf("samples of node %d are missing, as is normal at a fault: %v", n.ID, err)
			}
		}
	})
}

// repeat calls do at an interval, until ctx ends.
func repeat(ctx context.Context, interval time.Duration, do func()) {
	tick := time.NewTicker(interval)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
			do()
		case <-ctx.Done():
			return
		}
	}
}

// sampleDirectory adds the size of all files below dir, and the number of files and directories.
func (s *sampler) sampleDirectory(node int, dir, sizeName, countName string) {
	var size, count float64
	_ = filepath.WalkDir(dir, func(_ string, entry fs.DirEntry, err error) error {
		if err != nil {
			return nil // it was deleted meanwhile
		}
		count++
		if info, err := entry.Info(); err == nil && !entry.IsDir() {
			size += float64(info.Size())
		}
		return nil
	})
	s.samples.add(node, sizeName, size)
	s.samples.add(node, countName, count)
}

// sampleProcess adds what the operating system knows.
func (s *sampler) sampleProcess(n *local.Node, pid int) error {
	process, err := procfs.NewProc(pid)
	if err != nil {
		return err
	}
	stat, statErr := process.Stat()
	files, filesErr := process.FileDescriptorsLen()
	if err := errors.Join(statErr, filesErr); err != nil {
		return err
	}
	s.samples.add(n.ID, resident, float64(stat.ResidentMemory()))
	s.samples.add(n.ID, openFiles, float64(files))
	last, now := s.lastCPU[n.ID-1], cpuReading{pid, time.Now(), stat.CPUTime()}
	if last.pid == pid {
		s.samples.add(n.ID, cpuShare, (now.seconds-last.seconds)/now.at.Sub(last.at).Seconds())
	}
	s.lastCPU[n.ID-1] = now
	return nil
}

// sampleRuntime adds what the node reports after a garbage collection, and keeps its heap profile.
func (s *sampler) sampleRuntime(ctx context.Context, n *local.Node) error {
	profile, err := get(ctx, n.Debug, "/debug/pprof/heap?gc=1")
	if err != nil {
		return err
	}
	page, err := get(ctx, n.Debug, "/debug/cost")
	if err != nil {
		return err
	}
	var cost map[string]float64
	if err := json.Unmarshal(page, &cost); err != nil {
		return err
	}
	s.samples.add(n.ID, liveHeap, cost["live_bytes"])
	s.samples.add(n.ID, goroutines, cost["goroutines"])
	page, err = get(ctx, s.monitoring[n.ID-1], "/metrics")
	if err != nil {
		return err
	}
	s.samples.add(n.ID, metricSeries, float64(bytes.Count(page, []byte("\n"))-bytes.Count(page, []byte("\n#"))))
	name := fmt.Sprintf("heap-%03.0f.pprof", s.samples.elapsed().Truncate(profileInterval).Minutes())
	return os.WriteFile(filepath.Join(filepath.Dir(n.Log), name), profile, 0o644)
}

func get(ctx context.Context, addr, path string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+addr+path, nil)
	if err != nil {
		return nil, err
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s: %s", path, resp.Status)
	}
	return io.ReadAll(resp.Body)
}
