package inprocess

import (
	"context"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"odradek/faults"
	"odradek/kafkatest/internal/network"
	"odradek/kafkatest/internal/proxy"
	"odradek/node/env"
	"odradek/node/host/memory"
)

// adminSide is the side of the cluster's own client. No partition affects it.
const adminSide = faults.Clients - 1

// Cluster is a running cluster. Its methods may be called from any goroutine.
type Cluster struct {
	cfg        Config
	nodes      []*node
	network    *network.Network
	clients    *network.Endpoint
	proxy      *proxy.Proxy
	admin      admin
	history    history
	attempts   attempts
	goroutines sync.WaitGroup

	mu        sync.Mutex // also protects the nodes
	epoch     *epoch
	instances map[*instance]struct{} // of applications
	lastChaos time.Time              // when its round started
	isClosed  bool
}

// Start starts a cluster, and waits until all nodes are ready.
func Start(ctx context.Context, cfg Config) (*Cluster, error) {
	if cfg.Nodes < 1 || cfg.Nodes > MaxNodes {
		return nil, fmt.Errorf("%d nodes: the number must be between 1 and %d", cfg.Nodes, MaxNodes)
	}
	c := &Cluster{cfg: cfg, epoch: newEpoch(), instances: map[*instance]struct{}{}}
	c.proxy = proxy.New(c.topicName, append([]string{adminClientID}, cfg.ExemptClients...))
	err := c.addNodes()
	if err == nil {
		err = c.connectAdmin()
	}
	if err == nil {
		err = c.startNodes(ctx)
	}
	if err != nil {
		c.Close()
		return nil, err
	}
	c.history.start = time.Now()
	return c, nil
}

// addNodes gives each node a disk and an address.
func (c *Cluster) addNodes() (err error) {
	sides := map[string]int{}
	c.network = network.New(sides)
	c.clients, c.admin.endpoint = c.network.Attach(faults.Clients), c.network.Attach(adminSide)
	for id := range c.cfg.Nodes {
		// Nothing listens at such a port, so a client that lacks the dialer reaches no other broker.
		n := &node{id: id, addr: fmt.Sprintf("127.0.0.1:%d", id+1), disk: memory.New()}
		if !c.cfg.NoSockets {
			n.port, err = c.reservePort(id)
			if err != nil {
				return fmt.Errorf("node %d: %w", id, err)
			}
			n.addr = n.port.addr
		}
		sides[n.addr], sides[controllerAddr(id)] = id, id
		c.nodes = append(c.nodes, n)
	}
	return nil
}

func (c *Cluster) startNodes(ctx context.Context) error {
	_, warnings, err := c.loadConfig(0)
	if err != nil {
		return err
	}
	for _, w := range warnings {
		c.cfg.NodeLog(0, env.Warn, w.String())
	}
	err = c.Heal(ctx)
	if err != nil {
		return fmt.Errorf("the cluster did not start: %w", err)
	}
	return nil
}

// Close ends all nodes and connections at once, and waits for the goroutines of the cluster.
func (c *Cluster) Close() {
	c.mu.Lock()
	c.isClosed = true
	c.mu.Unlock()
	c.endEpoch()
	for _, n := range c.nodes {
		c.kill(n, false)
		n.port.release()
	}
	c.clients.Close()
	c.admin.close()
	c.goroutines.Wait()
}

// Addrs returns the addresses of the nodes, each host:port.
func (c *Cluster) Addrs() (addrs []string) {
	for _, n := range c.nodes {
		addrs = append(addrs, n.addr)
	}
	return addrs
}

// Dial connects a client to a node without a socket.
func (c *Cluster) Dial(ctx context.Context, addr string) (net.Conn, error) {
	return c.dialFrom(ctx, c.clients, addr)
}

func (c *Cluster) dialFrom(ctx context.Context, from *network.Endpoint, addr string) (net.Conn, error) {
	toNode, err := from.Dial(ctx, addr)
	if err != nil {
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	id, isAdmin := slices.Index(c.Addrs(), addr), from == c.admin.endpoint
	if c.isClosed || id < 0 || (isAdmin && !c.isAvailable(c.nodes[id])) {
		_ = toNode.Close() // nothing was written
		return nil, network.Refused(addr)
	}
	dialed, accepted := from.Pipe(addr)
	connection := proxy.Connection{Client: accepted, Node: toNode, NodeID: id}
	c.goroutines.Go(func() { c.proxy.Serve(connection) })
	return dialed, nil
}

// ClientOptions returns the options with which a franz-go client reaches the cluster.
func (c *Cluster) ClientOptions() []kgo.Opt {
	opts := []kgo.Opt{kgo.SeedBrokers(c.Addrs()...)}
	if c.cfg.NoSockets {
		opts = append(opts, kgo.Dialer(func(ctx context.Context, _, addr string) (net.Conn, error) {
			ctx, cancel := context.WithTimeout(ctx, 10*time.Second) // as franz-go's own dialer
			defer cancel()
			return c.Dial(ctx, addr)
		}))
	}
	return slices.Clip(opts)
}

// sleep waits for a duration. It returns false if ctx is done first.
func sleep(ctx context.Context, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return ctx.Err() == nil
	case <-ctx.Done():
		return false
	}
}
