package main

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/internal/attackcluster"
	"odradek/node/record"
	"odradek/node/wire"
	"odradek/sim/hostile"
)

// worstTenant is the most expensive seed with one node that the second act of `make attack` has found.
var worstTenant = hostile.TenantOptions{
	Seed: 1008, Scenes: []int{2, 5, 8, 11, 14, 17}, MaxBytes: hostile.MaxTenantBytes,
	MaxMemory: 2 << 30, MaxRemaining: 2 << 30, Stay: 30 * time.Second, Timeout: 20 * time.Second,
}

// measureWorstTenant measures the latency of a well-behaved tenant without and beside the worst one, and the memory
// that the latter takes. The aims are at most twice the p99, and 256 MiB. Only our own broker is measured.
func (s *session) measureWorstTenant(ctx context.Context, e *entry) error {
	dir, add := filepath.Join(s.tempDir, "tenant"), e.adder(own)
	if err := os.Mkdir(dir, 0o755); err != nil {
		return err
	}
	for range s.rounds {
		s.logProgress("%s", e.Name)
		cluster, err := attackcluster.StartForTenant(s.odradek, dir, 1, s.properties)
		if err != nil {
			return err
		}
		p, tenant := &latencyProbe{cluster: cluster, latencies: map[hostile.Phase][]time.Duration{}}, worstTenant
		tenant.OnPhase = p.begin
		report, err := hostile.RunTenant(cluster, tenant)
		p.stop()
		if err = errors.Join(err, p.err, cluster.Close(false), ctx.Err()); err != nil {
			return err
		}
		add("another tenant alone", "p99 ms", true, p.p99(hostile.Before))
		add("another tenant beside it", "p99 ms", true, p.p99(hostile.During))
		add("additional resident memory", "MiB", true, float64(report.Peak)/(1<<20))
	}
	return os.RemoveAll(dir)
}

// latencyProbe produces one record at a time as the well-behaved tenant.
type latencyProbe struct {
	cluster   *attackcluster.Cluster
	done      chan struct{} // nil: it does not run
	running   sync.WaitGroup
	latencies map[hostile.Phase][]time.Duration
	err       error
}

// begin starts the measurement for a phase.
func (p *latencyProbe) begin(phase hostile.Phase) {
	p.stop()
	if phase == hostile.Before || phase == hostile.During {
		p.done = make(chan struct{})
		p.running.Go(func() { p.err = errors.Join(p.err, p.run(phase)) })
	}
}

func (p *latencyProbe) stop() {
	if p.done != nil {
		close(p.done)
		p.running.Wait()
		p.done = nil
	}
}

func (p *latencyProbe) run(phase hostile.Phase) error {
	conn, err := p.cluster.Dial(hostile.Endpoint{User: hostile.Neighbor})
	if err != nil {
		return err
	}
	defer conn.Close()
	b := record.NewBuilder(nil)
	b.Append(record.Record{Timestamp: time.Now().UnixMilli(), Value: make([]byte, 100)})
	batch, err := b.Build()
	req := &kmsg.ProduceRequest{Version: 9, Acks: -1, TimeoutMillis: 20_000, Topics: []kmsg.ProduceRequestTopic{
		{Topic: hostile.NeighborTopic, Partitions: []kmsg.ProduceRequestTopicPartition{{Records: batch}}},
	}}
	for err == nil {
		select {
		case <-p.done:
			return nil
		case <-time.After(2 * time.Millisecond):
		}
		start := time.Now()
		err = roundTrip(conn, req)
		p.latencies[phase] = append(p.latencies[phase], time.Since(start))
	}
	return err
}

// roundTrip sends a request, and returns the error in its response.
func roundTrip(conn hostile.Conn, req kmsg.Request) error {
	conn.Send(wire.AppendRequest(nil, 1, hostile.Neighbor, req))
	frame, err := conn.Receive(time.Minute)
	if err != nil {
		return err
	}
	resp, _, err := wire.ParseResponse(frame, req)
	if err != nil {
		return err
	}
	return kerr.ErrorForCode(wire.ErrorCode(resp))
}

// p99 returns the 99th percentile of a phase in milliseconds.
func (p *latencyProbe) p99(phase hostile.Phase) float64 {
	sorted := slices.Sorted(slices.Values(p.latencies[phase]))
	if len(sorted) == 0 {
		return 0
	}
	return float64(sorted[len(sorted)*99/100]) / float64(time.Millisecond)
}
