package client

import (
	"cmp"
	"context"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/cmd/odradek/internal/cluster"
)

// ShareConsumer consumes like Java's KafkaShareConsumer. A record on which Ack was not called is accepted
// by the next Poll, and released by Close.
type ShareConsumer struct {
	subscriber
	acknowledgements cluster.Acknowledgements
}

// NewShareConsumer returns a member of the share group of group.id. One that prefetches is faster, but
// may use up a delivery of records that Poll never returns.
func (c *Config) NewShareConsumer(topic string, prefetches bool) (_ *ShareConsumer, err error) {
	r := &ShareConsumer{subscriber: c.newSubscriber(Subscription{Topic: topic})}
	if c.text("group.id", "") == "" {
		c.reject("group.id", "A share consumer needs a group")
	}
	// Acknowledgements wait behind a fetch. Without prefetching, so do the fetches from other brokers.
	c.SetDefault("fetch.max.wait.ms", "100")
	opts := append(c.fetchOptions(r.subscription), kgo.ShareGroup(c.text("group.id", "")),
		kgo.ShareMaxRecords(int32(r.maxPoll)), r.acknowledgements.Option())
	opts.addIf(!prefetches, kgo.MaxConcurrentFetches(0))
	opts.addIf(choice(c, "share.acquire.mode", "batch_optimized",
		map[string]bool{"batch_optimized": false, "record_limit": true}), kgo.ShareMaxRecordsStrict())
	r.kafka, err = c.newBootstrapClient(opts...)
	return r, err
}

// Poll waits for records, at most limit unless that is negative, and calls handle once. If there are none
// until ctx is done, it returns ctx.Err.
func (r *ShareConsumer) Poll(ctx context.Context, limit int, handle func([]*kgo.Record) error) error {
	for err := r.connect(ctx); ; {
		if err := cmp.Or(ctx.Err(), err); err != nil {
			return err
		}
		fetched := r.kafka.PollRecords(ctx, limit)
		err = r.fatalError(fetched)
		if fetched.NumRecords() > 0 {
			return cmp.Or(handle(fetched.Records()), err)
		}
	}
}

// Commit sends the acknowledgements, and returns the first failure since the last call.
func (r *ShareConsumer) Commit() error { return r.acknowledgements.Flush(r.kafka) }

// Close commits, and leaves the group.
func (r *ShareConsumer) Close() {
	if err := r.Commit(); err != nil {
		r.warn("An acknowledgement failed, so records may be delivered again: " + err.Error())
	}
	r.leave()
}
