package main

import (
	"context"
	"errors"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/admin"
	"odradek/cmd/odradek/internal/cluster"
	"odradek/cmd/odradek/internal/console"
)

// transactionFindHangingCmd prints transactions that are open on a partition, although their
// coordinator does not know that. Without help they stay open for ever, and read_committed consumers
// wait for them (KIP-664).
type transactionFindHangingCmd struct {
	cluster.Flags
	topicNames
	Partition             *int32 `short:"p" help:"Search only this partition. Needs one topic."`
	MaxTransactionTimeout int    `help:"Search only transactions whose last record is older than this many minutes; not less than transaction.max.timeout.ms." default:"15"`
}

// Run prints the hanging transactions.
func (c *transactionFindHangingCmd) Run() error {
	if c.Partition != nil && len(c.Topic) != 1 {
		return errors.New("--partition needs exactly one topic")
	}
	return c.WithClient(c.find)
}

func (c *transactionFindHangingCmd) find(ctx context.Context, cl *kgo.Client) error {
	partitions, err := c.partitions(ctx, cl)
	if err != nil {
		return err
	}
	all, err := admin.DescribeProducers(ctx, cl, partitions...)
	if err != nil {
		return err
	}
	hanging, err := admin.FindHanging(ctx, kadm.NewClient(cl), all, time.Duration(c.MaxTransactionTimeout)*time.Minute)
	return printTransactionTable(console.HangingTable(hanging), err)
}

// partitions returns the partitions to search.
func (c *transactionFindHangingCmd) partitions(ctx context.Context, cl *kgo.Client) ([]admin.Partition, error) {
	if c.Partition != nil {
		return []admin.Partition{admin.PartitionOf(c.Topic[0], *c.Partition)}, nil
	}
	all, err := admin.Partitions(ctx, cl, c.Topic...)
	return admin.Sorted(all), err
}
