package main

import (
	"context"
	"fmt"
	"os"

	"odradek/admin"
	"odradek/admin/planner"
	"odradek/admin/scale"
	"odradek/cmd/odradek/internal/console"
)

// balanceCmd evens out the replicas, bytes and leaders of the brokers, and then the disks of each.
type balanceCmd struct {
	moveFlags
	Execute bool `xor:"action" help:"Carry out the plan. After an interruption, this continues."`
}

// Run prints the plan, and executes it if that was requested.
func (c *balanceCmd) Run() error { return withScaleClient(c.Flags, operationsToMove, c.balance) }

func (c *balanceCmd) balance(ctx context.Context, cl *scale.Client) error {
	if c.Cancel {
		return cancelAllMoves(ctx, cl)
	}
	plan, layout, err := c.plan(ctx, cl, scale.Goal{Balance: true})
	if err != nil {
		return err
	}
	if err := c.printPlan(os.Stdout, plan); err != nil {
		return err
	}
	if c.Execute {
		return c.executeAll(ctx, cl, plan, layout)
	}
	disks, err := c.planDisks(layout, plan)
	if err != nil {
		return err
	}
	if !plan.IsEmpty() || len(disks.Moves) > 0 {
		fmt.Println("Nothing was changed. Add --execute to carry out the plan.")
	}
	return nil
}

// executeAll carries out the plan for the brokers. Then it plans the disks: the brokers choose those of new replicas.
func (c *balanceCmd) executeAll(ctx context.Context, cl *scale.Client, plan *scale.Plan, layout *scale.Layout) error {
	err := c.execute(ctx, cl, plan)
	if err == nil && !plan.IsEmpty() {
		layout, err = cl.Load(ctx)
	}
	if err != nil {
		return err
	}
	disks, err := c.planDisks(layout, nil)
	if err != nil {
		return err
	}
	err = cl.ExecuteDisks(ctx, disks, c.options())
	if err == nil && len(disks.Moves) > 0 {
		fmt.Println("All moves between disks have finished.")
	}
	return err
}

// planDisks returns the plan for the disks, and prints it unless it is empty.
func (c *balanceCmd) planDisks(layout *scale.Layout, first *scale.Plan) (*scale.DiskPlan, error) {
	plan, err := layout.PlanDisks(first)
	if err != nil || len(plan.Moves) == 0 {
		return plan, err
	}
	var rows [][]string
	for _, d := range plan.Disks {
		state := planner.InService
		if d.IsCordoned {
			state = planner.Cordoned
		}
		replicas := formatChange(d.Before.Replicas, d.After.Replicas)
		size := formatChange(console.Bytes(d.Before.Bytes), console.Bytes(d.After.Bytes))
		rows = append(rows, console.Row(d.Broker, brokerStates[state], replicas, size, d.Path))
	}
	fmt.Print("\nBetween the disks of a broker:\n")
	if err := console.PrintTable(os.Stdout, []string{"BROKER", "STATE", "REPLICAS", "SIZE", "DISK"}, rows); err != nil {
		return nil, err
	}
	fmt.Println()
	if c.Verbose {
		for _, m := range plan.Moves {
			fmt.Printf("%s on broker %d: %s -> %s, %v to copy\n", m, m.Broker, m.From, m.To, console.Bytes(m.Bytes))
		}
	}
	fmt.Printf("The plan moves %d replicas with %v to other disks.\n", len(plan.Moves), console.Bytes(plan.Bytes()))
	return plan, nil
}

// cancelAllMoves cancels the moves between brokers and between disks.
func cancelAllMoves(ctx context.Context, cl *scale.Client) error {
	if err := cancelMoves(ctx, cl, func(admin.Partition, admin.Reassignment) bool { return true }); err != nil {
		return err
	}
	n, err := cl.CancelDisks(ctx)
	if n > 0 {
		fmt.Printf("Cancelled the moves of %d replicas between disks.\n", n)
	}
	return err
}
