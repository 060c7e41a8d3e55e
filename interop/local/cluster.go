package local

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
)

// Setup configures a cluster.
type Setup struct {
	Binary     string
	Dir        string // for data, configuration and logs
	Nodes      int
	Properties map[string]string // in addition to those that form the cluster
	Listener   string            // further listeners of a single node, NAME://host:port,...; "": none
	Debug      bool              // serve profiles and runtime metrics at Node.Debug

	Addrs   []string              // client addresses of all nodes, then controller addresses, then debug addresses; nil for loopback
	Wrapper func(id int) []string // returns a command that runs a node's binary; may be nil
}

// Cluster is a set of running nodes with ids from 1.
type Cluster struct{ Nodes []*Node }

// Start starts the nodes and waits until they accept clients. If it fails, it stops those that it
// has started.
func Start(ctx context.Context, s Setup) (*Cluster, error) {
	addrs, err := s.Addrs, error(nil)
	if addrs == nil {
		if addrs, err = FreeAddrs(3 * s.Nodes); err != nil {
			return nil, err
		}
	}
	var voters []string
	for i := range s.Nodes {
		voters = append(voters, fmt.Sprintf("%d@%s", i+1, addrs[s.Nodes+i]))
	}
	c := &Cluster{}
	for i := range s.Nodes {
		n, err := s.newNode(i, addrs, strings.Join(voters, ","))
		if err != nil {
			return nil, err
		}
		c.Nodes = append(c.Nodes, n)
	}
	for _, n := range c.Nodes {
		if err == nil {
			err = n.Start()
		}
	}
	for _, n := range c.Nodes {
		if err == nil {
			err = n.AwaitReady(ctx)
		}
	}
	if err != nil {
		return nil, errors.Join(err, c.Stop())
	}
	return c, nil
}

// newNode returns the node with the index i. addrs are as in Setup.
func (s Setup) newNode(i int, addrs []string, voters string) (*Node, error) {
	id := Identity{ID: i + 1, Addr: addrs[i], Controller: addrs[s.Nodes+i], Voters: voters}
	var properties []string
	if s.Listener != "" {
		properties = append(properties, "listeners="+id.listeners()+","+s.Listener)
	}
	for _, key := range slices.Sorted(maps.Keys(s.Properties)) {
		properties = append(properties, key+"="+s.Properties[key])
	}
	n, err := NewNode(s.Binary, filepath.Join(s.Dir, fmt.Sprint(id.ID)), id, properties...)
	if err != nil {
		return nil, err
	}
	if s.Wrapper != nil {
		n.Wrapper = s.Wrapper(n.ID)
	}
	if s.Debug {
		n.Debug = addrs[2*s.Nodes+i]
	}
	return n, nil
}

// FreeAddrs returns n different loopback addresses with free ports.
func FreeAddrs(n int) (addrs []string, err error) {
	for range n {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return nil, fmt.Errorf("free address: %w", err)
		}
		defer l.Close() // all remain open until the end, so that they differ
		addrs = append(addrs, l.Addr().String())
	}
	return addrs, nil
}

// Stop stops all nodes, including those suspended by SIGSTOP.
func (c *Cluster) Stop() (err error) {
	for _, n := range c.Nodes {
		if n.cmd != nil {
			n.terminate()
		}
	}
	for _, n := range c.Nodes {
		if n.cmd == nil {
			continue
		}
		if late := n.Wait(); late != nil {
			err = errors.Join(err, late, n.Signal(syscall.SIGKILL))
		}
	}
	return err
}

// BootstrapServers returns the client addresses of all nodes.
func (c *Cluster) BootstrapServers() (addrs []string) {
	for _, n := range c.Nodes {
		addrs = append(addrs, n.Addr)
	}
	return addrs
}
