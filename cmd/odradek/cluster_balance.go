package main

import (
	"context"
	"fmt"
	"os"

	"odradek/cmd/odradek/internal/admin"
	"odradek/cmd/odradek/internal/scale"
)

// balanceCmd evens out the replicas, bytes and leaders of the brokers.
type balanceCmd struct {
	moveFlags
	Execute bool `xor:"action" help:"Carry out the plan. After an interruption, this continues."`
}

// Run prints the plan, and executes it if that was requested.
func (c *balanceCmd) Run() error { return withScaleClient(c.Flags, operationsToMove, c.balance) }

func (c *balanceCmd) balance(ctx context.Context, cl *scale.Client) error {
	if c.Cancel {
		return cancelMoves(ctx, cl, func(admin.Partition, admin.Reassignment) bool { return true })
	}
	plan, _, err := c.plan(ctx, cl, scale.Goal{Balance: true})
	if err != nil {
		return err
	}
	if err := c.printPlan(os.Stdout, plan); err != nil {
		return err
	}
	if c.Execute {
		return c.execute(ctx, cl, plan)
	}
	if !plan.IsEmpty() {
		fmt.Println("Nothing was changed. Add --execute to carry out the plan.")
	}
	return nil
}
