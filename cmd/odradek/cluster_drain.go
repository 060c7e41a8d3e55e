package main

import (
	"context"
	"fmt"
	"os"
	"slices"

	"odradek/admin"
	"odradek/admin/scale"
)

// drainCmd cordons brokers, and moves all their replicas to others.
type drainCmd struct {
	moveFlags
	Brokers []int32 `arg:"" name:"broker" help:"The node.id of each broker. It may be stopped or lost."`
	DryRun  bool    `xor:"action" help:"Only print the plan."`
}

// Help returns the details for --help.
func (c *drainCmd) Help() string {
	return "After an interruption, the same command continues. --cancel also lifts the cordon."
}

// Run drains the brokers, and says whether they can be stopped.
func (c *drainCmd) Run() error {
	c.Brokers = slices.Compact(slices.Sorted(slices.Values(c.Brokers)))
	if c.Cancel {
		return withScaleClient(c.Flags, operationsToMove, c.cancel)
	}
	return withScaleClient(c.Flags, operationsToMove, c.drain)
}

func (c *drainCmd) drain(ctx context.Context, cl *scale.Client) error {
	goal := scale.Goal{Drain: c.Brokers}
	plan, layout, err := c.plan(ctx, cl, goal)
	if err != nil {
		return err
	}
	if err := c.printPlan(os.Stdout, plan); err != nil || c.DryRun {
		return err
	}
	if err := c.setCordons(ctx, cl, layout, true, "Broker %d is cordoned: it gets no new replicas.\n"); err != nil {
		return err
	}
	goal.IsRepeated = true
	for { // a topic that was created before the cordon needs another round
		if err := c.execute(ctx, cl, plan); err != nil {
			return err
		}
		plan, _, err = c.plan(ctx, cl, goal)
		if err != nil {
			return err
		}
		if plan.IsEmpty() {
			return c.printNextSteps(ctx, cl)
		}
		fmt.Println("Partitions have changed meanwhile.", c.summary(plan))
	}
}

// setCordons cordons the brokers or lifts their cordons, and prints a line for each where that has taken effect.
func (c *drainCmd) setCordons(ctx context.Context, cl *scale.Client, l *scale.Layout, isOn bool, format string) error {
	for _, id := range c.Brokers {
		hasEffect, err := cl.SetCordon(ctx, l, id, isOn)
		if err != nil {
			return err
		}
		if hasEffect {
			fmt.Printf(format, id)
		}
	}
	return nil
}

// printNextSteps says how each broker leaves the cluster. Without replicas, only the quorum can depend on it.
func (c *drainCmd) printNextSteps(ctx context.Context, cl *scale.Client) error {
	layout, err := cl.Load(ctx)
	if err != nil {
		return err
	}
	for _, id := range c.Brokers {
		if !layout.IsRegistered(id) {
			fmt.Printf("Broker %d has no replicas, and is not registered.\n", id)
			continue
		}
		if !layout.IsUp(id) {
			fmt.Printf("Broker %d has no replicas, and is stopped. Now run: odradek cluster remove %[1]d\n", id)
			continue
		}
		obstacles, err := cl.CheckStop(ctx, id)
		switch {
		case err != nil:
			return err
		case len(obstacles) > 0:
			fmt.Printf("Broker %d has no replicas, but do not stop it yet. %s\n"+
				"Or take its vote first: odradek cluster remove %[1]d\n", id, obstacles[0].Text)
		default:
			fmt.Printf("Broker %d has no replicas, and can be stopped. Then run: odradek cluster remove %[1]d\n", id)
		}
	}
	return nil
}

func (c *drainCmd) cancel(ctx context.Context, cl *scale.Client) error {
	layout, err := cl.Load(ctx)
	if err != nil {
		return err
	}
	if err := c.setCordons(ctx, cl, layout, false, "Broker %d is not cordoned any more.\n"); err != nil {
		return err
	}
	return cancelMoves(ctx, cl, func(_ admin.Partition, r admin.Reassignment) bool {
		return slices.ContainsFunc(r.RemovingReplicas, func(id int32) bool { return slices.Contains(c.Brokers, id) })
	})
}
