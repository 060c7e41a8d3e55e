package local

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"odradek/internal/ports"
)

// Setup configures a cluster.
type Setup struct {
	Binary     string
	Dir        string // for data, configuration and logs
	Nodes      int
	Properties map[string]string // in addition to those that form the cluster
	Listener   string            // further listeners of a single node, NAME://host:port,...; "": none
	Debug      bool              // serve profiles and runtime metrics at Node.Debug
	Monitoring []string          // odradek.http.address of each node; nil: none

	// client addresses of all nodes, then controller addresses, then debug addresses; nil for loopback
	Addrs   []string
	Wrapper func(id int) []string // returns a command that runs a node's binary; may be nil

	Kafka        *Kafka                    // not nil: run Apache Kafka instead of Binary
	Faults       []string                  // the kinds that Cluster.Inject will get; some need proxies or mounts
	StartTimeout time.Duration             // 0: a minute
	OnLog        func(id int, line string) // see Node.OnLog
	OnFault      func(text string)         // gets details of a fault, such as the place of a flipped bit; may be nil
}

// Cluster is a set of running nodes with ids from 1.
type Cluster struct {
	Nodes []*Node

	network *network // nil if no fault needs it
	onFault func(text string)
}

// Start starts the nodes and waits until they accept clients. If it fails, it stops those that it
// has started.
func Start(ctx context.Context, s Setup) (*Cluster, error) {
	ctx, cancel := context.WithTimeout(ctx, cmp.Or(s.StartTimeout, startTimeout))
	defer cancel()
	c := &Cluster{onFault: s.OnFault}
	err := c.prepare(ctx, s)
	for _, n := range c.Nodes {
		if err == nil {
			err = c.start(n)
		}
	}
	for _, n := range c.Nodes {
		if err == nil {
			err = n.awaitReady(ctx)
		}
	}
	if err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

// prepare creates the nodes with their configuration and storage, and the proxies.
func (c *Cluster) prepare(ctx context.Context, s Setup) (err error) {
	if err := checkFaults(s.Faults); err != nil {
		return err
	}
	addrs := s.Addrs
	if addrs == nil {
		addrs, err = ports.ReserveAddrs(3 * s.Nodes)
		if err != nil {
			return err
		}
	}
	advertised := addrs
	if slices.ContainsFunc(s.Faults, isNetworkFault) {
		c.network = newNetwork()
		advertised, err = c.network.proxy(addrs[:2*s.Nodes], s.Nodes)
		if err != nil {
			return err
		}
	}
	for i := range s.Nodes {
		n, err := s.newNode(i, addrs, advertised)
		if err != nil {
			return err
		}
		c.Nodes = append(c.Nodes, n)
	}
	failures := make([]error, s.Nodes)
	var all sync.WaitGroup
	for i, n := range c.Nodes {
		all.Go(func() { failures[i] = n.prepareStorage(ctx, s.Faults) })
	}
	all.Wait()
	return cmp.Or(failures...)
}

func (c *Cluster) start(n *Node) error {
	if err := n.Start(); err != nil {
		return err
	}
	if c.network != nil {
		c.network.dialers.setProcess(n.ID, n.Pid())
	}
	return nil
}

// newNode returns the node with the index i. addrs are as in Setup, and others reach them at advertised.
func (s Setup) newNode(i int, addrs, advertised []string) (*Node, error) {
	var voters, properties []string
	for i := range s.Nodes {
		voters = append(voters, fmt.Sprintf("%d@%s", i+1, advertised[s.Nodes+i]))
	}
	id := Identity{ID: i + 1, Addr: addrs[i], Controller: addrs[s.Nodes+i], Voters: strings.Join(voters, ",")}
	if advertised[i] != addrs[i] {
		public := Identity{Addr: advertised[i], Controller: advertised[s.Nodes+i]}
		properties = append(properties, "advertised.listeners="+public.listeners())
	}
	if s.Listener != "" {
		properties = append(properties, "listeners="+id.listeners()+","+s.Listener)
	}
	if s.Monitoring != nil {
		properties = append(properties, "odradek.http.address="+s.Monitoring[i])
	}
	for _, key := range slices.Sorted(maps.Keys(s.Properties)) {
		properties = append(properties, key+"="+s.Properties[key])
	}
	n, err := NewNode(s.Binary, filepath.Join(s.Dir, fmt.Sprint(id.ID)), id, properties...)
	if err != nil {
		return nil, err
	}
	n.Kafka, n.OnLog = s.Kafka, s.OnLog
	if s.Wrapper != nil {
		n.Wrapper = s.Wrapper(n.ID)
	}
	if s.Debug {
		n.Debug = addrs[2*s.Nodes+i]
	}
	return n, nil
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

// Close kills all nodes, closes the proxies and unmounts the file systems. The data of the nodes stays.
func (c *Cluster) Close() (err error) {
	for _, n := range c.Nodes {
		err = errors.Join(err, n.Kill(), n.unmountFUSE())
		if n.disk != nil {
			err = errors.Join(err, n.disk.unmount())
		}
	}
	if c.network != nil {
		c.network.close()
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
