package bench

import (
	"context"
	"errors"
	"fmt"
	"math"
	"sync/atomic"
	"time"

	"odradek/internal/wholebatch"
	"odradek/node/record"
)

// Latency produces at the load's rate. The first result has the latency from when a record was
// due until it was acknowledged, the second until a consumer received it. ranges must end at the
// current log ends. If dial is not nil, franz-go produces and consumes.
func Latency(ctx context.Context, l *Load, ranges map[int32]Range, dial NewClient) ([]*Result, error) {
	if l.Rate <= 0 {
		return nil, errors.New("a latency measurement needs a rate")
	}
	reading, stop := context.WithCancel(ctx)
	defer stop()
	w := &tailConsumer{load: l, start: l.measurementStart()}
	read := make(chan error, 1)
	go func() { read <- w.run(reading, tailRanges(ranges), dial) }()
	acked, err := l.produceAtRate(ctx, dial)
	if err == nil {
		err = w.awaitRecords(ctx, acked.Records)
	}
	stop()
	if consumeErr := <-read; !errors.Is(consumeErr, context.Canceled) {
		err = errors.Join(err, consumeErr)
	}
	return []*Result{acked, mergeMeters(fmt.Sprintf("consumed at %.0f/s", l.Rate), acked.Elapsed, w.meters)}, err
}

func (l *Load) produceAtRate(ctx context.Context, dial NewClient) (*Result, error) {
	name := fmt.Sprintf("acknowledged at %.0f/s", l.Rate)
	if dial != nil {
		return l.produceFranz(ctx, name, dial)
	}
	return l.produce(ctx, name, true)
}

// tailRanges returns unbounded ranges that begin where the given ones end.
func tailRanges(ranges map[int32]Range) map[int32]Range {
	tails := map[int32]Range{}
	for p, r := range ranges {
		tails[p] = Range{r.End, math.MaxInt64}
	}
	return tails
}

// tailConsumer consumes records as soon as they are written.
type tailConsumer struct {
	load     *Load
	start    time.Time
	meters   []*meter
	consumed atomic.Int64 // number of records
}

// run consumes until ctx is done.
func (w *tailConsumer) run(ctx context.Context, tailRanges map[int32]Range, dial NewClient) error {
	plans := w.load.planFetchConnections()
	for range plans {
		w.meters = append(w.meters, &meter{start: w.start})
	}
	return parallel(ctx, len(plans), func(ctx context.Context, i int) error {
		if dial != nil {
			return newFranzFetcher(plans[i], w.load, tailRanges, w.meters[i],
				w.valueHandler(w.meters[i])).run(ctx, dial)
		}
		f := newFetcher(plans[i], w.load, tailRanges)
		f.onResponse = w.responseHandler(w.meters[i])
		return f.run(ctx)
	})
}

// valueHandler returns a function that counts a record by the timestamp in its value.
func (w *tailConsumer) valueHandler(m *meter) func([]byte, time.Time) {
	return func(v []byte, now time.Time) {
		if m.countTimestamped(v, now) {
			w.consumed.Add(1)
		}
	}
}

// responseHandler returns a function that counts the records of a fetch response.
func (w *tailConsumer) responseHandler(m *meter) func(time.Time, int, int, []record.Batch) {
	codec, value := record.NewCompressor(), w.valueHandler(m)
	return func(_ time.Time, _, bytes int, all []record.Batch) {
		now := time.Now()
		m.countUntimed(now, 0, bytes)
		for _, b := range all {
			for r, err := range wholebatch.Records(b, codec, 0) {
				if err == nil {
					value(r.Value, now)
				}
			}
		}
	}
}

// awaitRecords waits until the consumer has received as many records as were acknowledged.
func (w *tailConsumer) awaitRecords(ctx context.Context, acked int64) error {
	if w.load.Acks == 0 {
		return nil // the number of stored records is unknown
	}
	const step = 5 * time.Millisecond
	for waited := time.Duration(0); w.consumed.Load() < acked; waited += step {
		if waited > w.load.Timeout {
			return fmt.Errorf("%d records were acknowledged, but the consumer received only %d",
				acked, w.consumed.Load())
		}
		select {
		case <-time.After(step):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}
