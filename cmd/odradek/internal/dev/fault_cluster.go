package dev

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"time"

	"odradek/kafkatest/inprocess"
	"odradek/node/env"
)

// FaultCluster runs the nodes of a plan inside this process, with their data in memory, and causes faults in them.
// The nodes are numbered from 0, as in package faults.
type FaultCluster struct {
	Plan           // Data is not used
	Seed *uint64   // of the chaos; nil: faults come only by command
	Out  io.Writer // plans, faults, the warnings of the nodes, and the output of the application

	Application []string // a program and its arguments, which the fault "app kill" applies to; nil: none

	nodes *inprocess.Cluster
	outMu sync.Mutex

	chaosMu  sync.Mutex
	endChaos func() // nil: there is none
}

// CommandAddr returns the address at which a FaultCluster takes commands. Its controllers need no port.
func (p Plan) CommandAddr() string { return p.controllerAddr(1) }

// Run runs the cluster until ctx is done.
func (c *FaultCluster) Run(ctx context.Context) error {
	if err := c.checkPorts(); err != nil {
		return err
	}
	if len(c.Application) > 0 {
		_, err := exec.LookPath(c.Application[0])
		if err != nil {
			return fmt.Errorf("the application cannot be started: %w", err)
		}
	}
	listener, err := net.Listen("tcp", c.CommandAddr())
	if err != nil {
		return fmt.Errorf("%w; stop what uses the port, or choose other ports with --port", err)
	}
	defer listener.Close()
	c.nodes, err = inprocess.Start(ctx, inprocess.Config{
		Nodes: c.Nodes, Properties: c.Overrides, Port: c.Port, Log: c.print,
		ExemptClients: []string{"odradek-cli"}, // odradek produce writes inputs, and must not use up the faults
		NodeLog: func(node int, level env.Level, text string) {
			if level >= env.Warn {
				c.print(fmt.Sprintf("node %d | %s", node, text))
			}
		},
		OnError: func(err error) { c.print("error: " + err.Error()) },
	})
	if err != nil {
		return err
	}
	defer c.nodes.Close()
	c.print(fmt.Sprintf("%d nodes in memory, numbered from 0; bootstrap servers: %s", c.Nodes, c.BootstrapServers()))
	c.print("commands: odradek chaos, or POST to http://" + c.CommandAddr())
	defer c.startApplication()()
	c.setChaos(c.Seed)
	defer c.setChaos(nil)
	server := &http.Server{Handler: c.commands(), ReadHeaderTimeout: time.Minute}
	defer context.AfterFunc(ctx, func() { _ = server.Close() })() // Serve returns the errors that matter
	err = server.Serve(listener)
	if errors.Is(err, http.ErrServerClosed) {
		return nil
	}
	return err
}

// startApplication supervises the application, if there is one, until stop is called.
func (c *FaultCluster) startApplication() (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	if len(c.Application) > 0 {
		running.Go(func() { c.nodes.Supervise(ctx, c.runApplication) })
	}
	return func() {
		cancel()
		running.Wait()
	}
}

// runApplication runs the application until it exits. When ctx is done, it is killed with its child processes.
func (c *FaultCluster) runApplication(ctx context.Context) error {
	cmd := exec.CommandContext(ctx, c.Application[0], c.Application[1:]...)
	cmd.Stdout, cmd.Stderr = c.Out, c.Out
	cmd.SysProcAttr = &syscall.SysProcAttr{}
	terminateWithParent(cmd)
	cmd.SysProcAttr.Setpgid = true
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	return cmd.Run()
}

func (c *FaultCluster) print(text string) {
	c.outMu.Lock()
	defer c.outMu.Unlock()
	fmt.Fprintln(c.Out, strings.TrimSuffix(text, "\n"))
}

// setChaos ends the chaos with all faults, if there is one. Unless seed is nil, it begins one that does not end by
// itself.
func (c *FaultCluster) setChaos(seed *uint64) {
	c.chaosMu.Lock()
	defer c.chaosMu.Unlock()
	if c.endChaos != nil {
		c.endChaos()
		c.endChaos = nil
	}
	if seed == nil {
		return
	}
	quit, ended := make(chan struct{}), make(chan struct{})
	over := c.nodes.Chaos(*seed, 0)
	go func() {
		defer close(ended)
		for round := uint64(1); ; round++ {
			select {
			case <-over:
				over = c.nodes.Chaos(*seed, round)
			case <-quit:
				return
			}
		}
	}()
	c.endChaos = func() {
		close(quit)
		<-ended
		c.print("the chaos has ended")
		if err := c.nodes.EndFaults(); err != nil {
			c.print("error: " + err.Error())
		}
		c.print(c.nodes.Hits().String())
	}
}
