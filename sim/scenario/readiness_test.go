package scenario_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"odradek/node/metrics"
	"odradek/sim/world"
)

const ready = "<nil>"

// expectReadiness checks that a node is ready, or that its reason contains a text.
func (c *rackCluster) expectReadiness(node int, want string) {
	c.t.Helper()
	if got := fmt.Sprint(c.w.Nodes()[node].Readiness()); !strings.Contains(got, want) {
		c.t.Fatalf("node %d: %s, want %s", node, got, want)
	}
}

func TestAReadyNodeStaysReadyWhileThereIsAQuorum(t *testing.T) {
	c := newRackCluster(t)
	c.create()
	c.expectReadiness(0, ready)
	nodes := c.w.Nodes()
	nodes[1].Kill()
	c.runFor(30 * time.Second)
	c.expectReadiness(0, ready)
	nodes[2].Kill()
	c.runFor(9 * time.Second)
	c.expectReadiness(0, ready)
	c.runFor(5 * time.Second)
	c.expectReadiness(0, "no active controller")
	nodes[0].Stop()
	c.expectReadiness(0, "shutting down")
	c.runFor(10 * time.Second)
	c.thenWait(nodes[0].Start)()
	c.expectReadiness(0, "loading the metadata")
	if nodes[0].Metrics() == nil {
		t.Error("a node without a quorum has no metrics")
	}
}

func TestANodeWithAStalledShardIsNotReady(t *testing.T) {
	c := newRackCluster(t)
	c.create()
	c.expectReadiness(0, ready)
	c.thenWait(func() { c.w.Nodes()[0].Stall(1) })()
	c.expectReadiness(0, "stalled")
}

func TestANodeWaitsTenMinutesForItsReplicas(t *testing.T) {
	c := newRackCluster(t)
	c.create([]int32{2, 3})
	nodes, warnings := c.w.Nodes(), 0
	c.w.OnLog = func(_ *world.Node, text string) { warnings += strings.Count(text, "/readyz") }
	c.thenWait(nodes[2].Kill)()
	nodes[1].Kill() // the only replica in the ISR
	nodes[2].Start()
	c.runFor(9 * time.Minute)
	c.expectReadiness(2, "1 of its replicas are not in the ISR, such as t-0")
	c.runFor(70 * time.Second)
	c.expectReadiness(2, ready)
	c.expectReadiness(2, ready)
	if warnings != 1 {
		t.Errorf("%d warnings", warnings)
	}
}

// The simulator's clock allows the limit of a second, which the load of a real machine could break.
func TestARollingRestartLeavesNoPartitionWithoutALeaderForASecond(t *testing.T) {
	c := newRackCluster(t)
	c.create([]int32{1, 2}, []int32{2, 3}, []int32{3, 1})
	allLed := c.w.Now()
	await := func(done func() bool) {
		for end := c.w.Now() + time.Minute; !done(); c.runFor(10 * time.Millisecond) {
			if sumMetrics(c.w.Nodes()...)[metrics.Leaders] >= 3 {
				allLed = c.w.Now()
			}
			if c.w.Now() > min(end, allLed+time.Second) {
				t.Fatalf("at %v the restart is not over; all partitions last had a leader at %v", c.w.Now(), allLed)
			}
		}
	}
	for _, n := range c.w.Nodes() {
		n.Stop()
		await(n.Down)
		c.w.After(2*time.Second, n.Start)
		await(func() bool { return n.Readiness() == nil })
	}
}
