package dev

import (
	"context"
	"errors"
	"fmt"
	"io"
	"runtime"
	"sync"
	"time"

	"odradek/cmd/odradek/internal/console"
	"odradek/torture/local"
)

const restartDelay = time.Second

// Cluster runs the nodes of a plan.
type Cluster struct {
	Plan
	Binary  string
	Restart bool      // restart a node that exits
	Out     io.Writer // output of the nodes, and events such as restarts

	outMu sync.Mutex
}

// errAllExited is returned if all nodes exited without being stopped.
var errAllExited = errors.New("all nodes exited")

// Run starts the nodes. It returns when ctx is done and all nodes have stopped, or when all have
// exited by themselves.
func (c *Cluster) Run(ctx context.Context) error {
	if err := c.Check(); err != nil {
		return err
	}
	runCtx, cancel := context.WithCancel(ctx)
	defer cancel()
	results := make(chan error, c.Nodes)
	for i := range c.Nodes {
		go func() { results <- c.superviseNode(runCtx, i+1) }()
	}
	var all error
	for range c.Nodes {
		all = errors.Join(all, <-results)
	}
	if ctx.Err() == nil && all == nil {
		return errAllExited
	}
	return all
}

// superviseNode runs one node until ctx is done, or until it exits and Restart is off. It locks
// its OS thread, which the kernel treats as the parent of the process.
func (c *Cluster) superviseNode(ctx context.Context, node int) error {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	for {
		if err := c.runNode(ctx, node); err != nil || ctx.Err() != nil || !c.Restart {
			return err
		}
		select {
		case <-time.After(restartDelay):
		case <-ctx.Done():
			return nil
		}
	}
}

// runNode runs a node's process until it exits. It returns an error only if the process could not
// be started, or did not exit cleanly after SIGTERM.
func (c *Cluster) runNode(ctx context.Context, node int) error {
	hasStarted := make(chan struct{})
	n := &local.Node{Binary: c.Binary, Args: c.serveArgs(node), IsForeground: true}
	n.ID = node
	n.OnLog = func(node int, line string) {
		<-hasStarted
		c.printLine(node, line)
	}
	if err := n.Start(); err != nil {
		return err
	}
	c.printLine(node, fmt.Sprintf("started at %s, process %d", c.Addr(node), n.Pid()))
	close(hasStarted)
	select {
	case <-ctx.Done():
	case <-n.Exited():
	}
	if ctx.Err() != nil {
		return n.Stop()
	}
	c.printLine(node, "EXITED: "+n.ExitStatus().String())
	if !c.Restart {
		c.printLine(node, "start it again with: "+console.ShellQuote(n.Command()...))
	}
	return nil
}

// printLine prints a line, prefixed with the node's number.
func (c *Cluster) printLine(node int, text string) {
	c.outMu.Lock()
	defer c.outMu.Unlock()
	fmt.Fprintf(c.Out, "node %d | %s\n", node, text)
}
