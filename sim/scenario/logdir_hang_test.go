package scenario_test

import (
	"slices"
	"testing"
	"time"

	"odradek/faults"
	"odradek/node/metrics"
	"odradek/sim/cluster"
)

// hang lets a log directory of the active controller hang, which leads all partitions. It returns the node, and the
// partitions in that directory and in the other one.
func (c *dirCluster) hang(dir string) (node int, hung, healthy []int) {
	c.runFor(3 * time.Second)
	node = c.controller(0)
	c.createSpread(int32(node)+1, int32(node+1)%3+1)
	hung, healthy = c.partitionsIn(node, dir)
	c.begin(faults.DirHang, node, dir)
	c.write(hung[0])
	return node, hung, healthy
}

// expectNoElection checks that partitions take records, and still have their first leader.
func (c *dirCluster) expectNoElection(partitions []int) {
	c.t.Helper()
	for _, p := range partitions {
		c.mustWrite(p)
		if c.partition(p).LeaderEpoch != 0 {
			c.t.Fatalf("a partition in the healthy directory had an election: %+v", c.partition(p))
		}
	}
}

func TestOnlyTheReplicasOfAHungDirectoryGoOffline(t *testing.T) {
	eachDir(t, func(c *dirCluster, dir string) {
		node, hung, healthy := c.hang(dir)
		c.runFor(25 * time.Second)
		c.expectNoElection(healthy)
		c.expectOffline(node, dir, hung)
		c.expectReadiness(node, ready)
		c.mustWrite(hung[0])

		c.restart(node, func() {})
		c.runFor(25 * time.Second)
		c.expectOffline(node, dir, hung)

		c.w.Heal()
		c.restart(node, func() {})
		c.expectISR(node, true, slices.Concat(hung, healthy)...)
	})
}

func TestOtherReplicasTakeOverWhileADirectoryIsStalled(t *testing.T) {
	eachDir(t, func(c *dirCluster, dir string) {
		node, hung, healthy := c.hang(dir)
		c.runFor(7 * time.Second)
		c.expectISR(node, false, hung...)
		c.mustWrite(hung[0])
		c.expectNoElection(healthy)

		c.w.Heal()
		c.runFor(25 * time.Second)
		c.expectISR(node, true, hung...)
		c.expectNoElection(healthy)
	})
}

func TestNoDirectoryGoesOfflineIfAllHang(t *testing.T) {
	c := newDirCluster(t, 2, cluster.Millis("odradek.log.dir.timeout.ms", 5*time.Second))
	node, hung, healthy := c.hang("/data2")
	c.begin(faults.DirHang, node, "/data")
	c.write(healthy[0])
	c.runFor(20 * time.Second)
	c.expectISR(node, false, slices.Concat(hung, healthy)...)

	c.w.Heal()
	c.runFor(10 * time.Second)
	c.expectISR(node, true, slices.Concat(hung, healthy)...)
	if c.metric(node, metrics.OfflineDirs) > 0 {
		t.Error("a directory is offline")
	}
}

func TestAShutdownDoesNotWaitForAHungDirectory(t *testing.T) {
	eachDir(t, func(c *dirCluster, dir string) {
		node, _, _ := c.hang(dir)
		n := c.w.Nodes()[node]
		n.Stop()
		if !c.w.RunUntil(9*time.Second, n.Down) {
			c.t.Error("the node does not stop before the host would force it")
		}
	})
}
