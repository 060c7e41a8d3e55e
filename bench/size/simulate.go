package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/faults"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/wire"
	simcluster "odradek/sim/cluster"
	"odradek/sim/production"
	"odradek/sim/world"
)

const (
	simulatedControllers = 3
	leadersPerBroker     = 100
	simulatedIdleTime    = 4 * time.Second // two heartbeats
	simulatedTimeout     = time.Minute
)

// simulatedCluster is a cluster of brokers with one shard, and separate controllers.
type simulatedCluster struct {
	world    *world.World
	brokers  []*world.Node
	messages int // between nodes
	fetches  int // those of them that are Fetch requests or their responses
}

// simulate counts what a cluster does when it is idle, in a failover, and in a rolling restart. The counts do not
// depend on the machine.
func simulate(ctx context.Context, brokers int) (s simulation, err error) {
	c := newSimulatedCluster(brokers)
	defer c.world.Close()
	s.Brokers = brokers
	if err := c.createTopics(topicNames(brokers * leadersPerBroker)); err != nil {
		return s, err
	}
	c.world.RunFor(simulatedIdleTime)
	err = c.count(&s.Idle, func() error {
		c.world.RunFor(simulatedIdleTime)
		return c.world.Crash()
	})
	if err != nil {
		return s, err
	}
	victim := c.brokers[0]
	err = c.count(&s.Failover, func() error {
		victim.Kill()
		return c.await("failover", func(p *meta.Partition) bool { return p.Leader > 1 })
	})
	if err != nil {
		return s, err
	}
	if err := c.start(victim); err != nil {
		return s, err
	}
	return s, c.count(&s.RollingRestart, func() error { return c.restartAll(ctx) })
}

func newSimulatedCluster(brokers int) *simulatedCluster {
	c := &simulatedCluster{world: world.NewWorld(1)}
	c.world.Recorder = c
	k := simcluster.Params{
		Brokers:     brokers,
		Controllers: simulatedControllers,
		Shards:      slices.Repeat([]int{1}, brokers),
	}
	for range k.Nodes() {
		c.world.AddNode(func(b world.Boot) []env.Machine {
			settings := append(k.IdentitySettings(b.Node), simcluster.Number("odradek.journal.bytes", 0))
			return production.With(settings, nil, b)
		}, world.DataDir)
	}
	c.brokers = c.world.Nodes()[:brokers]
	return c
}

// RecordMessage counts a message between nodes.
func (c *simulatedCluster) RecordMessage(m world.Message) {
	if m.From == faults.Clients || m.To == faults.Clients || m.Arrived < 0 {
		return
	}
	c.messages++
	if m.RequestKey == int32(kmsg.Fetch) {
		c.fetches += 2
	}
}

// RecordFault does nothing.
func (*simulatedCluster) RecordFault(faults.Fault) {}

// count runs work, and stores what the nodes have done meanwhile.
func (c *simulatedCluster) count(result *counts, work func() error) error {
	start, steps := c.world.Now(), c.world.Steps()
	c.messages, c.fetches = 0, 0
	err := work()
	*result = counts{
		Seconds: round((c.world.Now() - start).Seconds()), Messages: c.messages, Fetches: c.fetches,
		Steps: int(c.world.Steps() - steps),
	}
	return err
}

// createTopics creates topics when all brokers are in service.
func (c *simulatedCluster) createTopics(topics []string) error {
	for _, n := range c.brokers {
		if err := c.runUntil("first start", func() bool { return n.Readiness() == nil }); err != nil {
			return err
		}
	}
	conn, err := world.OracleTransport{World: c.world, Node: c.brokers[0]}.Dial()
	if err != nil {
		return err
	}
	for some := range slices.Chunk(topics, topicsPerRequest) {
		req := createTopicsRequest(some, partitionsPerTopic)
		req.Version = req.MaxVersion()
		frame, _, err := conn.RoundTrip(wire.AppendRequest(nil, 1, "size", req)[4:], true)
		if err != nil {
			return err
		}
		resp, _, err := wire.ParseResponse(frame, req)
		if err != nil {
			return err
		}
		if err := createTopicsError(resp.(*kmsg.CreateTopicsResponse)); err != nil {
			return err
		}
	}
	return nil
}

// restartAll stops and starts one broker after the other.
func (c *simulatedCluster) restartAll(ctx context.Context) error {
	for _, n := range c.brokers {
		n.Stop()
		if err := errors.Join(ctx.Err(), c.runUntil("stop", n.Down)); err != nil {
			return err
		}
		if err := c.start(n); err != nil {
			return err
		}
	}
	return nil
}

// start starts a broker, and waits until it is in all its ISRs.
func (c *simulatedCluster) start(n *world.Node) error {
	n.Start()
	if err := c.runUntil("start", func() bool { return n.Readiness() == nil }); err != nil {
		return err
	}
	return c.await("full ISRs", func(p *meta.Partition) bool { return len(p.ISR) == replicas })
}

// await runs until all partitions are in a state, and all running brokers have replayed that.
func (c *simulatedCluster) await(name string, isDone func(*meta.Partition) bool) error {
	return c.runUntil(name, func() bool {
		newest := c.world.NewestImage()
		for t := range newest.Topics() {
			if slices.ContainsFunc(t.Partitions, func(p meta.Partition) bool { return !isDone(&p) }) {
				return false
			}
		}
		lags := func(n *world.Node) bool { return n.Up() && n.Image().Version() < newest.Version() }
		return !slices.ContainsFunc(c.brokers, lags)
	})
}

// runUntil runs the world until a condition holds, which it checks every 10 ms.
func (c *simulatedCluster) runUntil(name string, isDone func() bool) error {
	for end := c.world.Now() + simulatedTimeout; !isDone(); c.world.RunFor(10 * time.Millisecond) {
		if err := c.world.Crash(); err != nil {
			return err
		}
		if c.world.Now() > end {
			return fmt.Errorf("%s: not within %v", name, simulatedTimeout)
		}
	}
	return nil
}
