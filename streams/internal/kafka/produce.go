package kafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/streams/internal/core"
)

// producer is the part of a Client that writes.
type producer struct {
	beginning     sync.Mutex // for inTransaction, among calls of Produce
	inTransaction bool

	mu   sync.Mutex
	ends core.Offsets // of acknowledged records, since the last Flush
}

// delivery is the records of one call of Produce.
type delivery struct {
	records []kgo.Record
	headers []kgo.RecordHeader // of all records
	pending int                // franz-go calls promises one after the other
}

var deliveries = sync.Pool{New: func() any { return new(delivery) }}

// Produce implements core.Client.
func (c *Client) Produce(outputs []core.Output) error {
	if err := c.begin(); err != nil {
		return c.failure("begin a transaction", err)
	}
	d := newDelivery(outputs)
	records, promise := d.records, func(r *kgo.Record, err error) { c.acknowledged(d, r, err) }
	for i := range records {
		c.data.Produce(c.ctx, &records[i], promise)
	}
	return c.failure("produce", c.ctx.Err())
}

// begin begins a transaction if one is needed.
func (c *Client) begin() (err error) {
	c.beginning.Lock()
	defer c.beginning.Unlock()
	if c.ExactlyOnce && !c.inTransaction {
		err = c.data.BeginTransaction()
		c.inTransaction = err == nil
	}
	return err
}

func newDelivery(outputs []core.Output) *delivery {
	d := deliveries.Get().(*delivery)
	d.records, d.pending = slices.Grow(d.records[:0], len(outputs)), len(outputs)
	for i := range outputs {
		o := &outputs[i]
		d.records = append(d.records, kgo.Record{
			Topic: o.To.Topic, Partition: o.To.Index, Key: o.Key, Value: o.Value, Timestamp: time.UnixMilli(o.Time),
		})
		first := len(d.headers)
		for _, h := range o.Headers {
			d.headers = append(d.headers, kgo.RecordHeader(h))
		}
		d.records[i].Headers = slices.Clip(d.headers[first:])
	}
	return d
}

func (c *Client) acknowledged(d *delivery, r *kgo.Record, err error) {
	if err != nil {
		c.cancel(fmt.Errorf("write key %.100q to %s-%d: %w", r.Key, r.Topic, r.Partition, err))
		return
	}
	d.pending--
	if d.pending > 0 {
		return
	}
	last := &d.records[len(d.records)-1]
	p := core.Partition{Topic: last.Topic, Index: last.Partition}
	c.mu.Lock()
	c.ends[p] = max(c.ends[p], last.Offset+1)
	c.mu.Unlock()
	clear(d.records)
	clear(d.headers)
	d.headers = d.headers[:0]
	deliveries.Put(d)
}

// Flush implements core.Client.
func (c *Client) Flush() (ends core.Offsets, err error) {
	err = cmp.Or(c.data.Flush(c.ctx), c.ctx.Err())
	c.mu.Lock()
	defer c.mu.Unlock()
	ends, c.ends = c.ends, core.Offsets{}
	return ends, c.failure("produce", err)
}

// Commit implements core.Client. Offsets without records need no transaction.
//
// During a rebalance the commit is repeated in the new generation. That is safe while the member
// id is the same: the member then took part in every rebalance, and claimed its tasks in each.
func (c *Client) Commit(offsets core.Commits) error {
	err := c.retry(func() error {
		_, generation := c.group.GroupMetadata()
		if generation < 0 { // the broker would not check the member
			return kerr.IllegalGeneration
		}
		committer := Committer{Requests: c.requests(), MemberID: c.memberID, Generation: generation}
		if !c.inTransaction {
			return committer.Commit(offsets)
		}
		id, epoch, err := c.data.ProducerID(c.ctx)
		if err != nil {
			return err
		}
		return committer.CommitInTransaction(offsets, c.name(), id, epoch)
	}, kerr.IllegalGeneration, kerr.RebalanceInProgress, kerr.ConcurrentTransactions)
	if err == nil && c.inTransaction {
		err = c.data.EndTransaction(c.ctx, kgo.TryCommit)
		c.inTransaction = err != nil
	}
	if errors.Is(err, kerr.OffsetMetadataTooLarge) {
		return fmt.Errorf(
			"commit: %w: raise offset.metadata.max.bytes of the brokers to 12 bytes for each input partition", err)
	}
	return c.failure("commit", err)
}

func (c *Client) abort(ctx context.Context) error {
	if !c.inTransaction {
		return nil
	}
	if err := c.data.AbortBufferedRecords(ctx); err != nil {
		return err
	}
	return c.data.EndTransaction(ctx, kgo.TryAbort)
}
