package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/cmd/odradek/internal/client"
	"odradek/cmd/odradek/internal/cluster"
	"odradek/cmd/odradek/internal/console"
)

// produceCmd produces the lines of standard input as records.
type produceCmd struct {
	cluster.Flags
	topicName
	Partition       int32    `short:"p" help:"Partition to produce to; -1 to partition by key." default:"-1"`
	KeySeparator    string   `short:"K" help:"Separator between key and value of a line (\\t for a tab); without it records have no key."`
	Header          []string `short:"H" sep:"none" help:"Header added to every record, name=value. Repeatable." placeholder:"NAME=VALUE"`
	Acks            string   `aliases:"request-required-acks" help:"Required acknowledgements: all (or -1), 1 (leader only) or 0 (none)." enum:"all,-1,1,0" default:"all"`
	Compression     string   `short:"z" aliases:"compression-codec" help:"Compression type: none, gzip, snappy, lz4 or zstd." enum:"none,gzip,snappy,lz4,zstd" default:"none"`
	Idempotent      bool     `help:"Use an idempotent producer, which never stores a record twice; requires acks=all." default:"true" negatable:""`
	TransactionalID string   `name:"transactional-id" help:"Produce all lines in one transaction of this id. It is committed at the end of the input, and aborted if a line fails or after 40 seconds." placeholder:"ID"`
	BatchSize       int32    `help:"Maximum size of a batch in bytes." default:"1000000"`
	Property        []string `aliases:"reader-property" sep:"none" help:"Line reader property of kafka-console-producer. Repeatable." placeholder:"KEY=VALUE"`
}

// Run produces all lines, and stops at the first record that fails.
func (c *produceCmd) Run() error {
	ctx, cancel := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer cancel()
	next, err := c.recordReader()
	if err != nil {
		return err
	}
	opts, err := c.clientOptions()
	if err != nil {
		return err
	}
	cl, err := c.Dial(ctx, opts...)
	if err != nil {
		return err
	}
	defer cl.Close()
	topic, err := cluster.FindTopic(ctx, cl, c.Topic, true, max(c.Partition, cluster.AnyPartition))
	if err != nil {
		return err
	}
	if int(c.Partition) >= len(topic.Leaders) {
		return fmt.Errorf("topic %s has %d partitions: partition %d does not exist",
			c.Topic, len(topic.Leaders), c.Partition)
	}
	if c.TransactionalID != "" {
		return produceInTransaction(ctx, cl, next)
	}
	_, err = console.ProduceAll(ctx, cl, next)
	return err
}

// produceInTransaction produces all records in one transaction. If one of them fails, or a signal
// arrives, none of them is committed.
func produceInTransaction(ctx context.Context, cl *kgo.Client, next func() (*kgo.Record, error)) error {
	if err := cl.BeginTransaction(); err != nil {
		return fmt.Errorf("begin a transaction: %w", err)
	}
	_, failed := console.ProduceAll(ctx, cl, next)
	if err := cl.EndTransaction(context.WithoutCancel(ctx), kgo.TransactionEndTry(failed == nil)); err != nil {
		return errors.Join(failed, fmt.Errorf("end the transaction: %w", err))
	}
	return failed
}

// recordReader returns a function that reads the next record from standard input.
func (c *produceCmd) recordReader() (func() (*kgo.Record, error), error) {
	props, err := console.ParseProperties(c.Property)
	if err != nil {
		return nil, err
	}
	if c.KeySeparator != "" {
		props["parse.key"], props["key.separator"] = "true", c.KeySeparator
	}
	headers, err := parseHeaders(c.Header)
	if err != nil {
		return nil, err
	}
	in, err := console.NewLineReader(os.Stdin, props)
	if err != nil {
		return nil, err
	}
	return func() (*kgo.Record, error) {
		r, err := in.Next()
		if err != nil {
			return nil, err
		}
		r.Headers = append(r.Headers, headers...)
		r.Partition = c.Partition
		return r, nil
	}, nil
}

func parseHeaders(pairs []string) (all []kgo.RecordHeader, err error) {
	for _, pair := range pairs {
		k, v, ok := strings.Cut(pair, "=")
		if !ok || k == "" {
			return nil, fmt.Errorf("header %q is not of the form name=value", pair)
		}
		all = append(all, kgo.RecordHeader{Key: k, Value: []byte(v)})
	}
	return all, nil
}

func (c *produceCmd) clientOptions() ([]kgo.Opt, error) {
	opts := []kgo.Opt{
		kgo.DefaultProduceTopic(c.Topic),
		kgo.ProducerBatchCompression(client.Codecs[c.Compression]),
		kgo.ProducerBatchMaxBytes(c.BatchSize),
		kgo.ProducerLinger(time.Millisecond),
		kgo.RecordDeliveryTimeout(c.RequestTimeout),
	}
	acks, ok := client.Acks[c.Acks]
	if !ok {
		return nil, fmt.Errorf("invalid acks %q: must be all, -1, 1 or 0", c.Acks)
	}
	opts = append(opts, kgo.RequiredAcks(acks))
	if !c.Idempotent || acks != kgo.AllISRAcks() {
		opts = append(opts, kgo.DisableIdempotentWrite())
	}
	if c.TransactionalID != "" {
		opts = append(opts, kgo.TransactionalID(c.TransactionalID))
	} else {
		opts = append(opts, kgo.AllowIdempotentProduceCancellation())
	}
	if c.Partition >= 0 {
		opts = append(opts, kgo.RecordPartitioner(kgo.ManualPartitioner()))
	}
	return opts, nil
}
