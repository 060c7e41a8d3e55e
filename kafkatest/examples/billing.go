package examples

import (
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Application runs until ctx is done or an error occurs. connect has the options that reach the cluster.
type Application func(ctx context.Context, connect []kgo.Opt) error

// billingOptions are the options of all versions of the application.
func billingOptions() []kgo.Opt {
	return []kgo.Opt{
		kgo.ClientID("billing"), kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit(),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()),
	}
}

// Bill writes an invoice for each order, at least once.
func Bill(ctx context.Context, connect []kgo.Opt) error { return consume(ctx, connect, billThenCommit) }

func billThenCommit(ctx context.Context, client *kgo.Client, orders []*kgo.Record) error {
	err := client.ProduceSync(ctx, invoices(orders)...).FirstErr()
	if err != nil {
		return err
	}
	return client.CommitRecords(ctx, orders...)
}

func invoices(orders []*kgo.Record) (all []*kgo.Record) {
	for _, order := range orders {
		all = append(all, &kgo.Record{Topic: "invoices", Key: order.Key, Value: order.Value})
	}
	return all
}

type handler func(ctx context.Context, client *kgo.Client, orders []*kgo.Record) error

// consume passes orders to handle until an error occurs. opts replace billingOptions.
func consume(ctx context.Context, opts []kgo.Opt, handle handler) error {
	client, err := kgo.NewClient(slices.Concat(billingOptions(), opts)...)
	if err != nil {
		return err
	}
	defer client.Close()
	for err == nil {
		fetches := client.PollFetches(ctx)
		err = fetches.Err()
		if err == nil {
			err = handle(ctx, client, fetches.Records())
		}
	}
	return err
}

// BillExactlyOnce writes invoices and commits the offsets of their orders in one transaction.
func BillExactlyOnce(ctx context.Context, connect []kgo.Opt) error {
	opts := slices.Concat(billingOptions(), connect, []kgo.Opt{kgo.TransactionalID("billing-1")})
	session, err := kgo.NewGroupTransactSession(opts...)
	if err != nil {
		return err
	}
	defer session.Close()
	for err == nil {
		err = billInTransaction(ctx, session)
	}
	return err
}

func billInTransaction(ctx context.Context, session *kgo.GroupTransactSession) error {
	fetches := session.PollFetches(ctx)
	if err := fetches.Err(); err != nil {
		return err
	}
	err := session.Begin()
	if err != nil {
		return err
	}
	isWritten := session.ProduceSync(ctx, invoices(fetches.Records())...).FirstErr() == nil
	_, err = session.End(ctx, kgo.TransactionEndTry(isWritten)) // after an abort, the orders are polled again
	return err
}
