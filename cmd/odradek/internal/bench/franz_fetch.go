package bench

import (
	"context"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// FetchFranz reads ranges of partitions with franz-go, with one client per connection. The result
// counts batches as requests, and has no latencies.
func FetchFranz(ctx context.Context, l *Load, ranges map[int32]Range, dial NewClient) (*Result, error) {
	start := time.Now()
	plans := l.planFetchConnections()
	meters := make([]*meter, len(plans))
	err := parallel(ctx, len(plans), func(ctx context.Context, i int) error {
		m := &meter{start: start}
		meters[i] = m
		return newFranzFetcher(plans[i], l, ranges, m, func([]byte, time.Time) { m.Records++ }).run(ctx, dial)
	})
	return mergeMeters("fetch franz", time.Since(start), meters), err
}

// franzFetcher reads partitions with one franz-go client.
type franzFetcher struct {
	load    *Load
	meter   *meter
	counter batchCounter
	ranges  map[int32]Range
	onValue func(value []byte, now time.Time) // called for each record
}

func newFranzFetcher(
	on connPlan, l *Load, ranges map[int32]Range, m *meter, value func([]byte, time.Time),
) *franzFetcher {
	f := &franzFetcher{load: l, meter: m, ranges: map[int32]Range{}, onValue: value}
	f.counter.start = m.start
	for _, p := range on.partitions {
		if r := ranges[p]; r.Start < r.End {
			f.ranges[p] = r
		}
	}
	return f
}

func (f *franzFetcher) run(ctx context.Context, dial NewClient) error {
	defer f.counter.copyTo(f.meter)
	cl, err := dial(ctx, f.options()...)
	if err != nil {
		return err
	}
	defer cl.Close()
	for left := len(f.ranges); left > 0; {
		done, err := f.poll(ctx, cl)
		if err != nil {
			return err
		}
		left -= done
	}
	return nil
}

func (f *franzFetcher) options() []kgo.Opt {
	from := map[int32]kgo.Offset{}
	for p, r := range f.ranges {
		from[p] = kgo.NewOffset().At(r.Start)
	}
	opts := []kgo.Opt{
		kgo.WithHooks(&f.counter),
		kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{f.load.Topic.Name: from}),
		kgo.ConsumeResetOffset(kgo.NoResetOffset()),
		kgo.FetchMaxWait(fetchMaxWait),
	}
	if !f.load.Verify {
		opts = append(opts, kgo.DisableFetchCRCValidation())
	}
	return opts
}

// poll handles one batch of fetches, and returns how many partitions reached their end.
func (f *franzFetcher) poll(ctx context.Context, cl *kgo.Client) (done int, err error) {
	waitCtx, cancel := ctx, context.CancelFunc(func() {})
	if f.load.Rate <= 0 { // with a rate, there may be no new record for long
		waitCtx, cancel = context.WithTimeout(ctx, f.load.Timeout)
	}
	defer cancel()
	fetched := cl.PollFetches(waitCtx)
	if err := fetched.Err0(); err != nil {
		return 0, fmt.Errorf("fetch: %w", err)
	}
	now := time.Now()
	fetched.EachPartition(func(p kgo.FetchTopicPartition) {
		if p.Err != nil && err == nil {
			err = fmt.Errorf("fetch partition %d: %w", p.Partition, p.Err)
		}
		done += f.handlePartition(p.Records, now)
	})
	return done, err
}

// handlePartition returns 1 if the partition has reached its end, else 0.
func (f *franzFetcher) handlePartition(records []*kgo.Record, now time.Time) int {
	for _, r := range records {
		end := f.ranges[r.Partition].End
		if r.Offset >= end {
			return 0
		}
		f.onValue(r.Value, now)
		if r.Offset == end-1 {
			return 1
		}
	}
	return 0
}
