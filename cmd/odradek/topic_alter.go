package main

import (
	"context"
	"errors"
	"os"

	"odradek/admin"
	"odradek/admin/scale"
)

// topicAlterCmd changes the replication factor of a topic.
type topicAlterCmd struct {
	moveFlags
	topicName
	ReplicationFactor int16 `help:"The new number of replicas of each partition." placeholder:"N"`
	DryRun            bool  `xor:"action" help:"Only print the plan."`
}

// Run adds or removes replicas, and waits until that has finished.
func (c *topicAlterCmd) Run() error {
	if c.ReplicationFactor < 1 && !c.Cancel {
		return errors.New("pass --replication-factor with a number of at least 1")
	}
	return withScaleClient(c.Flags, operationsToMove, c.alter)
}

func (c *topicAlterCmd) alter(ctx context.Context, cl *scale.Client) error {
	if c.Cancel {
		return cancelMoves(ctx, cl, func(p admin.Partition, _ admin.Reassignment) bool { return p.Topic == c.Topic })
	}
	plan, _, err := c.plan(ctx, cl, scale.Goal{Topic: c.Topic, Factor: int(c.ReplicationFactor)})
	if err != nil {
		return err
	}
	if err := c.printPlan(os.Stdout, plan); err != nil || c.DryRun {
		return err
	}
	return c.execute(ctx, cl, plan)
}
