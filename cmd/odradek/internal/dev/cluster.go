package dev

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"runtime"
	"sync"
	"syscall"
	"time"

	"odradek/cmd/odradek/internal/console"
)

const (
	stopTimeout  = 15 * time.Second // longer than a node's own shutdown timeout
	restartDelay = time.Second
)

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
	args := c.serveArgs(node)
	cmd := exec.CommandContext(ctx, c.Binary, args...)
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	cmd.WaitDelay = stopTimeout
	terminateWithParent(cmd)
	lines, w := io.Pipe()
	cmd.Stdout, cmd.Stderr = w, w
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("node %d: %w", node, err)
	}
	c.printLine(node, fmt.Sprintf("started at %s, process %d", c.Addr(node), cmd.Process.Pid))
	copied := make(chan struct{})
	go func() {
		for s := bufio.NewScanner(lines); s.Scan(); {
			c.printLine(node, s.Text())
		}
		_, _ = io.Copy(io.Discard, lines) // after a line too long for the scanner
		close(copied)
	}()
	err := cmd.Wait()
	w.Close()
	<-copied
	if ctx.Err() != nil {
		if cmd.ProcessState.Success() {
			return nil
		}
		return fmt.Errorf("node %d: %w", node, err)
	}
	c.printLine(node, "EXITED: "+cmd.ProcessState.String())
	if !c.Restart {
		c.printLine(node, "start it again with: "+console.ShellQuote(c.Binary)+" "+console.ShellQuote(args...))
	}
	return nil
}

// printLine prints a line, prefixed with the node's number.
func (c *Cluster) printLine(node int, text string) {
	c.outMu.Lock()
	defer c.outMu.Unlock()
	fmt.Fprintf(c.Out, "node %d | %s\n", node, text)
}
