package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"syscall"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/cmd/odradek/internal/bench"
	"odradek/cmd/odradek/internal/cluster"
	"odradek/cmd/odradek/internal/console"
	"odradek/node/record"
)

// benchCmd holds the commands that measure any Kafka-compatible broker.
type benchCmd struct {
	Produce benchProduceCmd `cmd:"" help:"Measure produce throughput and latency."`
	Fetch   benchFetchCmd   `cmd:"" help:"Measure fetch throughput of a consumer that catches up."`
	Latency benchLatencyCmd `cmd:"" help:"Measure latency from producer to consumer at fixed rates."`
	Groups  benchGroupsCmd  `cmd:"" help:"Measure how long a large consumer group takes to rebalance."`

	Transactions benchTransactionsCmd `cmd:"" help:"Measure how many transactions producers commit."`
}

// benchFlags are the flags common to all bench commands.
type benchFlags struct {
	cluster.Flags
	Client            string            `help:"raw: prebuilt batches over plain connections; franz: the franz-go client library." enum:"raw,franz" default:"raw"`
	Topic             string            `short:"t" help:"Topic to use; created if it does not exist." default:"bench"`
	Partitions        int32             `help:"Number of partitions if the topic is created." default:"1"`
	ReplicationFactor int16             `help:"Replication factor if the topic is created; -1 for the cluster's default." default:"-1"`
	Config            map[string]string `help:"Topic config if the topic is created, key=value. Repeatable." mapsep:"none"`
	Connections       int               `help:"Number of connections (raw) or clients (franz)." default:"1"`
	JSON              string            `name:"json" help:"Write the results to this file, one JSON object per line; - for standard output." placeholder:"FILE"`
}

// benchRun holds what one measurement needs: load, clients and context.
type benchRun struct {
	ctx  context.Context
	load *bench.Load
	dial bench.NewClient
	cl   *kgo.Client
}

// runBenchmark connects, ensures that the topic exists, runs measure and prints its results. If
// measure fails, the results that it has so far are still printed.
func (b *benchFlags) runBenchmark(load bench.Load, measure func(benchRun) ([]*bench.Result, error)) error {
	ctx, cancel := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer cancel()
	cl, err := b.Dial(ctx)
	if err != nil {
		return err
	}
	defer cl.Close()
	load.Connections, load.Timeout = b.Connections, b.RequestTimeout
	load.Security, err = b.Security()
	if err != nil {
		return err
	}
	load.Topic, err = b.ensureTopic(ctx, cl)
	if err != nil {
		return err
	}
	if err := load.Check(); err != nil {
		return err
	}
	results, err := measure(benchRun{ctx, &load, b.Dial, cl})
	if err != nil {
		results = slices.DeleteFunc(results, func(r *bench.Result) bool { return r == nil || r.Requests == 0 })
	}
	return errors.Join(err, b.printResults(results))
}

// ensureTopic returns the topic, and creates it if it does not exist.
func (b *benchFlags) ensureTopic(ctx context.Context, cl *kgo.Client) (*cluster.Topic, error) {
	ctx, cancel := context.WithTimeout(ctx, b.RequestTimeout)
	defer cancel()
	configs := map[string]*string{}
	for k, v := range b.Config {
		configs[k] = &v
	}
	resp, err := kadm.NewClient(cl).CreateTopic(ctx, b.Partitions, b.ReplicationFactor, configs, b.Topic)
	if err != nil && !errors.Is(err, kerr.TopicAlreadyExists) {
		return nil, topicError(b.Topic, err, resp.ErrMessage)
	}
	return cluster.FindTopic(ctx, cl, b.Topic, true) // true: retry while the new topic is unknown
}

func (b *benchFlags) printResults(results []*bench.Result) error {
	if len(results) == 0 {
		return nil
	}
	if b.JSON == "-" {
		return bench.JSON(os.Stdout, results)
	}
	err := bench.Table(os.Stdout, results)
	return errors.Join(err, writeFile(b.JSON, func(out io.Writer) error { return bench.JSON(out, results) }))
}

// offsetRanges returns the range from the first offset to the log end of every partition.
func (s benchRun) offsetRanges() (map[int32]bench.Range, error) {
	ctx, cancel := context.WithTimeout(s.ctx, s.load.Timeout)
	defer cancel()
	all, err := selectPartitions(s.load.Topic, nil)
	if err != nil {
		return nil, err
	}
	spans, err := console.ResolveRanges(ctx, s.cl, s.load.Topic.Name, all, "earliest", false)
	ranges := map[int32]bench.Range{}
	for p, s := range spans {
		ranges[p] = bench.Range{Start: s.Start, End: s.End}
	}
	return ranges, err
}

func parseRecordCodec(name string) (record.Codec, error) {
	for c := record.None; c.Known(); c++ {
		if c.String() == name {
			return c, nil
		}
	}
	return 0, fmt.Errorf("unknown compression type %q", name)
}
