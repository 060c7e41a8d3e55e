package main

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
	"odradek/interop/local"
	"odradek/sim/hostile"
)

// password is that of all users.
const password = "password"

// processes is a hostile.Cluster of real nodes.
type processes struct {
	*local.Cluster
	dir   string
	addrs []string // see local.Setup
	last  cost     // of all nodes since their start, after the last request
}

// startProcesses starts a cluster in a temporary directory.
func startProcesses(binary string) (*processes, error) {
	addrs, err := ports.ReserveAddrs(3 * nodes)
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp("", "odradek-attack-")
	if err != nil {
		return nil, err
	}
	cluster, err := local.Start(context.Background(), local.Setup{
		Binary: binary, Dir: dir, Nodes: nodes, Addrs: addrs, Debug: true, Properties: properties(),
	})
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(dir))
	}
	return &processes{Cluster: cluster, dir: dir, addrs: addrs}, nil
}

// properties returns the settings of the nodes. Both listeners require a login.
func properties() map[string]string {
	users := fmt.Sprintf(`org.apache.kafka.common.security.plain.PlainLoginModule required `+
		`username=%[1]q password=%[3]q user_%[1]s=%[3]q user_%[2]s=%[3]q;`, hostile.Admin, hostile.Attacker, password)
	all := map[string]string{
		"listener.security.protocol.map":                  "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT",
		"inter.broker.listener.name":                      "PLAINTEXT",
		"sasl.enabled.mechanisms":                         "PLAIN",
		"sasl.mechanism.inter.broker.protocol":            "PLAIN",
		"sasl.mechanism.controller.protocol":              "PLAIN",
		"listener.name.plaintext.plain.sasl.jaas.config":  users,
		"listener.name.controller.plain.sasl.jaas.config": users,
	}
	maps.Copy(all, hostile.Settings(nodes))
	return all
}

// Nodes implements hostile.Cluster.
func (p *processes) Nodes() int { return nodes }

// Pause implements hostile.Cluster.
func (p *processes) Pause() { time.Sleep(50 * time.Millisecond) }

// Err implements hostile.Cluster.
func (p *processes) Err() (err error) {
	for _, n := range p.Cluster.Nodes {
		err = errors.Join(err, n.Err())
	}
	return err
}

// Dial implements hostile.Cluster.
func (p *processes) Dial(to hostile.Endpoint) (hostile.Conn, error) {
	if to.ToController {
		return dial(p.addrs[nodes+to.Node], to.User)
	}
	return dial(p.addrs[to.Node], to.User)
}

// Restart implements hostile.Cluster. It kills the processes.
func (p *processes) Restart() (err error) {
	for _, n := range p.Cluster.Nodes {
		err = errors.Join(err, n.Signal(syscall.SIGKILL), n.Wait())
	}
	for _, n := range p.Cluster.Nodes {
		err = errors.Join(err, n.Start())
	}
	for _, n := range p.Cluster.Nodes {
		err = errors.Join(err, n.AwaitReady(context.Background()))
	}
	return err
}

// FileNames implements hostile.Cluster.
func (p *processes) FileNames() (names []string, err error) {
	entries, err := os.ReadDir(filepath.Join(p.dir, "1", "data"))
	for _, entry := range entries {
		names = append(names, entry.Name())
	}
	return names, err
}

// checkLogs returns an error if a client has written a line into the log of a node.
func (p *processes) checkLogs() error {
	for _, n := range p.Cluster.Nodes {
		log, err := os.ReadFile(filepath.Join(p.dir, fmt.Sprint(n.ID), "log"))
		if err != nil {
			return err
		}
		if bytes.Contains(log, []byte(hostile.ForgedLine)) || bytes.ContainsAny(log, "\x00\x1b\r") {
			return fmt.Errorf("forged-log-line: node %d has logged control characters of a client", n.ID)
		}
	}
	return nil
}

// close stops the nodes, and removes their files unless they are kept.
func (p *processes) close(keepsFiles bool) error {
	err := p.Stop()
	if keepsFiles || err != nil {
		return errors.Join(err, fmt.Errorf("the files of the nodes are in %s", p.dir))
	}
	return os.RemoveAll(p.dir)
}
