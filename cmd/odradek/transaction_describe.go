package main

import (
	"context"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/admin"
	"odradek/cmd/odradek/internal/cluster"
	"odradek/cmd/odradek/internal/console"
)

// transactionDescribeCmd prints the latest transactions of transactional ids.
type transactionDescribeCmd struct {
	cluster.Flags
	IDs []string `arg:"" name:"transactional-id" help:"The transactional ids."`
}

// Run prints the transactions.
func (c *transactionDescribeCmd) Run() error {
	return c.WithClient(c.describe)
}

func (c *transactionDescribeCmd) describe(ctx context.Context, cl *kgo.Client) error {
	if err := admin.AwaitCoordinators(ctx, cl, admin.TransactionCoordinator, c.IDs...); err != nil {
		return err
	}
	all, err := admin.DescribeTransactions(ctx, kadm.NewClient(cl), c.IDs...)
	return printTransactionTable(console.TransactionTable(all), err)
}
