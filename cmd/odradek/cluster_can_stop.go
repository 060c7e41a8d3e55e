package main

import (
	"context"
	"fmt"
	"slices"
	"time"

	"odradek/admin"
	"odradek/admin/scale"
	"odradek/cmd/odradek/internal/cluster"
)

// canStopCmd checks whether the cluster keeps working without a node.
type canStopCmd struct {
	cluster.Flags
	Node int32         `arg:"" help:"The node.id."`
	Wait time.Duration `help:"Wait at most this long until the node can be stopped."`
}

// Exit codes of can-stop. Like every command it exits with 1 after an error.
const (
	exitStopLater = 2
	exitStopNever = 3
)

// canStopInterval is the time between two checks with --wait.
const canStopInterval = 500 * time.Millisecond

// Help returns the details for --help.
func (c *canStopCmd) Help() string {
	return `A node can be stopped if the metadata quorum keeps its majority, and each partition keeps
min.insync.replicas in sync, including those of the group and transaction coordinators.

Exit codes:

  0  it can be stopped
  1  unknown: no response, or no such node
  2  not now: other nodes have to start or catch up
  3  not without more replicas or voters`
}

// Run prints the result, and returns it as the exit code.
func (c *canStopCmd) Run() error { return withScaleClient(c.Flags, operationsToCheck, c.check) }

func (c *canStopCmd) check(ctx context.Context, cl *scale.Client) error {
	for start := time.Now(); ; {
		obstacles, err := cl.CheckStop(ctx, c.Node)
		if err != nil {
			return err
		}
		code := stopExitCode(obstacles)
		if code == 0 {
			fmt.Printf("Node %d can be stopped.\n", c.Node)
			return nil
		}
		if code == exitStopNever || time.Since(start) >= c.Wait {
			fmt.Printf("Do not stop node %d.\n", c.Node)
			for _, o := range obstacles {
				fmt.Println("-", o.Text)
			}
			return exitError{code: code}
		}
		if err := admin.Sleep(ctx, canStopInterval); err != nil {
			return err
		}
	}
}

func stopExitCode(obstacles []scale.Obstacle) int {
	switch {
	case slices.ContainsFunc(obstacles, func(o scale.Obstacle) bool { return o.IsPermanent }):
		return exitStopNever
	case len(obstacles) > 0:
		return exitStopLater
	}
	return 0
}
