package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/admin"
	"odradek/cmd/odradek/internal/cluster"
)

// transactionAbortCmd writes the marker that aborts a hanging transaction on one partition. It does
// not tell the coordinator, which does not know the transaction.
type transactionAbortCmd struct {
	cluster.Flags
	topicName
	Partition        int32  `short:"p" required:"" help:"The partition."`
	StartOffset      *int64 `xor:"what" help:"Abort the transaction that begins at this offset."`
	ProducerID       *int64 `xor:"what" help:"Abort the transaction of this producer. Needs --producer-epoch and --coordinator-epoch, too."`
	ProducerEpoch    *int16 `and:"epochs" help:"Epoch of the producer."`
	CoordinatorEpoch *int32 `and:"epochs" help:"Epoch of the coordinator, as find-hanging shows it."`
}

// Run aborts the transaction.
func (c *transactionAbortCmd) Run() error {
	if c.StartOffset == nil && (c.ProducerID == nil || c.ProducerEpoch == nil) {
		return errors.New(
			"missing transaction: either --start-offset, or --producer-id, --producer-epoch and --coordinator-epoch")
	}
	return c.WithClient(c.abort)
}

func (c *transactionAbortCmd) abort(ctx context.Context, cl *kgo.Client) error {
	p, err := c.producer(ctx, cl)
	if err != nil {
		return err
	}
	if err := admin.AbortTransaction(ctx, kadm.NewClient(cl), p); err != nil {
		return fmt.Errorf("abort the transaction of producer %d on %s: %w", p.ProducerID, p.Partition, err)
	}
	fmt.Printf("Aborted the transaction of producer %d on %s.\n", p.ProducerID, p.Partition)
	return nil
}

// producer returns the producer that the flags name.
func (c *transactionAbortCmd) producer(ctx context.Context, cl *kgo.Client) (*admin.Producer, error) {
	p := &admin.Producer{Partition: admin.PartitionOf(c.Topic, c.Partition)}
	if c.StartOffset == nil {
		p.ProducerID, p.ProducerEpoch, p.CoordinatorEpoch = *c.ProducerID, int32(*c.ProducerEpoch), *c.CoordinatorEpoch
		return p, nil
	}
	all, err := admin.DescribeProducers(ctx, cl, p.Partition)
	p = admin.StartedAt(all, *c.StartOffset)
	if p == nil && err == nil {
		err = fmt.Errorf("no open transaction of %s-%d begins at offset %d", c.Topic, c.Partition, *c.StartOffset)
	}
	return p, err
}
