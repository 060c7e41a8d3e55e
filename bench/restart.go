package main

import (
	"context"
	"errors"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// retryInterval is the time between two attempts of a client.
const retryInterval = 3 * time.Millisecond

// metadataMinAge is the minimum time between two metadata requests of franz-go.
const metadataMinAge = 10 * time.Millisecond

// measureRestart kills a broker right after a round of small batches to 1,000 partitions, and measures the time from
// its start to the first acknowledged record.
func (o *options) measureRestart(ctx context.Context, b *broker, add addFigure) error {
	l := batches(1000, small)
	for range o.rounds {
		topic := newTopicName()
		if err := errors.Join(b.makeTopic(ctx, "first", 1), b.makeTopic(ctx, topic, l.partitions)); err != nil {
			return err
		}
		if _, err := l.generate(ctx, o, b, topic, o.duration); err != nil {
			return err
		}
		if err := b.Nodes[0].Kill(); err != nil {
			return err
		}
		start := time.Now()
		if err := b.Nodes[0].Start(); err != nil {
			return err
		}
		if err := awaitAcknowledgement(ctx, b.addr); err != nil {
			return err
		}
		add("", "seconds", true, time.Since(start).Seconds())
		if err := b.deleteTopic(ctx, topic); err != nil {
			return err
		}
	}
	return nil
}

// measureFirstStart measures the start of our own broker with an empty data directory, including the creation of a
// topic.
func (s *session) measureFirstStart(ctx context.Context, e *entry) error {
	for range s.rounds {
		start := time.Now()
		b, err := s.startBroker(ctx, own, 1, nil)
		if err != nil {
			return err
		}
		err = awaitAcknowledgement(ctx, b.addr)
		e.adder(own)("", "seconds", true, time.Since(start).Seconds())
		if err := errors.Join(err, b.stop()); err != nil {
			return err
		}
	}
	return nil
}

// measureIdleMemory measures a broker that has just started.
func (*options) measureIdleMemory(_ context.Context, b *broker, add addFigure) error {
	add("", "MB", true, b.residentBytes()/1e6)
	return nil
}

// awaitAcknowledgement produces a record and retries until it is acknowledged.
func awaitAcknowledgement(ctx context.Context, addr string) error {
	ctx, cancel := context.WithTimeout(ctx, workTimeout)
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
