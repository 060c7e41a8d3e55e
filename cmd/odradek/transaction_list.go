package main

import (
	"context"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/admin"
	"odradek/cmd/odradek/internal/cluster"
	"odradek/cmd/odradek/internal/console"
)

// transactionListCmd prints all transactional ids, sorted.
type transactionListCmd struct {
	cluster.Flags
	DurationFilter         int64  `help:"List only transactions that have been running for longer than this many milliseconds." default:"-1"`
	TransactionalIDPattern string `name:"transactional-id-pattern" help:"List only ids that match this regular expression." placeholder:"REGEX"`
}

// Run prints the transactional ids.
func (c *transactionListCmd) Run() error {
	return c.WithClient(c.list)
}

func (c *transactionListCmd) list(ctx context.Context, cl *kgo.Client) error {
	all, err := admin.ListTransactions(ctx, cl, c.DurationFilter, c.TransactionalIDPattern)
	return printTransactionTable(console.TransactionListTable(all), err)
}
