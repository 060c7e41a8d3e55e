package main

import (
	"context"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/cmd/odradek/internal/cluster"
	"odradek/cmd/odradek/internal/transactions"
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
	if err := cluster.AwaitCoordinators(ctx, cl, cluster.TransactionCoordinator, c.IDs...); err != nil {
		return err
	}
	return printTransactionTable(transactions.Describe(ctx, kadm.NewClient(cl), c.IDs...))
}
