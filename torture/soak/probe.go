package main

import (
	"context"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// probeInterval is the time between two records of the probe.
const probeInterval = 500 * time.Millisecond

// probe is a producer that lasts for the whole run, and measures how long each leader takes to acknowledge a record.
type probe struct {
	client *kgo.Client

	mu      sync.Mutex
	seconds map[int][]float64 // by node, since the last take
}

func newProbe(seeds kgo.Opt) (*probe, error) {
	client, err := kgo.NewClient(seeds, kgo.ClientID("probe"), kgo.DisableClientMetrics(),
		kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerLinger(0), kgo.MetadataMaxAge(sampleInterval),
		kgo.ProducerBatchCompression(kgo.NoCompression()))
	return &probe{client: client, seconds: map[int][]float64{}}, err
}

// run writes to all partitions in turn. Each node is the preferred leader of one.
func (p *probe) run(ctx context.Context) {
	partition := int32(0)
	repeat(ctx, probeInterval, func() {
		partition = (partition + 1) % nodeCount
		sent := time.Now()
		record := &kgo.Record{Topic: tieredTopic, Partition: partition, Value: make([]byte, 1000)}
		leader, _, _ := p.client.PartitionLeader(tieredTopic, partition) // -1 if it is unknown
		p.client.Produce(ctx, record, func(_ *kgo.Record, err error) {
			p.mu.Lock()
			defer p.mu.Unlock()
			if err == nil && leader > 0 {
				p.seconds[int(leader)] = append(p.seconds[int(leader)], time.Since(sent).Seconds())
			}
		})
	})
}

// take returns the latencies of a node since the last call.
func (p *probe) take(node int) []float64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	all := p.seconds[node]
	delete(p.seconds, node)
	return all
}
