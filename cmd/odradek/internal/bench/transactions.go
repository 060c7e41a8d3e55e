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
	Records  int // at least 1
	Interval time.Duration
}

// transactor is a transactional producer.
type transactor interface {
	// commit commits a transaction whose first record goes to the partition that has this turn. It returns
	// the number of records.
	commit(ctx context.Context, turn int) (records int, err error)
	close()
}

// ProduceTransactions commits transactions with one producer per connection: with franz-go, or raw. Their records
// go to the partitions of the topic in turn. The result counts transactions as requests; their latency begins after
// the interval, and ends when the commit is acknowledged. The first transaction of each producer is not measured.
func ProduceTransactions(
	ctx context.Context, l *Load, size TransactionSize, raw bool, dial NewClient,
) (*Result, error) {
	producers := make([]transactor, l.Connections)
	defer func() {
		for _, p := range producers {
			if p != nil {
				p.close()
			}
		}
	}()
	err := parallel(ctx, l.Connections, func(ctx context.Context, i int) (err error) {
		producers[i], err = l.newTransactor(ctx, size, fmt.Sprintf("bench-%d", i), raw, dial)
		if err == nil {
			_, err = producers[i].commit(ctx, i)
		}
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
			records, err := producers[i].commit(context.WithoutCancel(ctx), turn)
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

func (l *Load) newTransactor(
	ctx context.Context, size TransactionSize, id string, raw bool, dial NewClient,
) (transactor, error) {
	cl, err := dial(ctx, kgo.TransactionalID(id), kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.ProducerLinger(5*time.Millisecond), kgo.ProducerBatchCompression(franzCodec(l.Codec)),
		kgo.MetadataMinAge(transactionBackoff),
		kgo.RetryBackoffFn(func(int) time.Duration { return transactionBackoff }))
	switch {
	case err != nil:
		return nil, err
	case raw:
		return newRawTransactor(ctx, l, size, id, cl)
	}
	return &franzTransactor{l, size, cl, compressibleText(l.RecordSize)}, nil
}

type franzTransactor struct {
	load   *Load
	size   TransactionSize
	client *kgo.Client
	value  []byte
}

func (t *franzTransactor) close() { t.client.Close() }

func (t *franzTransactor) commit(ctx context.Context, turn int) (records int, err error) {
	cl, topic := t.client, t.load.Topic
	if err := cl.BeginTransaction(); err != nil {
		return 0, err
	}
	promise := kgo.AbortingFirstErrPromise(cl)
	for start := time.Now(); records < t.size.Records || time.Since(start) < t.size.Interval; records++ {
		cl.Produce(ctx, &kgo.Record{
			Topic: topic.Name, Partition: int32((turn + records) % len(topic.Leaders)), Value: t.value,
		}, promise.Promise())
	}
	if err := errors.Join(cl.Flush(ctx), promise.Err()); err != nil {
		return 0, fmt.Errorf("produce in a transaction: %w", err)
	}
	return records, cl.EndTransaction(ctx, kgo.TryCommit)
}
