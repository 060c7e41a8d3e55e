package main

import (
	"context"
	"errors"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/cmd/odradek/internal/client"
	"odradek/cmd/odradek/internal/cluster"
	"odradek/cmd/odradek/internal/transactions"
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
	adm := kadm.NewClient(cl)
	partitions, err := c.partitions(ctx, adm)
	if err != nil {
		return err
	}
	all, err := transactions.Producers(ctx, cl, partitions...)
	if err != nil {
		return err
	}
	return printTransactionTable(transactions.FindHanging(ctx, adm, all, time.Duration(c.MaxTransactionTimeout)*time.Minute))
}

// partitions returns the partitions to search.
func (c *transactionFindHangingCmd) partitions(ctx context.Context, adm *kadm.Client) (all []client.Partition, _ error) {
	if c.Partition != nil {
		return append(all, client.PartitionOf(c.Topic[0], *c.Partition)), nil
	}
	topics, err := adm.ListTopicsWithInternal(ctx, c.Topic...)
	for _, t := range topics.Sorted() {
		err = errors.Join(err, topicError(t.Topic, t.Err, ""))
	}
	topics.EachPartition(func(p kadm.PartitionDetail) { all = append(all, client.PartitionOf(p.Topic, p.Partition)) })
	return all, err
}
