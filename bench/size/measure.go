package main

import (
	"context"
	"fmt"
	"slices"
	"syscall"
	"time"

	"github.com/prometheus/procfs"
	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/torture/local"
)

// load is what a cluster has many of.
type load interface {
	// create returns when the cluster serves all of it. topics are those that it has created.
	create(ctx context.Context) (topics []string, err error)
	// awaitServed returns when the running nodes serve what a killed one has served.
	awaitServed(ctx context.Context) error
	close()
}

// loadKind is a load with the name of its flag.
type loadKind struct {
	name, title string
	new         func(c *cluster, size int) load
}

var loadKinds = []loadKind{
	{"empty", "empty partitions", func(c *cluster, n int) load { return &partitions{cluster: c, count: n} }},
	{"written", "partitions with a record", func(c *cluster, n int) load {
		return &partitions{cluster: c, count: n, hasRecords: true}
	}},
	{"connections", "connections", func(c *cluster, n int) load { return &connections{cluster: c, count: n} }},
	{"groups", "groups", func(c *cluster, n int) load { return &groups{cluster: c, count: n} }},
}

// measure measures one load at one size, in a new cluster.
func (o *options) measure(ctx context.Context, system string, kind loadKind, size int) (measurement, error) {
	r := run{result: measurement{System: system, Load: kind.name, Size: size}}
	err := o.withCluster(ctx, system, func(ctx context.Context, c *cluster) error {
		r.cluster, r.load = c, kind.new(c, size)
		defer r.load.close()
		if err := r.createAndIdle(ctx, o.rest, o.length); err != nil {
			return err
		}
		if err := r.produce(ctx, o.length); err != nil {
			return err
		}
		return r.failAndRestart(ctx, o.length)
	})
	return r.result, err
}

// run is a measurement in progress.
type run struct {
	cluster *cluster
	load    load
	topics  []string // all of the cluster
	result  measurement
}

// phase runs work, and stores its cost. It also notes the memory of the nodes and the load of the machine.
func (r *run) phase(name string, result *cost, work func() error) error {
	before, _, err := r.cluster.usage()
	if err != nil {
		return err
	}
	start := time.Now()
	if err := work(); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	wall := time.Since(start)
	after, resident, err := r.cluster.usage()
	if err != nil {
		return err
	}
	fs, err := procfs.NewDefaultFS()
	if err != nil {
		return err
	}
	average, err := fs.LoadAvg()
	if err != nil {
		return err
	}
	*result = cost{Wall: round(wall.Seconds()), CPU: round(after - before), MB: round(resident / 1e6)}
	r.result.LoadAverage = max(r.result.LoadAverage, average.Load1)
	fmt.Printf("  %s %-9s %+v\n", time.Now().Format(time.TimeOnly), name, *result)
	return nil
}

// createAndIdle creates the load, and measures what it costs when no records are written.
func (r *run) createAndIdle(ctx context.Context, rest, length time.Duration) error {
	if err := r.cluster.createTopics(ctx, []string{busyTopic}, 1); err != nil {
		return err
	}
	err := r.phase("create", &r.result.Create, func() error {
		topics, err := r.load.create(ctx)
		r.topics = append(topics, busyTopic)
		return err
	})
	if err != nil {
		return err
	}
	if err := r.phase("rest", &r.result.Rest, func() error { return pause(ctx, rest) }); err != nil {
		return err
	}
	return r.phase("idle", &r.result.Idle, func() error { return pause(ctx, length) })
}

// busyInterval is the time between two records of the busy partition.
const busyInterval = 10 * time.Millisecond

// produce measures the latency of one partition, with one record of 1 KB in flight and acks=all.
func (r *run) produce(ctx context.Context, length time.Duration) error {
	send := func() error {
		return r.cluster.client.ProduceSync(ctx, &kgo.Record{Topic: busyTopic, Value: make([]byte, 1000)}).FirstErr()
	}
	if err := send(); err != nil { // it gets a producer id, and creates the log
		return err
	}
	return r.phase("busy", &r.result.Busy, func() error {
		latencies := make([]time.Duration, max(length/busyInterval, 1))
		for i := range latencies {
			start := time.Now()
			if err := send(); err != nil {
				return err
			}
			latencies[i] = time.Since(start)
			time.Sleep(busyInterval - latencies[i])
		}
		slices.Sort(latencies)
		r.result.Records = len(latencies)
		r.result.P50 = round(1000 * latencies[len(latencies)/2].Seconds())
		r.result.P99 = round(1000 * latencies[len(latencies)*99/100].Seconds())
		return nil
	})
}

// failoverRest is the pause after a failover, before the cluster counts as idle again.
const failoverRest = 3 * time.Second

// failAndRestart kills the active controller, which is the worst case, and starts it again after an idle phase. Then
// it stops and starts another node, as a rolling restart does.
func (r *run) failAndRestart(ctx context.Context, length time.Duration) error {
	c := r.cluster
	victim, err := c.activeController(ctx)
	if err != nil {
		return err
	}
	err = r.phase("failover", &r.result.Failover, func() error {
		if err := victim.Kill(); err != nil {
			return err
		}
		if err := c.awaitTopics(ctx, []string{busyTopic}, c.checkLeaders); err != nil {
			return err
		}
		return r.load.awaitServed(ctx)
	})
	if err != nil {
		return err
	}
	if err := pause(ctx, failoverRest); err != nil {
		return err
	}
	if err := r.phase("node down", &r.result.NodeDown, func() error { return pause(ctx, length) }); err != nil {
		return err
	}
	err = r.phase("recovery", &r.result.Recovery, func() error { return c.startAgain(ctx, victim, r.topics) })
	if err != nil {
		return err
	}
	other := c.Nodes[victim.ID%len(c.Nodes)]
	return r.phase("restart", &r.result.Restart, func() error { return r.restart(ctx, other) })
}

// restart stops a node with SIGTERM, and starts it again.
func (r *run) restart(ctx context.Context, n *local.Node) error {
	if err := n.Signal(syscall.SIGTERM); err != nil {
		return err
	}
	select {
	case <-n.Exited():
		return r.cluster.startAgain(ctx, n, r.topics)
	case <-ctx.Done():
		return ctx.Err()
	}
}
