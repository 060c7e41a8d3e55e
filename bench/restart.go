package main

import (
	"context"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// retryInterval is the time between two attempts of a client.
const retryInterval = 3 * time.Millisecond

// metadataMinAge is the minimum time between two metadata requests of franz-go.
const metadataMinAge = 10 * time.Millisecond

// measureRestarts kills each broker with all its data, and measures the time from the restart to
// the first acknowledged record.
func (o *options) measureRestarts(ctx context.Context, brokers []*broker) ([]*row, error) {
	r := &row{"restart after kill -9 until the first acknowledgement", "seconds", true, make([][]float64, len(brokers))}
	for i, b := range brokers {
		if b.kill == nil {
			return nil, nil
		}
		o.logProgress("%s: %s", r.Measurement, b.name)
		elapsed, err := o.restart(ctx, b)
		switch {
		case err == nil:
			r.Values[i] = []float64{elapsed.Seconds()}
		case i == 0:
			return nil, fmt.Errorf("%s after kill -9: %w", b.name, err)
		default: // a peer that does not recover in time has no figure
			o.logProgress("%s after kill -9: %v", b.name, err)
		}
	}
	return []*row{r}, nil
}

// restart kills a broker and returns the time until it acknowledges a record again.
func (o *options) restart(ctx context.Context, b *broker) (time.Duration, error) {
	if err := o.makeTopic(ctx, b, "first", "1"); err != nil {
		return 0, err
	}
	if err := b.kill(); err != nil {
		return 0, err
	}
	start := time.Now()
	if err := b.start(ctx); err != nil {
		return 0, err
	}
	if err := awaitAcknowledgement(ctx, b.addr); err != nil {
		return 0, err
	}
	return time.Since(start), nil
}

// measureFirstStart measures the first start with an empty data directory, including the creation
// of a topic.
func (o *options) measureFirstStart(ctx context.Context, dir string, brokers int) (*row, error) {
	r := &row{"first start until the first acknowledgement", "seconds", true, make([][]float64, brokers)}
	start := time.Now()
	b, err := o.startOdradek(ctx, dir, 1)
	if err != nil {
		return nil, err
	}
	if err := awaitAcknowledgement(ctx, b.addr); err != nil {
		return nil, fmt.Errorf("first start: %w", err)
	}
	r.Values[0] = []float64{time.Since(start).Seconds()}
	return r, b.stop()
}

// awaitAcknowledgement produces a record and retries until it is acknowledged.
func awaitAcknowledgement(ctx context.Context, addr string) error {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	cl, err := awaitBroker(ctx, addr)
	if err != nil {
		return err
	}
	defer cl.Close()
	return cl.ProduceSync(ctx, &kgo.Record{Topic: "first", Value: []byte("first")}).FirstErr()
}

// awaitBroker returns a client that retries quickly and without end, once the broker responds or ctx has ended.
func awaitBroker(ctx context.Context, addr string, opts ...kgo.Opt) (*kgo.Client, error) {
	opts = append(opts, kgo.SeedBrokers(addr), kgo.AllowAutoTopicCreation(), kgo.MetadataMinAge(metadataMinAge),
		kgo.RetryBackoffFn(func(int) time.Duration { return retryInterval }), kgo.UnknownTopicRetries(-1),
		kgo.RecordRetries(1<<20), kgo.RequestRetries(1<<20))
	cl, err := kgo.NewClient(opts...)
	if err != nil {
		return nil, err
	}
	for cl.Ping(ctx) != nil && ctx.Err() == nil {
		time.Sleep(retryInterval)
	}
	return cl, nil
}
