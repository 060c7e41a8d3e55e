package simulated

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/sim/cluster"
	"odradek/sim/hostile"
	"odradek/sim/production"
	"odradek/sim/world"
)

// Limits for a simulated cluster.
const (
	startTimeout = time.Minute // virtual time
	maxEvents    = 20_000_000  // in one wait
)

// Cluster is a hostile.MeteredCluster in the simulator, without faults.
type Cluster struct {
	world   *world.World
	stopped error
	heap    heapMeter
}

// New starts a cluster of one to three nodes. The caller must call Close.
func New(seed uint64, nodes int) *Cluster {
	return start(seed, cluster.Params{Brokers: nodes, Shards: []int{2, 1, 3}}, hostile.Settings(nodes))
}

// NewForTenant is New for hostile.RunTenant, with some more settings. Its nodes have the same number of shards, because
// only then idle partitions add nothing to the fetches of followers (docs/operate/running.md).
func NewForTenant(seed uint64, nodes int, more map[string]string) *Cluster {
	properties := hostile.TenantSettings(nodes, "s3://simulated")
	maps.Copy(properties, more)
	return start(seed, cluster.Params{Brokers: nodes, Shards: []int{2, 2, 2}}, properties)
}

func start(seed uint64, params cluster.Params, properties map[string]string) *Cluster {
	c := &Cluster{world: world.NewWorld(seed)}
	settings := config.SettingsFrom(properties)
	boot := func(b world.Boot) []env.Machine { return production.With(params.IdentitySettings(b.Node), settings, b) }
	for i := range params.Brokers {
		n := c.world.AddNode(boot, world.DataDir)
		n.OnStopped = func(err error) { c.stopped = fmt.Errorf("node %d has stopped: %w", i, err) }
	}
	return c
}

// LogTo writes the log lines of the nodes to out.
func (c *Cluster) LogTo(out io.Writer) { c.world.LogTo(out) }

// Close ends the simulation.
func (c *Cluster) Close() { c.world.Close() }

// Nodes implements hostile.Cluster.
func (c *Cluster) Nodes() int { return len(c.world.Nodes()) }

// Err implements hostile.Cluster.
func (c *Cluster) Err() error { return errors.Join(c.world.Crash(), c.stopped) }

// Pause implements hostile.Cluster.
func (c *Cluster) Pause() { c.Sleep(100 * time.Millisecond) }

// await runs the world until a condition holds, and reports whether it does.
func (c *Cluster) await(timeout time.Duration, condition func() bool) bool {
	return c.world.Run(c.world.Now()+timeout, maxEvents, condition)
}

// Restart implements hostile.Cluster. It cuts the power.
func (c *Cluster) Restart() error {
	for _, n := range c.world.Nodes() {
		n.PowerCut()
	}
	for _, n := range c.world.Nodes() {
		n.Start()
	}
	for i, n := range c.world.Nodes() {
		if !c.await(startTimeout, n.Up) {
			return fmt.Errorf("node %d does not accept clients", i)
		}
	}
	return nil
}

// FileNames implements hostile.Cluster.
func (c *Cluster) FileNames() (names []string, err error) {
	for _, path := range c.world.Nodes()[0].Disk().Paths() {
		name, _, _ := strings.Cut(strings.TrimPrefix(path, world.DataDir+"/"), "/")
		names = append(names, name)
	}
	return slices.Compact(names), nil
}

// Dial implements hostile.Cluster.
func (c *Cluster) Dial(to hostile.Endpoint) (hostile.Conn, error) {
	node := c.world.Nodes()[to.Node]
	if !c.await(startTimeout, node.Up) {
		return nil, errors.New("it does not accept clients")
	}
	from := world.Origin{Host: "client-" + to.User, Principal: "User:" + to.User, Listener: world.Plaintext}
	if to.ToController {
		from.Listener = world.Controller
	}
	conn := &clientConn{cluster: c}
	conn.Conn = c.world.DialAs(from, node,
		func(frame []byte) { conn.frames = append(conn.frames, frame) },
		func() { conn.isClosed = true })
	return conn, nil
}

// clientConn runs the world while its client waits.
type clientConn struct {
	*world.Conn
	cluster  *Cluster
	frames   [][]byte
	isClosed bool
}

// Receive implements hostile.Conn.
func (c *clientConn) Receive(timeout time.Duration) ([]byte, error) {
	if timeout > 0 {
		c.cluster.await(timeout, func() bool { return len(c.frames) > 0 || c.isClosed })
	}
	switch {
	case len(c.frames) > 0:
		frame := c.frames[0]
		c.frames = c.frames[1:]
		return frame, nil
	case c.isClosed:
		return nil, hostile.ErrClosed
	}
	return nil, hostile.ErrTimeout
}
