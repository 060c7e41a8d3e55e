package bench

import (
	"context"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/node/record"
)

// Fetch limits, equal to the defaults of Kafka's consumer.
const (
	fetchMaxBytes          = 50 << 20
	fetchPartitionMaxBytes = 1 << 20
	fetchMaxWait           = 500 * time.Millisecond
)

// Range is a range of offsets of a partition; End is not included.
type Range struct{ Start, End int64 }

// Fetch reads ranges of partitions as fast as possible, with one request in flight on each
// connection.
func Fetch(ctx context.Context, l *Load, ranges map[int32]Range) (*Result, error) {
	start := time.Now()
	plans := l.planFetchConnections()
	meters := make([]*meter, len(plans))
	err := parallel(ctx, len(plans), func(ctx context.Context, i int) error {
		meters[i] = &meter{start: start}
		f := newFetcher(plans[i], l, ranges)
		f.onResponse = func(due time.Time, records, bytes int, _ []record.Batch) {
			meters[i].countRequest(due, records, bytes)
		}
		return f.run(ctx)
	})
	return mergeMeters("fetch raw", time.Since(start), meters), err
}

// fetcher reads several partitions over one connection.
type fetcher struct {
	connPlan
	load       *Load
	ranges     map[int32]Range
	positions  map[int32]int64
	onResponse func(requested time.Time, records, bytes int, all []record.Batch)
}

func newFetcher(on connPlan, l *Load, ranges map[int32]Range) *fetcher {
	f := &fetcher{connPlan: on, load: l, ranges: ranges, positions: map[int32]int64{}}
	for _, p := range on.partitions {
		f.positions[p] = ranges[p].Start
	}
	return f
}

func (f *fetcher) run(ctx context.Context) error {
	c, err := dial(ctx, f.addr, f.load)
	if err != nil {
		return err
	}
	defer c.Close()
	stop := context.AfterFunc(ctx, func() { c.Close() })
	defer stop()
	received := time.Now()
	for n := int32(0); !f.done(); n++ {
		requested := time.Now()
		resp, err := c.roundTrip(n, f.buildRequest())
		if ctx.Err() != nil {
			return ctx.Err()
		}
		any := false
		if err == nil {
			any, err = f.handleResponse(requested, resp.(*kmsg.FetchResponse))
		}
		if any || f.load.Rate > 0 { // with a rate, there may be no new record for long
			received = time.Now()
		}
		if err == nil && time.Since(received) > f.load.Timeout {
			err = fmt.Errorf("no records for %v, at offsets %v of %v", f.load.Timeout, f.positions, f.ranges)
		}
		if err != nil {
			return fmt.Errorf("fetch: %w", err)
		}
	}
	return nil
}

// done reports whether all partitions were read to the end of their ranges.
func (f *fetcher) done() bool {
	for _, p := range f.partitions {
		if f.positions[p] < f.ranges[p].End {
			return false
		}
	}
	return true
}

// buildRequest returns a fetch request, outside of any fetch session, for all partitions that
// have not reached their end.
func (f *fetcher) buildRequest() *kmsg.FetchRequest {
	req := kmsg.NewPtrFetchRequest()
	req.SetVersion(fetchVersion)
	req.ReplicaID, req.SessionEpoch = -1, -1
	req.MaxWaitMillis = int32(fetchMaxWait.Milliseconds())
	req.MinBytes, req.MaxBytes = 1, fetchMaxBytes
	t := kmsg.NewFetchRequestTopic()
	t.Topic = f.load.Topic.Name
	for _, p := range f.partitions {
		if f.positions[p] >= f.ranges[p].End {
			continue
		}
		part := kmsg.NewFetchRequestTopicPartition()
		part.Partition, part.FetchOffset, part.PartitionMaxBytes = p, f.positions[p], fetchPartitionMaxBytes
		t.Partitions = append(t.Partitions, part)
	}
	req.Topics = append(req.Topics, t)
	return req
}

// handleResponse advances the positions and reports whether the response had any records.
func (f *fetcher) handleResponse(requested time.Time, resp *kmsg.FetchResponse) (bool, error) {
	if err := kerr.ErrorForCode(resp.ErrorCode); err != nil {
		return false, err
	}
	records, bytes := 0, 0
	var all []record.Batch
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			n, batches, err := f.handlePartition(p)
			if err != nil {
				return false, fmt.Errorf("partition %d at offset %d: %w", p.Partition, f.positions[p.Partition], err)
			}
			records, bytes, all = records+n, bytes+len(p.RecordBatches), append(all, batches...)
		}
	}
	f.onResponse(requested, records, bytes, all)
	return len(all) > 0, nil
}

// handlePartition advances the position past the complete batches of the response.
func (f *fetcher) handlePartition(p kmsg.FetchResponseTopicPartition) (records int, all []record.Batch, err error) {
	if err := kerr.ErrorForCode(p.ErrorCode); err != nil {
		return 0, nil, err
	}
	for b, err := range record.Batches(p.RecordBatches) {
		if err == nil && f.load.Verify {
			err = record.Check(b)
		}
		if err != nil && len(all) > 0 {
			break // an incomplete last batch; a corrupt one is reported when it comes first in the next response
		}
		if err != nil {
			return records, all, err
		}
		f.positions[p.Partition] = b.NextOffset()
		records += int(b.Count())
		all = append(all, b)
	}
	return records, all, nil
}
