package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"odradek/cmd/odradek/internal/dev"
	"odradek/node/assert"
)

// devCmd runs a cluster of local processes for development.
type devCmd struct {
	Nodes    int      `help:"Number of nodes; each is broker and controller." default:"3"`
	Data     string   `help:"Data directory; each node has a subdirectory." default:"data-dev" placeholder:"DIR"`
	Port     int      `help:"Client port of node 1; the other nodes use the ports after it. Controller ports are 100 higher, HTTP ports for metrics 312." default:"9092"`
	Restart  bool     `help:"Restart a node that exits."`
	Override []string `help:"Property of all nodes, key=value. Repeatable." placeholder:"KEY=VALUE" sep:"none"`
	Tiered   bool     `help:"Give the cluster an object store in the directory DATA/store, and upload within seconds."`
	Faults   bool     `help:"Run the nodes in this process with their data in memory, and take faults from \"odradek chaos\"."`
	Chaos    *uint64  `help:"Like --faults, and draw faults from this seed all the time." placeholder:"SEED"`

	Application []string `arg:"" optional:"" help:"After --, with --faults or --chaos: a command that is started, killed by faults, and started again."`
}

// Run runs the nodes until a signal arrives, then stops them.
func (c *devCmd) Run() error {
	binary, err := os.Executable()
	if err != nil {
		return fmt.Errorf("find the path of this binary: %w", err)
	}
	ctx, cancel := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer cancel()
	plan := dev.Plan{Nodes: c.Nodes, Data: c.Data, Port: c.Port, Overrides: c.Override}
	if c.Faults || c.Chaos != nil {
		return c.runWithFaults(ctx, plan)
	}
	if len(c.Application) > 0 {
		return fmt.Errorf("%q is taken for an application, which needs --faults or --chaos", c.Application[0])
	}
	if err := plan.Check(); err != nil {
		return err
	}
	if c.Tiered {
		if err := plan.AddStore(); err != nil {
			return err
		}
	}
	fmt.Printf("%d nodes in %s; bootstrap servers: %s\n", c.Nodes, c.Data, plan.BootstrapServers())
	all := dev.Cluster{Plan: plan, Binary: binary, Restart: c.Restart, Out: os.Stdout}
	return all.Run(ctx)
}

func (c *devCmd) runWithFaults(ctx context.Context, plan dev.Plan) error {
	if c.Data != "data-dev" || c.Restart || c.Tiered {
		return errors.New("with --faults or --chaos the data is in memory, and faults restart the nodes: " +
			"remove --data, --restart and --tiered")
	}
	assert.Expensive = false
	all := dev.FaultCluster{Plan: plan, Seed: c.Chaos, Application: c.Application, Out: os.Stdout}
	return all.Run(ctx)
}
