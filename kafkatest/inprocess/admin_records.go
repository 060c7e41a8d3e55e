package inprocess

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// CreateTopic creates a topic with the default number of replicas, and waits until all available nodes know it.
func (c *Cluster) CreateTopic(ctx context.Context, topic string, partitions int32) error {
	mayExist := false // through an attempt with an unknown result
	err := retry(ctx, func(ctx context.Context) error {
		_, err := c.admin.tools.CreateTopic(ctx, partitions, -1, nil, topic)
		if mayExist && errors.Is(err, kerr.TopicAlreadyExists) {
			return nil
		}
		if refusal, isRefused := errors.AsType[*kerr.Error](err); isRefused && !refusal.Retriable {
			return finalError{err}
		}
		mayExist = true
		return err
	})
	if err != nil {
		return err
	}
	return retry(ctx, func(ctx context.Context) error {
		m, err := c.metadata(ctx)
		if _, exists := m.topics[topic]; err == nil && !exists {
			return errors.New("the nodes do not know the topic")
		}
		return err
	})
}

// Produce writes copies of records exactly once, and waits until they are acknowledged.
func (c *Cluster) Produce(ctx context.Context, topic string, records []*kgo.Record) error {
	ctx, cancel := context.WithTimeout(ctx, adminTimeout)
	defer cancel()
	// While franz-go requests a producer id, other calls wait for a mutex. That stops the clock of synctest.
	c.admin.producing <- struct{}{}
	defer func() { <-c.admin.producing }()
	err := retry(ctx, func(ctx context.Context) error {
		_, _, err := c.admin.client.ProducerID(ctx)
		return err
	})
	if err != nil {
		return err
	}
	results := make(chan error, len(records))
	for _, r := range records {
		copied := &kgo.Record{Topic: topic, Key: r.Key, Value: r.Value, Headers: r.Headers, Timestamp: r.Timestamp}
		c.admin.client.Produce(ctx, copied, func(_ *kgo.Record, err error) { results <- err })
	}
	for range records {
		select {
		case result := <-results:
			err = cmp.Or(err, result)
		case <-ctx.Done():
			return fmt.Errorf("no acknowledgement; too few replicas may be up: %w", ctx.Err())
		}
	}
	return err
}

// Records returns the committed records of a topic, ordered by partition and offset.
func (c *Cluster) Records(ctx context.Context, topic string) ([]*kgo.Record, error) {
	c.awaitMarkers(ctx)
	return c.newReader(topic, true).read(ctx)
}

// awaitMarkers waits until the transactions that have ended are visible: EndTxn responds before that. It gives up
// if a fault keeps a marker from being written.
func (c *Cluster) awaitMarkers(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, attemptTimeout)
	defer cancel()
	_ = retry(ctx, func(ctx context.Context) error {
		// An error is that of a node that is not available. The others are listed.
		ending, _ := c.admin.tools.ListTransactions(ctx, nil, []string{"PrepareCommit", "PrepareAbort"})
		if len(ending) > 0 {
			return errors.New("markers are pending")
		}
		return nil
	})
}

// reader reads a topic piece by piece.
type reader struct {
	cluster     *Cluster
	topic       string
	isCommitted bool            // read_committed
	next        map[int32]int64 // offset, by partition
	last        map[int32]int64 // offset of the last record that was returned, by partition
}

func (c *Cluster) newReader(topic string, isCommitted bool) *reader {
	return &reader{c, topic, isCommitted, map[int32]int64{}, map[int32]int64{}}
}

// read returns the records from the end of the previous call to the present end of the topic.
func (r *reader) read(ctx context.Context) (records []*kgo.Record, err error) {
	tools := r.cluster.admin.tools
	listEnds := tools.ListEndOffsets
	if r.isCommitted {
		listEnds = tools.ListCommittedOffsets
	}
	err = retry(ctx, func(ctx context.Context) error {
		m, err := r.cluster.metadata(ctx)
		if err != nil {
			return err
		}
		t, err := m.topic(r.topic)
		if err != nil {
			return err
		}
		starts, startsErr := tools.ListStartOffsets(ctx, r.topic)
		ends, endsErr := listEnds(ctx, r.topic)
		if err := cmp.Or(startsErr, endsErr, starts.Error(), ends.Error()); err != nil {
			return err
		}
		for _, index := range slices.Sorted(maps.Keys(t.partitions)) {
			r.next[index] = max(r.next[index], starts[r.topic][index].Offset)
			for r.next[index] < ends[r.topic][index].Offset {
				fetched, err := r.fetch(ctx, t, index)
				if err != nil {
					return err
				}
				records = append(records, fetched...)
			}
		}
		return nil
	})
	slices.SortStableFunc(records, func(a, b *kgo.Record) int { return cmp.Compare(a.Partition, b.Partition) })
	return records, err
}

// fetch returns the next records of a partition. It fails if it gets no further.
func (r *reader) fetch(ctx context.Context, t topicState, index int32) ([]*kgo.Record, error) {
	opts := kgo.ProcessFetchPartitionOpts{Offset: r.next[index], Topic: r.topic, Partition: index}
	partition := kmsg.NewFetchRequestTopicPartition()
	partition.Partition, partition.FetchOffset, partition.PartitionMaxBytes = index, opts.Offset, 1<<20
	req := kmsg.NewPtrFetchRequest()
	req.Topics = []kmsg.FetchRequestTopic{{TopicID: t.id, Partitions: []kmsg.FetchRequestTopicPartition{partition}}}
	if r.isCommitted {
		req.IsolationLevel, opts.IsolationLevel = 1, kgo.ReadCommitted()
	}
	resp, err := req.RequestWith(ctx, r.cluster.admin.client.Broker(int(t.partitions[index].leader)))
	if err != nil {
		return nil, err
	}
	if len(resp.Topics) == 0 {
		return nil, fmt.Errorf("fetch: error code %d", resp.ErrorCode)
	}
	fetched, next := kgo.ProcessFetchPartition(opts, &resp.Topics[0].Partitions[0], kgo.DefaultDecompressor(), nil)
	if fetched.Err != nil || next <= opts.Offset {
		return nil, cmp.Or(fetched.Err, fmt.Errorf("%s:%d has nothing at offset %d", r.topic, index, opts.Offset))
	}
	r.next[index] = next
	for _, record := range fetched.Records {
		r.last[index] = record.Offset
	}
	return fetched.Records, nil
}
