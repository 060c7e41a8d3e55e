package examples

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
)

// BillAfterCommit commits orders before it processes them. If that fails, its next process begins behind them.
func BillAfterCommit(ctx context.Context, connect []kgo.Opt) error {
	return consume(ctx, connect, func(ctx context.Context, client *kgo.Client, orders []*kgo.Record) error {
		err := client.CommitRecords(ctx, orders...)
		if err != nil {
			return err
		}
		return client.ProduceSync(ctx, invoices(orders)...).FirstErr()
	})
}

// BillWithoutIdempotence retries writes that the broker cannot recognize as retries. That is the default of
// librdkafka and Sarama.
func BillWithoutIdempotence(ctx context.Context, connect []kgo.Opt) error {
	return Bill(ctx, append(connect, kgo.DisableIdempotentWrite()))
}

// BillUncommitted also reads the orders of transactions that are aborted later. That is the default of franz-go and
// of the Java client.
func BillUncommitted(ctx context.Context, connect []kgo.Opt) error {
	return Bill(ctx, append(connect, kgo.FetchIsolationLevel(kgo.ReadUncommitted())))
}

// BillWithLeaderAck takes an invoice for written when only the leader has it. That is the default of Sarama.
func BillWithLeaderAck(ctx context.Context, connect []kgo.Opt) error {
	return BillWithoutIdempotence(ctx, append(connect, kgo.RequiredAcks(kgo.LeaderAck())))
}

// BillWithoutAck takes an invoice for written when it is sent. That is the default of kafka-go.
func BillWithoutAck(ctx context.Context, connect []kgo.Opt) error {
	return BillWithoutIdempotence(ctx, append(connect, kgo.RequiredAcks(kgo.NoAck())))
}

// BillIgnoringErrors commits orders even if their invoices could not be written.
func BillIgnoringErrors(ctx context.Context, connect []kgo.Opt) error {
	return consume(ctx, connect, func(ctx context.Context, client *kgo.Client, orders []*kgo.Record) error {
		client.ProduceSync(ctx, invoices(orders)...)
		return client.CommitRecords(ctx, orders...)
	})
}

// autoCommitOptions are like billingOptions, but the client commits the orders that were polled every five seconds.
func autoCommitOptions() []kgo.Opt {
	return []kgo.Opt{kgo.ClientID("billing"), kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders")}
}

// BillInBackground passes orders to a worker, and commits automatically. So it commits orders that wait in its queue.
func BillInBackground(ctx context.Context, connect []kgo.Opt) error {
	client, err := kgo.NewClient(append(autoCommitOptions(), connect...)...)
	if err != nil {
		return err
	}
	defer client.Close()
	ctx, fail := context.WithCancelCause(ctx)
	queue := make(chan []*kgo.Record, 1000)
	var worker sync.WaitGroup
	worker.Go(func() {
		for orders := range queue {
			err := client.ProduceSync(ctx, invoices(orders)...).FirstErr()
			if err != nil {
				fail(err)
			}
		}
	})
	for ctx.Err() == nil {
		queue <- client.PollFetches(ctx).Records()
	}
	close(queue)
	worker.Wait()
	return context.Cause(ctx)
}

// BillWithoutCommitOnRevocation replaces the callback in which the client commits before it gives up a partition. So
// even an orderly rebalance repeats the orders since the last automatic commit.
func BillWithoutCommitOnRevocation(ctx context.Context, connect []kgo.Opt) error {
	onRevoked := func(context.Context, *kgo.Client, map[string][]int32) {}
	return billWithAutoCommit(ctx, append(connect, kgo.OnPartitionsRevoked(onRevoked)))
}

// billWithAutoCommit is correct: the client commits only the orders of earlier polls.
func billWithAutoCommit(ctx context.Context, connect []kgo.Opt) error {
	client, err := kgo.NewClient(append(autoCommitOptions(), connect...)...)
	if err != nil {
		return err
	}
	defer client.Close()
	for err == nil {
		fetches := client.PollFetches(ctx)
		err = fetches.Err()
		if err == nil {
			err = client.ProduceSync(ctx, invoices(fetches.Records())...).FirstErr()
		}
	}
	return err
}

// BillAfterRevocation collects orders for a while, and bills them in one transaction with their offsets. It ignores
// that partitions are revoked meanwhile, so their next owner bills the same orders.
func BillAfterRevocation(ctx context.Context, connect []kgo.Opt) error {
	versions := kversion.Stable()
	versions.SetMaxKeyVersion(kmsg.TxnOffsetCommit.Int16(), 5) // the last that has the names of topics
	opts := []kgo.Opt{kgo.TransactionalID("billing-1"), kgo.MaxVersions(versions)}
	client, err := kgo.NewClient(slices.Concat(billingOptions(), connect, opts)...)
	if err != nil {
		return err
	}
	defer client.Close()
	for err == nil && ctx.Err() == nil {
		var orders []*kgo.Record
		collecting, cancel := context.WithTimeout(ctx, 800*time.Millisecond)
		for collecting.Err() == nil {
			orders = append(orders, client.PollFetches(collecting).Records()...)
		}
		cancel()
		if len(orders) > 0 {
			err = billWithOffsets(ctx, client, orders)
		}
	}
	return err
}

func billWithOffsets(ctx context.Context, client *kgo.Client, orders []*kgo.Record) error {
	err := client.BeginTransaction()
	if err == nil {
		err = client.ProduceSync(ctx, invoices(orders)...).FirstErr()
	}
	if err == nil {
		err = commitWithoutGeneration(ctx, client, orders)
	}
	if err == nil {
		err = client.EndTransaction(ctx, kgo.TryCommit)
	}
	return err
}

// commitWithoutGeneration adds offsets to a transaction. The coordinator cannot check the owner of their partitions.
func commitWithoutGeneration(ctx context.Context, client *kgo.Client, orders []*kgo.Record) (err error) {
	next := map[int32]int64{}
	for _, order := range orders {
		next[order.Partition] = order.Offset + 1
	}
	topic := kmsg.TxnOffsetCommitRequestTopic{Topic: "orders"}
	for index, offset := range next {
		partition := kmsg.NewTxnOffsetCommitRequestTopicPartition()
		partition.Partition, partition.Offset = index, offset
		topic.Partitions = append(topic.Partitions, partition)
	}
	req := kmsg.NewPtrTxnOffsetCommitRequest()
	req.TransactionalID, req.Group, req.Topics = "billing-1", "billing", []kmsg.TxnOffsetCommitRequestTopic{topic}
	req.ProducerID, req.ProducerEpoch, err = client.ProducerID(ctx)
	if err != nil {
		return err
	}
	resp, err := req.RequestWith(ctx, client)
	if err != nil {
		return err
	}
	return kerr.ErrorForCode(resp.Topics[0].Partitions[0].ErrorCode)
}

// BillWithOffsetsOutside writes invoices in a transaction, but commits their orders after it.
func BillWithOffsetsOutside(ctx context.Context, connect []kgo.Opt) error {
	producer, err := kgo.NewClient(slices.Concat(connect, []kgo.Opt{kgo.TransactionalID("billing-1")})...)
	if err != nil {
		return err
	}
	defer producer.Close()
	return consume(ctx, connect, func(ctx context.Context, consumer *kgo.Client, orders []*kgo.Record) error {
		err := produceInTransaction(ctx, producer, invoices(orders)...)
		if err != nil {
			return err
		}
		return consumer.CommitRecords(ctx, orders...)
	})
}

func produceInTransaction(ctx context.Context, producer *kgo.Client, records ...*kgo.Record) error {
	err := producer.BeginTransaction()
	if err == nil {
		err = producer.ProduceSync(ctx, records...).FirstErr()
	}
	if err == nil {
		err = producer.EndTransaction(ctx, kgo.TryCommit)
	}
	return err
}
