package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"golang.org/x/sys/unix"
)

// Small segments stand for large ones: each has one record.
const (
	segmentsTopic      = "segments"
	segmentsPartitions = 10
	fewSegments        = 100
	segmentGapMs       = 2 // between the timestamps of two records, with segment.ms=1
	lookupsPerRound    = 500
)

// segmentedTopic is a topic in which each record begins a segment.
type segmentedTopic struct {
	broker *broker
	first  int64 // timestamp of offset 0, in ms
	end    int64 // of each partition
}

// measureSegments measures the restart, the memory and lookups, first with few segments and then with many.
func (o *options) measureSegments(ctx context.Context, b *broker, add addFigure) error {
	if err := b.makeTopic(ctx, segmentsTopic, segmentsPartitions); err != nil {
		return err
	}
	topic := segmentedTopic{broker: b, first: time.Now().Add(-time.Hour).UnixMilli()}
	var heaps []float64
	for _, count := range []int{fewSegments, o.segments} {
		name := fmt.Sprintf("%d segments", count)
		for topic.end < int64(count/segmentsPartitions) {
			if err := topic.grow(ctx, min(int64(count/segmentsPartitions)-topic.end, 500)); err != nil {
				return err
			}
			o.logProgress("%d of %s written", topic.end*segmentsPartitions, name)
		}
		// The last checkpoints are not complete yet, so this start has to recover segments.
		elapsed, err := topic.restart(ctx, o.isCold)
		if err != nil {
			return err
		}
		add(name+", kill -9 with a backlog of checkpoints", "seconds", true, elapsed.Seconds())
		var heap float64
		for range o.rounds {
			elapsed, err := topic.restart(ctx, o.isCold)
			if err != nil {
				return err
			}
			add(name+", kill -9 until all partitions acknowledge", "seconds", true, elapsed.Seconds())
			heap = b.liveBytes()
			first, again, err := topic.measureLookups(ctx)
			if err != nil {
				return err
			}
			add(name+", first lookup by time in a segment", p50.name, true, first.Seconds()*1000)
			add(name+", later lookup by time", p50.name, true, again.Seconds()*1000)
		}
		heaps = append(heaps, heap)
	}
	if heaps[0] > 0 {
		add("heap for each segment after the start", "bytes", true, (heaps[1]-heaps[0])/float64(o.segments-fewSegments))
	}
	return nil
}

// grow adds segments to each partition. It waits for a broker that is starting.
func (s *segmentedTopic) grow(ctx context.Context, count int64) error {
	ctx, cancel := context.WithTimeout(ctx, workTimeout)
	defer cancel()
	cl, err := awaitBroker(ctx, s.broker.addr, kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerLinger(0))
	if err != nil {
		return err
	}
	defer cl.Close()
	for range count {
		var batch []*kgo.Record
		for p := range int32(segmentsPartitions) {
			at := time.UnixMilli(s.first + s.end*segmentGapMs)
			batch = append(batch, &kgo.Record{Topic: segmentsTopic, Partition: p, Timestamp: at, Value: []byte("v")})
		}
		if err := cl.ProduceSync(ctx, batch...).FirstErr(); err != nil {
			return err
		}
		s.end++
	}
	return nil
}

// restart kills the broker, and returns the time from its start until each partition has acknowledged a record.
func (s *segmentedTopic) restart(ctx context.Context, isCold bool) (time.Duration, error) {
	if err := s.broker.Nodes[0].Kill(); err != nil {
		return 0, err
	}
	if isCold {
		unix.Sync()
		if err := os.WriteFile("/proc/sys/vm/drop_caches", []byte("3"), 0); err != nil {
			return 0, fmt.Errorf("-cold needs root on Linux: %w", err)
		}
	}
	start := time.Now()
	if err := s.broker.Nodes[0].Start(); err != nil {
		return 0, err
	}
	err := s.grow(ctx, 1)
	return time.Since(start), err
}

// measureLookups looks up random records twice. It returns the medians for segments that were not read since the
// start, and for the others.
func (s *segmentedTopic) measureLookups(ctx context.Context) (first, again time.Duration, err error) {
	cl, err := awaitBroker(ctx, s.broker.addr)
	if err != nil {
		return 0, 0, err
	}
	defer cl.Close()
	chosen := rand.Perm(int(s.end) * segmentsPartitions)
	var medians [2]time.Duration
	for pass := range medians {
		var times []time.Duration
		for _, i := range chosen[:min(len(chosen), lookupsPerRound)] {
			start := time.Now()
			if err := s.lookUp(ctx, cl, int32(i%segmentsPartitions), int64(i/segmentsPartitions)); err != nil {
				return 0, 0, err
			}
			times = append(times, time.Since(start))
		}
		slices.Sort(times)
		medians[pass] = times[len(times)/2]
	}
	return medians[0], medians[1], nil
}

// lookUp returns an error unless the timestamp of a record leads to its offset.
func (s *segmentedTopic) lookUp(ctx context.Context, cl *kgo.Client, partition int32, offset int64) error {
	p := kmsg.NewListOffsetsRequestTopicPartition()
	p.Partition, p.Timestamp = partition, s.first+offset*segmentGapMs
	req := kmsg.NewPtrListOffsetsRequest()
	req.Topics = []kmsg.ListOffsetsRequestTopic{
		{Topic: segmentsTopic, Partitions: []kmsg.ListOffsetsRequestTopicPartition{p}},
	}
	resp, err := req.RequestWith(ctx, cl.SeedBrokers()[0])
	if err != nil {
		return err
	}
	if found := resp.Topics[0].Partitions[0]; found.Offset != offset {
		wrong := fmt.Errorf("a lookup found offset %d instead of %d", found.Offset, offset)
		return errors.Join(wrong, kerr.ErrorForCode(found.ErrorCode))
	}
	return nil
}

// liveBytes returns the heap of the first node after a garbage collection, or 0 if it is unknown.
func (b *broker) liveBytes() float64 {
	var cost struct {
		Live float64 `json:"live_bytes"`
	}
	for _, page := range []string{"/debug/pprof/heap?gc=1", "/debug/cost"} {
		resp, err := http.Get("http://" + b.Nodes[0].Debug + page)
		if err != nil {
			return 0
		}
		_ = json.NewDecoder(resp.Body).Decode(&cost) // the profile is no JSON
		resp.Body.Close()
	}
	return cost.Live
}
