package kafkatest

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"odradek/faults"
)

// Clients stands for all clients in Partition.
const Clients = faults.Clients

// record notes a fault that is about to happen, for the log and for the result of ExactlyOnce.
func (c *Cluster) record(format string, args ...any) {
	c.nodes.Record(c.timed(fmt.Sprintf(format, args...)))
}

// timed returns the text of a fault that happens now.
func (c *Cluster) timed(fault string) string { return fmt.Sprintf("at %v %s", c.nodes.Uptime(), fault) }

func (c *Cluster) recordOnNode(node int, kind faults.Kind) {
	c.t.Helper()
	c.check(kind.String(), c.nodes.CheckNode(node))
	c.record("node %d %v", node, kind)
}

// Kill ends a node like kill -9. Its connections are reset, and new ones are refused until Restart.
func (c *Cluster) Kill(node int) {
	c.t.Helper()
	c.recordOnNode(node, faults.Crash)
	c.nodes.Kill(node)
}

// PowerCut ends a node at once, and its disk loses what was not synced. Its connections are silent until Restart, so
// clients and other nodes notice it only by their timeouts.
func (c *Cluster) PowerCut(node int) {
	c.t.Helper()
	c.recordOnNode(node, faults.PowerCut)
	c.nodes.PowerCut(node)
}

// Stop shuts a node down cleanly, like SIGTERM: it first hands its partitions over to other nodes.
func (c *Cluster) Stop(node int) {
	c.t.Helper()
	c.recordOnNode(node, faults.Stop)
	c.nodes.Stop(node)
}

// Restart starts a node with its old disk and address. If the node is up, it is stopped first. If no other node
// has a fault, Restart waits until all replicas are in sync.
func (c *Cluster) Restart(node int) {
	c.t.Helper()
	c.check("restart", c.nodes.CheckNode(node))
	if c.nodes.IsUp(node) {
		c.Stop(node)
	}
	c.check("restart", c.nodes.Restart(node))
	if !c.nodes.HasFault() {
		c.check("restart", c.nodes.AwaitHealthy(context.Background()))
	}
}

// Pause stops a node like SIGSTOP, until Resume. Its connections stay open, and it responds to nothing.
func (c *Cluster) Pause(node int) {
	c.t.Helper()
	c.recordOnNode(node, faults.Pause)
	c.nodes.Pause(node)
}

// Resume lets a paused node continue.
func (c *Cluster) Resume(node int) {
	c.t.Helper()
	c.check("resume", c.nodes.CheckNode(node))
	c.nodes.Resume(node)
}

// Partition stops all traffic between the members of a and those of b, until Heal. A member is a node, or Clients.
// Data waits, and is delivered afterwards.
//
//	cluster.Partition([]int{0}, []int{1, 2})              // clients reach all nodes
//	cluster.Partition([]int{0}, []int{kafkatest.Clients}) // node 0 keeps its partitions, but no client reaches it
func (c *Cluster) Partition(a, b []int) {
	c.t.Helper()
	overlap := slices.ContainsFunc(a, func(member int) bool { return slices.Contains(b, member) })
	if len(a) == 0 || len(b) == 0 || overlap {
		c.check("partition", errors.New("each side needs members, and none can be on both"))
	}
	for _, member := range slices.Concat(a, b) {
		if member != Clients {
			c.check("partition", c.nodes.CheckNode(member))
		}
	}
	groups := faults.GroupsOf([][]int{a, b})
	c.record("net partition %s", groups)
	c.nodes.Block(groups.Separate)
}

// Heal ends all faults, also those of plans and those that wait for a request. It starts the nodes that are down,
// and waits until all replicas are in sync.
func (c *Cluster) Heal() {
	c.t.Helper()
	c.check("heal", c.nodes.Heal(context.Background()))
}
