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

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/cmd/odradek/internal/cluster"
	"odradek/cmd/odradek/internal/console"
)

// consumeCmd prints records of a topic.
type consumeCmd struct {
	cluster.Flags
	topicName
	Group          string   `short:"G" help:"Consume as a member of this consumer group, from its committed offsets."`
	ShareGroup     string   `help:"Consume as a member of this share group, and accept each record that was printed."`
	Partition      []int32  `short:"p" help:"Consume only these partitions. Repeatable."`
	FromBeginning  bool     `help:"Start at the first record; the same as --offset earliest."`
	Offset         string   `short:"o" help:"Start at: earliest, latest, an offset, -N (N records before the end), or @MILLISECONDS (timestamp)." default:"latest"`
	MaxMessages    int      `short:"c" help:"Stop after this many records."`
	ExitAtEnd      bool     `short:"e" help:"Stop at the current end of the log."`
	TimeoutMs      int      `help:"Stop if no record arrives for this many milliseconds."`
	JSON           bool     `short:"J" name:"json" help:"Print each record as a line of JSON."`
	KeySeparator   string   `short:"K" help:"Print keys, followed by this separator (\\t for a tab)."`
	IsolationLevel string   `help:"Isolation level: read_uncommitted or read_committed." enum:"read_uncommitted,read_committed" default:"read_uncommitted"`
	Property       []string `aliases:"formatter-property" sep:"none" help:"Formatter property of kafka-console-consumer. Repeatable." placeholder:"KEY=VALUE"`
}

// exitCorrupt is the exit code after a corrupt record.
const exitCorrupt = 3

// Run prints records until one of the requested limits is reached or a signal arrives.
func (c *consumeCmd) Run() error {
	ctx, cancel := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer cancel()
	printer, err := c.newPrinter()
	if err != nil {
		return err
	}
	if c.ShareGroup != "" {
		return c.consumeInShareGroup(ctx, printer)
	}
	if c.Group != "" {
		return c.consumeInGroup(ctx, printer)
	}
	cl, err := c.Dial(ctx, c.clientOptions()...)
	if err != nil {
		return err
	}
	defer cl.Close()
	take, err := c.newPartitionConsumer(ctx, cl)
	if err != nil {
		return err
	}
	take.Printer = printer
	n, err := take.Run(ctx, os.Stdout)
	fmt.Fprintf(os.Stderr, "Processed a total of %d messages\n", n)
	return c.interpretError(err)
}

// consumeInGroup prints the records of the partitions that the group assigns to this member.
func (c *consumeCmd) consumeInGroup(ctx context.Context, printer console.Printer) error {
	if len(c.Partition) > 0 || c.ExitAtEnd {
		return errors.New("--group cannot be combined with --partition or --exit-at-end")
	}
	if c.Offset != "earliest" && c.Offset != "latest" {
		return errors.New("with --group, --offset must be earliest or latest: use \"odradek group reset-offsets\"")
	}
	opts := console.GroupConsumerOptions(c.Group, c.Topic, c.FromBeginning || c.Offset == "earliest")
	if c.readCommitted() {
		opts = append(opts, kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	}
	cl, err := c.Dial(ctx, opts...)
	if err != nil {
		return err
	}
	defer cl.Close()
	c.warnOfMissingTopic(ctx, cl)
	m := console.GroupConsumer{Client: cl, Printer: printer, MaxRecords: c.MaxMessages, IdleTimeout: c.idleTimeout()}
	n, err := m.Run(ctx, os.Stdout)
	fmt.Fprintf(os.Stderr, "Processed a total of %d messages\n", n)
	return c.interpretError(err)
}

// consumeInShareGroup prints the records that the share group delivers to this member.
func (c *consumeCmd) consumeInShareGroup(ctx context.Context, printer console.Printer) error {
	if c.Group != "" || len(c.Partition) > 0 || c.ExitAtEnd {
		return errors.New("--share-group cannot be combined with --group, --partition or --exit-at-end")
	}
	tool := fmt.Sprintf("--bootstrap-server %s --group %s", strings.Join(c.BootstrapServer, ","), c.ShareGroup)
	if c.FromBeginning || c.Offset != "latest" {
		return fmt.Errorf("the start offset belongs to the share group, not to a member; set it with: odradek tools "+
			"kafka-share-groups %s --reset-offsets --topic %s --to-earliest --execute", tool, c.Topic)
	}
	if c.readCommitted() {
		return fmt.Errorf("the isolation level belongs to the share group, not to a member; set it with: "+
			"odradek tools kafka-configs %s --alter --add-config share.isolation.level=read_committed", tool)
	}
	m := console.ShareConsumer{
		Printer: printer, MaxRecords: c.MaxMessages, IdleTimeout: c.idleTimeout(), Warnings: os.Stderr,
	}
	cl, err := c.Dial(ctx, m.Options(c.ShareGroup, c.Topic)...)
	if err != nil {
		return err
	}
	defer cl.Close()
	c.warnOfMissingTopic(ctx, cl)
	n, err := m.Run(ctx, cl, os.Stdout)
	fmt.Fprintf(os.Stderr, "Processed a total of %d messages\n", n)
	return c.interpretError(err)
}

// warnOfMissingTopic explains why a member gets nothing: a group may subscribe to a topic before it exists.
func (c *consumeCmd) warnOfMissingTopic(ctx context.Context, cl *kgo.Client) {
	ctx, cancel := context.WithTimeout(ctx, c.RequestTimeout)
	defer cancel()
	_, err := cluster.FindTopic(ctx, cl, c.Topic, false, cluster.AnyPartition)
	if errors.Is(err, kerr.UnknownTopicOrPartition) { // the consumer reports other errors
		fmt.Fprintf(os.Stderr, "Topic %s does not exist: waiting until it is created\n", c.Topic)
	}
}

// interpretError maps the error that ended consumption to the command's result: nil for a signal
// or an expected timeout, exitCorrupt for a corrupt record.
func (c *consumeCmd) interpretError(err error) error {
	var corrupt *console.CorruptError
	switch {
	case errors.As(err, &corrupt):
		return exitError{exitCorrupt, err.Error()}
	case errors.Is(err, context.Canceled):
		return nil // stopped by a signal
	case errors.Is(err, console.ErrIdleTimeout) && c.TimeoutMs > 0 && !c.ExitAtEnd:
		return nil
	}
	return err
}

func (c *consumeCmd) clientOptions() []kgo.Opt {
	opts := console.PartitionConsumerOptions()
	if c.readCommitted() {
		opts = append(opts, kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	}
	return opts
}

func (c *consumeCmd) readCommitted() bool { return c.IsolationLevel == "read_committed" }

func (c *consumeCmd) newPartitionConsumer(ctx context.Context, cl *kgo.Client) (*console.PartitionConsumer, error) {
	timeoutCtx, cancel := context.WithTimeout(ctx, c.RequestTimeout)
	defer cancel()
	topic, err := cluster.FindTopic(timeoutCtx, cl, c.Topic, false, c.Partition...)
	if err != nil {
		return nil, err
	}
	partitions, err := selectPartitions(topic, c.Partition)
	if err != nil {
		return nil, err
	}
	from := console.StartPosition(c.Offset)
	if c.FromBeginning {
		from = "earliest"
	}
	ranges, err := console.ResolveRanges(timeoutCtx, cl, c.Topic, partitions, from, c.readCommitted())
	if err != nil {
		return nil, err
	}
	return &console.PartitionConsumer{
		Client:      cl,
		Topic:       c.Topic,
		Ranges:      ranges,
		MaxRecords:  c.MaxMessages,
		StopAtEnd:   c.ExitAtEnd,
		IdleTimeout: c.idleTimeout(),
	}, nil
}

// idleTimeout returns how long to wait for the next record; 0 for no limit. With --exit-at-end
// the record is known to exist, so a missing one is an error.
func (c *consumeCmd) idleTimeout() time.Duration {
	if c.TimeoutMs == 0 && c.ExitAtEnd {
		return c.RequestTimeout
	}
	return time.Duration(c.TimeoutMs) * time.Millisecond
}

// selectPartitions returns the requested partitions, or all if none is requested. It is an error
// if one does not exist.
func selectPartitions(topic *cluster.Topic, requested []int32) ([]int32, error) {
	for _, p := range requested {
		if p < 0 || int(p) >= len(topic.Leaders) {
			return nil, fmt.Errorf("topic %s has %d partitions: partition %d does not exist",
				topic.Name, len(topic.Leaders), p)
		}
	}
	if len(requested) > 0 {
		return requested, nil
	}
	for p := range topic.Leaders {
		requested = append(requested, int32(p))
	}
	return requested, nil
}

func (c *consumeCmd) newPrinter() (console.Printer, error) {
	if c.JSON {
		return console.JSONPrinter{}, nil
	}
	props, err := console.ParseProperties(c.Property)
	if err != nil {
		return nil, err
	}
	if c.KeySeparator != "" {
		props["print.key"], props["key.separator"] = "true", c.KeySeparator
	}
	return console.NewTextPrinter(props)
}
