package extremes

import (
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/conformance"
	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/wire"
	"odradek/sim/cluster"
	"odradek/sim/production"
	"odradek/sim/world"
)

const (
	nodeCount   = 3
	stepTimeout = 20 * time.Second // of virtual time, for one step of the workload

	maxEventsPerSecond = 100_000
	maxIdleSteps       = 7000 // in a second; it allows each node one timer of a millisecond
)

// baseSettings let the periodic work of a node happen within the workload.
var baseSettings = config.SettingsFrom(map[string]string{
	"num.partitions": "2", "default.replication.factor": "3", "log.cleanup.policy": "compact,delete",
	"log.roll.ms": "200", "log.retention.check.interval.ms": "500", "log.cleaner.backoff.ms": "500",
	"log.cleaner.dedupe.buffer.size": "4000000", "odradek.journal.bytes": "65536", "log.max.idle.ms": "1500",
	"offsets.topic.num.partitions": "1", "transaction.state.log.num.partitions": "1",
	"group.initial.rebalance.delay.ms": "0", "offsets.retention.check.interval.ms": "500",
	"offsets.load.buffer.size": "65536", "transaction.state.log.load.buffer.size": "65536",
})

// settingsOf returns the configuration of a node.
func settingsOf(node int) []config.Setting {
	k := cluster.Params{Brokers: nodeCount, Shards: []int{1, 1, 1}}
	return slices.Concat(k.IdentitySettings(node), baseSettings)
}

// fixture is a simulated cluster with one client.
type fixture struct {
	world    *world.World
	conns    [nodeCount]conformance.Conn
	clientID string
	log      []string
	err      error // the first failure that no setting justifies
}

func newFixture(overrides []config.Setting) *fixture {
	c := &fixture{world: world.NewWorld(1), clientID: "client"}
	c.world.OnLog = func(_ *world.Node, line string) { c.log = append(c.log, line) }
	for range nodeCount {
		c.world.AddNode(func(b world.Boot) []env.Machine {
			return production.With(settingsOf(b.Node), overrides, b)
		}, world.DataDir)
	}
	return c
}

// wait lets time pass, or until done returns true. It fails if the nodes are too busy for that.
func (c *fixture) wait(d time.Duration, done func() bool) bool {
	end := c.world.Now() + d
	isDone := c.world.Run(end, uint64(max(d, time.Second).Seconds())*maxEventsPerSecond, done)
	if c.err == nil {
		c.err = c.world.Crash()
	}
	if c.err == nil && !isDone && c.world.Now() < end {
		c.err = fmt.Errorf("the nodes spin at %v", c.world.Now())
	}
	return isDone
}

func (c *fixture) pause(d time.Duration) { c.wait(d, func() bool { return false }) }

// checkIdle fails if the nodes are busy for a second without clients.
func (c *fixture) checkIdle() {
	before := c.world.Steps()
	c.pause(time.Second)
	if steps := c.world.Steps() - before; c.err == nil && steps > maxIdleSteps {
		c.err = fmt.Errorf("idle nodes take %d steps in a second", steps)
	}
}

// request returns the response of a node, or nil.
func (c *fixture) request(node int, req kmsg.Request) kmsg.Response {
	n := c.world.Nodes()[node]
	if c.conns[node] == nil && n.Up() {
		c.conns[node], _ = world.OracleTransport{World: c.world, Node: n}.Dial()
	}
	if c.conns[node] == nil {
		return nil
	}
	frame, _, _ := c.conns[node].RoundTrip(wire.AppendRequest(nil, 1, c.clientID, req)[4:], true)
	resp, _, err := wire.ParseResponse(frame, req)
	if err != nil {
		c.disconnect(node)
		return nil
	}
	return resp
}

func (c *fixture) disconnect(node int) {
	if c.conns[node] != nil {
		c.conns[node].Close()
	}
	c.conns[node] = nil
}

// retry sends a request to the nodes in turn, and reports whether one of them gave an accepted response in time.
func retry[R kmsg.Response](c *fixture, req kmsg.Request, accept func(R) bool) bool {
	for end := c.world.Now() + stepTimeout; c.err == nil && c.world.Now() < end; c.pause(250 * time.Millisecond) {
		for node := range nodeCount {
			if resp, ok := c.request(node, req).(R); ok && accept(resp) {
				return true
			}
		}
	}
	return false
}
