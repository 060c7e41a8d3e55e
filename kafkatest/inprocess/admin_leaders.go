package inprocess

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"
)

// Leader waits until a partition has an available leader, and returns it.
func (c *Cluster) Leader(ctx context.Context, topic string, partition int32) (leader int, err error) {
	err = retry(ctx, func(ctx context.Context) error {
		p, err := c.partition(ctx, topic, partition)
		leader = int(p.leader)
		return err
	})
	return leader, err
}

// partition returns the state of a partition that has an available leader.
func (c *Cluster) partition(ctx context.Context, topic string, index int32) (p partitionState, _ error) {
	m, err := c.metadata(ctx)
	if err != nil {
		return p, err
	}
	t, err := m.topic(topic)
	if err != nil {
		return p, err
	}
	p, exists := t.partitions[index]
	if !exists {
		return p, finalf("topic %q has no partition %d", topic, index)
	}
	if !slices.Contains(c.availableNodes(), p.leader) {
		return p, fmt.Errorf("%s:%d has no available leader", topic, index)
	}
	return p, nil
}

// MoveLeader makes another in-sync replica the leader of a partition, and waits until all available nodes know it.
func (c *Cluster) MoveLeader(ctx context.Context, topic string, partition int32) error {
	old, err := c.Leader(ctx, topic, partition)
	if err != nil {
		return err
	}
	return retry(ctx, func(ctx context.Context) error {
		p, err := c.partition(ctx, topic, partition)
		if err != nil || p.leader != int32(old) {
			return err
		}
		return cmp.Or(c.electNext(ctx, topic, partition, p), fmt.Errorf("node %d is the leader as before", old))
	})
}

// electNext makes the next in-sync replica after the leader the preferred one, and requests its election.
func (c *Cluster) electNext(ctx context.Context, topic string, partition int32, p partitionState) error {
	if len(p.replicas) == 1 {
		return finalf("%s:%d has only one replica; use a cluster of several nodes", topic, partition)
	}
	available, at := c.availableNodes(), slices.Index(p.replicas, p.leader)
	order := slices.Concat(p.replicas[at:], p.replicas[:at])
	next := slices.IndexFunc(order, func(id int32) bool {
		return id != p.leader && slices.Contains(p.isr, id) && slices.Contains(available, id)
	})
	if next < 0 {
		return fmt.Errorf("%s:%d has no other available replica in sync", topic, partition)
	}
	assigned, err := c.admin.tools.AlterPartitionAssignments(ctx,
		kadm.AlterPartitionAssignmentsReq{topic: {partition: slices.Concat(order[next:], order[:next])}})
	if err = cmp.Or(err, assigned.Error()); err != nil {
		return err
	}
	elected, err := c.admin.tools.ElectLeaders(ctx, kadm.ElectPreferredReplica, kadm.TopicsSet{topic: {partition: {}}})
	return cmp.Or(err, elected[topic][partition].Err)
}

// moveLeaders moves the leaders of selected partitions.
func (c *Cluster) moveLeaders(ctx context.Context, selects func(topic string, p partitionState) bool) error {
	m, err := c.awaitMetadata(ctx)
	for name, t := range m.topics {
		for index, p := range t.partitions {
			if err == nil && selects(name, p) {
				err = c.MoveLeader(ctx, name, index)
			}
		}
	}
	return err
}
