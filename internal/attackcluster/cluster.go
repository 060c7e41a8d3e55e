package attackcluster

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"odradek/internal/ports"
	"odradek/sim/hostile"
	"odradek/torture/local"
)

// password is that of all users.
const password = "password"

// storeDir is the object store, beside the directories of the nodes.
const storeDir = "store"

// Cluster is a hostile.MeteredCluster of real nodes.
type Cluster struct {
	nodes *local.Cluster
	dir   string
	addrs []string // see local.Setup

	isForTenant bool
	peak        int64 // resident bytes
	peakTime    time.Time
}

// Start starts a cluster for hostile.Run in a temporary directory. The caller must call Close.
func Start(binary string, nodes int) (*Cluster, error) {
	return start(binary, "", nodes, func(string) map[string]string { return hostile.Settings(nodes) })
}

// StartForTenant is Start for hostile.RunTenant, with some more settings. Its directory is in parent, unless that
// is "".
func StartForTenant(binary, parent string, nodes int, more map[string]string) (*Cluster, error) {
	c, err := start(binary, parent, nodes, func(dir string) map[string]string {
		settings := hostile.TenantSettings(nodes, "file://"+filepath.Join(dir, storeDir))
		maps.Copy(settings, more)
		return settings
	})
	if err == nil {
		c.isForTenant = true
	}
	return c, err
}

func start(binary, parent string, nodes int, settings func(dir string) map[string]string) (*Cluster, error) {
	addrs, err := ports.ReserveAddrs(3 * nodes)
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp(parent, "odradek-attack-")
	if err == nil {
		err = os.Mkdir(filepath.Join(dir, storeDir), 0o755)
	}
	if err != nil {
		return nil, err
	}
	cluster, err := local.Start(context.Background(), local.Setup{
		Binary: binary, Dir: dir, Nodes: nodes, Addrs: addrs, Debug: true, Properties: withLogins(settings(dir)),
	})
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(dir))
	}
	return &Cluster{nodes: cluster, dir: dir, addrs: addrs}, nil
}

// withLogins returns settings in which both listeners require a login.
func withLogins(settings map[string]string) map[string]string {
	users := fmt.Sprintf(`org.apache.kafka.common.security.plain.PlainLoginModule required `+
		`username=%[1]q password=%[3]q user_%[1]s=%[3]q user_%[2]s=%[3]q user_%[4]s=%[3]q;`,
		hostile.Admin, hostile.Attacker, password, hostile.Neighbor)
	all := map[string]string{
		"listener.security.protocol.map":                  "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT",
		"inter.broker.listener.name":                      "PLAINTEXT",
		"sasl.enabled.mechanisms":                         "PLAIN",
		"sasl.mechanism.inter.broker.protocol":            "PLAIN",
		"sasl.mechanism.controller.protocol":              "PLAIN",
		"listener.name.plaintext.plain.sasl.jaas.config":  users,
		"listener.name.controller.plain.sasl.jaas.config": users,
	}
	maps.Copy(all, settings)
	return all
}

// Nodes implements hostile.Cluster.
func (c *Cluster) Nodes() int { return len(c.nodes.Nodes) }

// Pause implements hostile.Cluster.
func (c *Cluster) Pause() { time.Sleep(50 * time.Millisecond) }

// Err implements hostile.Cluster.
func (c *Cluster) Err() (err error) {
	for _, n := range c.nodes.Nodes {
		err = errors.Join(err, n.Err())
	}
	return err
}

// Dial implements hostile.Cluster.
func (c *Cluster) Dial(to hostile.Endpoint) (hostile.Conn, error) {
	if to.ToController {
		return dial(c.addrs[c.Nodes()+to.Node], to.User)
	}
	if c.isForTenant {
		return dialInBackground(c.addrs[to.Node], to.User), nil
	}
	return dial(c.addrs[to.Node], to.User)
}

// Restart implements hostile.Cluster. It kills the processes.
func (c *Cluster) Restart() (err error) {
	for _, n := range c.nodes.Nodes {
		err = errors.Join(err, n.Signal(syscall.SIGKILL), n.Wait())
	}
	for _, n := range c.nodes.Nodes {
		err = errors.Join(err, n.Start())
	}
	for _, n := range c.nodes.Nodes {
		err = errors.Join(err, n.AwaitReady(context.Background()))
	}
	return err
}

// FileNames implements hostile.Cluster.
func (c *Cluster) FileNames() (names []string, err error) {
	entries, err := os.ReadDir(filepath.Join(c.dir, "1", "data"))
	for _, entry := range entries {
		names = append(names, entry.Name())
	}
	return names, err
}

// CheckLogs returns an error if a client has written a line into the log of a node.
func (c *Cluster) CheckLogs() error {
	for _, n := range c.nodes.Nodes {
		log, err := os.ReadFile(filepath.Join(c.dir, fmt.Sprint(n.ID), "log"))
		if err != nil {
			return err
		}
		if bytes.Contains(log, []byte(hostile.ForgedLine)) || bytes.ContainsAny(log, "\x00\x1b\r") {
			return fmt.Errorf("forged-log-line: node %d has logged control characters of a client", n.ID)
		}
	}
	return nil
}

// Close stops the nodes, and removes their files unless they are kept.
func (c *Cluster) Close(keepsFiles bool) error {
	err := c.nodes.Stop()
	if keepsFiles || err != nil {
		return errors.Join(err, fmt.Errorf("the files of the nodes are in %s", c.dir))
	}
	return os.RemoveAll(c.dir)
}
