package examples

import (
	"context"

	"github.com/twmb/franz-go/pkg/kgo"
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
