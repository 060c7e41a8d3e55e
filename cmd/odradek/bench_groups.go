package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"time"

	"odradek/cmd/odradek/internal/bench"
)

// benchGroupsCmd measures how long a large consumer group takes to rebalance, with the classic
// and the consumer protocol (KIP-848).
type benchGroupsCmd struct {
	benchFlags
	Members  int           `help:"Number of members of the group." default:"100"`
	Protocol []string      `help:"Group protocols to measure: classic, consumer." enum:"classic,consumer" default:"classic,consumer"`
	Idle     int           `help:"Instead of measuring: create this many groups that have a committed offset and no members."`
	Timeout  time.Duration `name:"patience" help:"Timeout for each rebalance." default:"2m"`
}

// Run measures one group for each protocol, or creates idle groups.
func (c *benchGroupsCmd) Run() error {
	ctx, cancel := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer cancel()
	cl, err := c.Dial(ctx)
	if err != nil {
		return err
	}
	defer cl.Close()
	topic, err := c.ensureTopic(ctx, cl)
	if err != nil {
		return err
	}
	if c.Idle > 0 {
		elapsed, err := bench.CommitIdleGroups(ctx, cl, "idle", topic.Name, c.Idle)
		fmt.Printf("%d groups committed an offset within %v\n", c.Idle, elapsed.Round(time.Millisecond))
		return err
	}
	var results []*bench.Result
	for _, protocol := range c.Protocol {
		group := &bench.ConsumerGroup{
			Dial: c.Dial, Group: fmt.Sprintf("bench-%s-%d", protocol, time.Now().UnixMilli()), Topic: topic.Name,
			Partitions: len(topic.Leaders), Members: c.Members, ConsumerProtocol: protocol == "consumer",
		}
		timeoutCtx, cancel := context.WithTimeout(ctx, c.Timeout)
		all, last, err := group.MeasureRebalance(timeoutCtx)
		cancel()
		if err != nil {
			return errors.Join(fmt.Errorf("%s: %w", protocol, err), c.printResults(results))
		}
		results = append(results, timedResult(protocol+", one more", last), timedResult(protocol+", all at once", all))
	}
	return c.printResults(results)
}

// timedResult returns a result that consists of a single duration.
func timedResult(name string, elapsed time.Duration) *bench.Result {
	r := &bench.Result{Name: name, Elapsed: elapsed, Requests: 1}
	r.Latency.Add(elapsed)
	return r
}
