package bench

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// TransactionSize says when a transaction is committed: when it has both the records and the age.
type TransactionSize struct {
	Records  int
	Interval time.Duration
}

// ProduceTransactions commits transactions with franz-go, with one client per connection. Their records go to
// the partitions of the topic in turn. The result counts transactions as requests; their latency begins after
// the interval, and ends when the commit is acknowledged. The first transaction of each client is not measured.
func ProduceTransactions(ctx context.Context, l *Load, size TransactionSize, dial NewClient) (*Result, error) {
	clients, value := make([]*kgo.Client, l.Connections), compressibleText(l.RecordSize)
	for i := range clients {
		cl, err := dial(ctx, kgo.TransactionalID(fmt.Sprintf("bench-%d", i)), kgo.RecordPartitioner(kgo.ManualPartitioner()),
			kgo.ProducerLinger(5*time.Millisecond), kgo.ProducerBatchCompression(franzCodec(l.Codec)),
			kgo.MetadataMinAge(transactionBackoff), kgo.RetryBackoffFn(func(int) time.Duration { return transactionBackoff }))
		if err != nil {
			return nil, err
		}
		defer cl.Close()
		clients[i] = cl
	}
	err := parallel(ctx, l.Connections, func(ctx context.Context, i int) error {
		_, err := l.commitOne(ctx, clients[i], size, value, i)
		return err
	})
	if err != nil {
		return nil, err
	}
	start := l.measurementStart()
	ctx, cancel := l.withDeadline(ctx, start)
	defer cancel()
	meters := make([]*meter, l.Connections)
	err = parallel(ctx, l.Connections, func(ctx context.Context, i int) error {
		meters[i] = &meter{start: start}
		for turn := i; ctx.Err() == nil; turn++ {
			due := time.Now().Add(size.Interval)
			records, err := l.commitOne(context.WithoutCancel(ctx), clients[i], size, value, turn)
			if err != nil {
				return err
			}
			meters[i].countRequest(due, records, records*l.RecordSize)
		}
		return nil
	})
	return mergeMeters("transactions", time.Since(start), meters), err
}

// transactionBackoff is the pause before a retry, as in the Java client. With franz-go's defaults one
// CONCURRENT_TRANSACTIONS costs seconds.
const transactionBackoff = 100 * time.Millisecond

// commitOne commits a transaction whose first record goes to the partition that has this turn. It returns the
// number of records.
func (l *Load) commitOne(ctx context.Context, cl *kgo.Client, size TransactionSize, value []byte, turn int) (records int, err error) {
	if err := cl.BeginTransaction(); err != nil {
		return 0, err
	}
	promise := kgo.AbortingFirstErrPromise(cl)
	for start := time.Now(); records < size.Records || time.Since(start) < size.Interval; records++ {
		cl.Produce(ctx, &kgo.Record{Topic: l.Topic.Name, Partition: int32((turn + records) % len(l.Topic.Leaders)), Value: value}, promise.Promise())
	}
	if err := errors.Join(cl.Flush(ctx), promise.Err()); err != nil {
		return 0, fmt.Errorf("produce in a transaction: %w", err)
	}
	return records, cl.EndTransaction(ctx, kgo.TryCommit)
}
