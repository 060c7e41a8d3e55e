package tools

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/cmd/odradek/internal/client"
	"odradek/cmd/odradek/internal/java"
	"odradek/cmd/odradek/internal/options"
)

var shareConsumerPerfTool = Tool{
	Command: options.Command{
		Name:    "kafka-share-consumer-perf-test",
		Summary: "Measure the throughput of a share group.",
		Table: connectionOptions + propertyOption + `
	--topic <name>                       The topic.
	--group <name> =perf-share-consumer  The share group.
	--threads <int> =1                   Number of consumers.
	--fetch-size <int> =1048576          Sets fetch.max.bytes.
	--show-consumer-stats                Also print the total of each consumer.
	--show-detailed-stats                Also print each interval.` + consumerPerfOptions,
	},
	check: func(c *call) error {
		if err := c.Require("topic"); err != nil {
			return err
		}
		return cmp.Or(checkConsumerPerfOptions(c), failIf(c.Int("threads") < 1, "--threads must be at least 1."))
	},
	run: withConfig("perf-share-consumer-client", measureShareGroup),
}

// shareMeter measures one consumer of kafka-share-consumer-perf-test.
type shareMeter struct {
	*call
	number          int // from 1
	clientID        string
	consumer        *client.ShareConsumer
	reported, total consumed
}

func measureShareGroup(c *call, cfg *client.Config) error {
	cfg.Properties["group.id"] = c.Text("group")
	cfg.Properties["fetch.max.bytes"] = c.Text("fetch-size")
	if !c.Has("hide-header") {
		c.println("start.time, end.time, data.consumed.in.MB, MB.sec, nMsg.sec, data.consumed.in.nMsg, fetch.time.ms")
	}
	var meters []*shareMeter
	start, prefix := consumed{at: time.Now()}, cfg.Properties["client.id"]
	for number := 1; number <= int(c.Int("threads")); number++ {
		id := choose(c.Int("threads") == 1, prefix, fmt.Sprint(prefix, "-", number))
		cfg.Properties["client.id"] = id
		consumer, err := cfg.NewShareConsumer(c.Text("topic"), true)
		if err != nil {
			return err
		}
		defer consumer.Close()
		meters = append(meters, &shareMeter{call: c, number: number, clientID: id, consumer: consumer, reported: start})
	}
	if err := runShareMeters(c, meters); err != nil {
		return err
	}
	printShareTotals(c, meters, start)
	for _, m := range meters {
		cfg.Properties["client.id"] = m.clientID
		printMetrics(c, cfg, "consumer-share-fetch-manager-metrics",
			map[string]float64{"records-consumed-total": float64(m.total.records)})
	}
	return nil
}

// runShareMeters consumes until all consumers together have enough records, or each has timed out.
func runShareMeters(c *call, meters []*shareMeter) error {
	ctx, cancel := context.WithCancelCause(c.ctx)
	defer cancel(nil)
	var count atomic.Int64
	var running sync.WaitGroup
	for _, m := range meters {
		running.Go(func() {
			var err error
			for err == nil && count.Load() < c.Long("num-records") {
				before := m.total.records
				err = pollWithin(ctx, m.consumer, c.millis("timeout"), -1, m.add)
				count.Add(m.total.records - before)
			}
			if err != context.DeadlineExceeded {
				cancel(err)
			}
		})
	}
	running.Wait()
	return ignore(context.Cause(ctx), context.Canceled)
}

func (m *shareMeter) add(records []*kgo.Record) error {
	for _, r := range records {
		r.Ack(kgo.AckAccept)
	}
	m.total.add(records)
	if m.Has("show-detailed-stats") && time.Since(m.reported.at) >= m.millis("reporting-interval") {
		m.printf("%s for share consumer %d\n", shareColumns(m.call, m.reported, m.total), m.number)
		m.reported = m.total
	}
	return nil
}

func printShareTotals(c *call, meters []*shareMeter, start consumed) {
	sum := consumed{at: time.Now()}
	for _, m := range meters {
		m.total.at = sum.at
		sum.records += m.total.records
		sum.size += m.total.size
		if c.Has("show-consumer-stats") {
			c.printf("Share consumer %d having client id %s consumption metrics- %s\n",
				m.number, m.clientID, shareColumns(c, start, m.total))
		}
	}
	if sum.records < c.Long("num-records") {
		warnOfPerfTimeout(c)
	}
	c.println(shareColumns(c, start, sum))
}

// shareColumns returns the totals at the end of an interval, and the rates in it.
func shareColumns(c *call, from, to consumed) string {
	elapsed, pattern := to.at.Sub(from.at), c.Text("date-format")
	return fmt.Sprintf("%s, %s, %.4f, %.4f, %.4f, %d, %d",
		java.FormatDate(from.at, pattern), java.FormatDate(to.at, pattern), float64(to.size)/megabyte,
		float64(to.size-from.size)/megabyte/elapsed.Seconds(), float64(to.records-from.records)/elapsed.Seconds(),
		to.records, elapsed.Milliseconds())
}
