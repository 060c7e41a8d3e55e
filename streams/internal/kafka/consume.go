package kafka

import (
	"context"
	"errors"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/streams/internal/core"
)

func partitionSet(p core.Partition) map[string][]int32 { return map[string][]int32{p.Topic: {p.Index}} }

// Consume implements core.Client.
func (c *Client) Consume(p core.Partition, offset int64) {
	c.data.AddConsumePartitions(map[string]map[int32]kgo.Offset{p.Topic: {p.Index: kgo.NewOffset().At(offset)}})
}

// StopConsuming implements core.Client.
func (c *Client) StopConsuming(p core.Partition) { c.data.RemoveConsumePartitions(partitionSet(p)) }

// SetPaused implements core.Client.
func (c *Client) SetPaused(p core.Partition, paused bool) {
	if paused {
		c.data.PauseFetchPartitions(partitionSet(p))
	} else {
		c.data.ResumeFetchPartitions(partitionSet(p))
	}
}

// Poll implements core.Client.
func (c *Client) Poll(wait time.Duration) (batches []core.Batch, err error) {
	ctx, cancel := context.WithTimeout(c.ctx, max(wait, time.Millisecond))
	defer cancel()
	c.data.PollFetches(ctx).EachPartition(func(p kgo.FetchTopicPartition) {
		if p.Err != nil && !errors.Is(p.Err, context.DeadlineExceeded) {
			err = c.failure("read "+p.Topic, p.Err)
		} else if p.Err == nil {
			batches = append(batches, ToBatch(p))
		}
	})
	return batches, err
}

// ToBatch converts fetched records and transaction markers.
func ToBatch(p kgo.FetchTopicPartition) core.Batch {
	b := core.Batch{
		From: core.Partition{Topic: p.Topic, Index: p.Partition}, Records: make([]core.Record, 0, len(p.Records)),
		End: p.LastStableOffset,
	}
	var headers []core.Header
	for _, r := range p.Records {
		b.Next = r.Offset + 1
		if r.Attrs.IsControl() {
			continue
		}
		record := core.Record{Key: r.Key, Value: r.Value, Time: r.Timestamp.UnixMilli(), Offset: r.Offset}
		if n := len(r.Headers); n > 0 {
			if len(headers) < n {
				headers = make([]core.Header, max(n, len(p.Records)))
			}
			record.Headers, headers = headers[:n:n], headers[n:]
		}
		for i, h := range r.Headers {
			record.Headers[i] = core.Header(h)
		}
		b.Records = append(b.Records, record)
	}
	return b
}
