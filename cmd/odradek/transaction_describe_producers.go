package main

import (
	"context"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/admin"
	"odradek/cmd/odradek/internal/cluster"
	"odradek/cmd/odradek/internal/console"
)

// transactionDescribeProducersCmd prints the producers that the leader of a partition knows.
type transactionDescribeProducersCmd struct {
	cluster.Flags
	topicName
	Partition int32 `short:"p" required:"" help:"The partition."`
}

// Run prints the producers.
func (c *transactionDescribeProducersCmd) Run() error {
	return c.WithClient(c.describe)
}

func (c *transactionDescribeProducersCmd) describe(ctx context.Context, cl *kgo.Client) error {
	all, err := admin.DescribeProducers(ctx, cl, admin.PartitionOf(c.Topic, c.Partition))
	return printTransactionTable(console.ProducerTable(all), err)
}
