package main

import (
	"context"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

const (
	sendInterval = 5 * time.Millisecond
	// steadyAcks is the number of acknowledgements that count as normal operation.
	steadyAcks = 200
)

// producerProbe sends a record every 5 ms to one partition and records the times of the
// acknowledgements.
type producerProbe struct {
	client  *kgo.Client
	log     *clientLog // nil unless -explain is set
	started time.Time
	stop    context.CancelFunc
	done    sync.WaitGroup

	mu   sync.Mutex
	acks []time.Time
	err  error // the first error
}

// startProbe starts a probe with a new client, which has not seen earlier failures.
func startProbe(o *options, seeds []string, partition int) (*producerProbe, error) {
	opts := []kgo.Opt{kgo.SeedBrokers(seeds...), kgo.RequiredAcks(kgo.AllISRAcks()), kgo.ProducerLinger(0),
		kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.MaxBufferedRecords(100_000)}
	if o.metadataMinAge > 0 {
		opts = append(opts, kgo.MetadataMinAge(o.metadataMinAge))
	}
	p := &producerProbe{started: time.Now()}
	if o.explain > 0 {
		p.log = &clientLog{}
		opts = append(opts, kgo.WithLogger(p.log))
	}
	cl, err := kgo.NewClient(opts...)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(context.Background())
	p.client, p.stop = cl, cancel
	p.done.Go(func() {
		for tick := time.NewTicker(sendInterval); ctx.Err() == nil; <-tick.C {
			cl.Produce(context.Background(),
				&kgo.Record{Topic: topic, Partition: int32(partition), Value: make([]byte, 100)}, p.acked)
		}
	})
	return p, nil
}

func (p *producerProbe) acked(_ *kgo.Record, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if err != nil && p.err == nil {
		p.err = err
	}
	p.acks = append(p.acks, time.Now())
}

// acksSince returns the number of acknowledgements after t.
func (p *producerProbe) acksSince(t time.Time) (n int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for i := len(p.acks) - 1; i >= 0 && p.acks[i].After(t); i-- {
		n++
	}
	return n
}

// longestGap returns the longest time between two successive acknowledgements, the second of
// which came after since, and the end of that gap.
func (p *producerProbe) longestGap(since time.Time) (longest time.Duration, end time.Time, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for i := 1; i < len(p.acks); i++ {
		if elapsed := p.acks[i].Sub(p.acks[i-1]); p.acks[i].After(since) && elapsed > longest {
			longest, end = elapsed, p.acks[i]
		}
	}
	return longest, end, p.err
}

// probes measure the same failure.
type probes []*producerProbe

func startProbes(o *options, seeds []string, partition int) (all probes, err error) {
	for range o.clients {
		p, err := startProbe(o, seeds, partition)
		if err != nil {
			return all, err
		}
		all = append(all, p)
	}
	return all, nil
}

// allSteady reports whether every probe has had more than steadyAcks acknowledgements since then.
func (all probes) allSteady(since time.Time) bool {
	for _, p := range all {
		if p.acksSince(since) <= steadyAcks {
			return false
		}
	}
	return true
}

// close stops the probes one after another. Each may take a minute to flush its records.
func (all probes) close() {
	for _, p := range all {
		p.close()
	}
}

func (p *producerProbe) close() {
	p.stop()
	p.done.Wait()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	_ = p.client.Flush(ctx) // errors are in p.err
	p.client.Close()
}
