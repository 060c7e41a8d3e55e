package kafkatest

import (
	"context"

	"odradek/kafkatest/inprocess"
)

// Leader returns the node that leads a partition. If that node has failed, it waits for the next leader.
func (c *Cluster) Leader(topic string, partition int32) int {
	c.t.Helper()
	node, err := c.nodes.Leader(context.Background(), topic, partition)
	c.check("find the leader", err)
	return node
}

// Coordinator returns the node that coordinates a group. If that node has failed, it waits for the next one.
func (c *Cluster) Coordinator(group string) int {
	c.t.Helper()
	return c.coordinator(inprocess.GroupCoordinator, group)
}

// TransactionCoordinator is like Coordinator, for a transactional id.
func (c *Cluster) TransactionCoordinator(id string) int {
	c.t.Helper()
	return c.coordinator(inprocess.TransactionCoordinator, id)
}

func (c *Cluster) coordinator(kind inprocess.CoordinatorType, key string) int {
	c.t.Helper()
	node, err := c.nodes.Coordinator(context.Background(), kind, key)
	c.check("find the coordinator", err)
	return node
}

// MoveLeader makes another in-sync replica the leader of a partition, and waits until the nodes know it.
func (c *Cluster) MoveLeader(topic string, partition int32) {
	c.t.Helper()
	c.record("topic %s:%d move-leader", topic, partition)
	c.check("move the leader", c.nodes.MoveLeader(context.Background(), topic, partition))
}

// MoveCoordinator makes another node the coordinator of a group. Other groups of the old coordinator move, too.
func (c *Cluster) MoveCoordinator(group string) {
	c.t.Helper()
	c.record("group %s move-coordinator", group)
	c.check("move the coordinator", c.nodes.MoveCoordinator(context.Background(), inprocess.GroupCoordinator, group))
}

// MoveTransactionCoordinator is like MoveCoordinator, for a transactional id.
func (c *Cluster) MoveTransactionCoordinator(id string) {
	c.t.Helper()
	c.record("txn %s move-txn-coordinator", id)
	c.check("move the coordinator", c.nodes.MoveCoordinator(context.Background(), inprocess.TransactionCoordinator, id))
}

// Rebalance waits until a group has members, and removes them, as if their sessions had timed out. Each notices that
// with its next heartbeat or commit, loses its partitions, and joins again. Both group protocols are supported.
func (c *Cluster) Rebalance(group string) {
	c.t.Helper()
	c.record("group %s rebalance", group)
	c.check("rebalance "+group, c.nodes.Rebalance(context.Background(), group))
}
