package dev

import (
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"strings"
)

// controllerPortOffset is the distance between a node's client port and its controller port.
const controllerPortOffset = 100

// httpPortOffset is the distance to its HTTP port: 9092 gets 9404, as is usual for the metrics of Kafka.
const httpPortOffset = 312

// Plan describes a local cluster.
type Plan struct {
	Nodes     int
	Data      string   // node i uses the directory Data/i
	Port      int      // client port of node 1; node i uses Port+i-1, and controllers use ports 100 above
	Overrides []string // key=value, for all nodes
}

// Check returns an error if the ports are not valid, or if the data belongs to a cluster of
// another size: the voters are fixed at the first start.
func (p Plan) Check() error {
	if err := p.checkPorts(); err != nil {
		return err
	}
	have := 0
	for p.nodeDirExists(have + 1) {
		have++
	}
	if have != 0 && have != p.Nodes {
		return fmt.Errorf("%s has the data of a cluster of %d nodes, not %d", p.Data, have, p.Nodes)
	}
	return nil
}

// AddStore creates the directory Data/store, and makes it the object store. Its periods are short, so that a user sees
// their effect.
func (p *Plan) AddStore() error {
	dir, err := filepath.Abs(filepath.Join(p.Data, "store"))
	if err != nil {
		return err
	}
	p.Overrides = append([]string{
		"odradek.remote.url=" + (&url.URL{Scheme: "file", Path: dir}).String(),
		"odradek.remote.upload.interval.ms=1000",
		"odradek.remote.delete.delay.ms=600000",
		"remote.log.manager.task.interval.ms=500",
		"log.retention.check.interval.ms=1000",
	}, p.Overrides...)
	return os.MkdirAll(dir, 0o750)
}

func (p Plan) checkPorts() error {
	if p.Nodes < 1 || p.Nodes > controllerPortOffset {
		return fmt.Errorf("%d nodes: the number must be between 1 and %d", p.Nodes, controllerPortOffset)
	}
	if p.Port < 1 || p.Port+p.Nodes+httpPortOffset > 1<<16 {
		return fmt.Errorf("not enough ports for %d nodes from port %d on", p.Nodes, p.Port)
	}
	return nil
}

func (p Plan) nodeDirExists(node int) bool {
	_, err := os.Stat(p.nodeDir(node))
	return !errors.Is(err, fs.ErrNotExist)
}

func (p Plan) nodeDir(node int) string { return filepath.Join(p.Data, fmt.Sprint(node)) }

// Addr returns the client address of a node.
func (p Plan) Addr(node int) string { return fmt.Sprintf("127.0.0.1:%d", p.Port+node-1) }

func (p Plan) controllerAddr(node int) string {
	return fmt.Sprintf("127.0.0.1:%d", p.Port+node-1+controllerPortOffset)
}

// httpAddr returns the address of a node's metrics and health checks.
func (p Plan) httpAddr(node int) string { return p.Addr(node + httpPortOffset) }

// BootstrapServers returns the client addresses of all nodes, separated by commas.
func (p Plan) BootstrapServers() string {
	var all []string
	for i := range p.Nodes {
		all = append(all, p.Addr(i+1))
	}
	return strings.Join(all, ",")
}

// serveArgs returns the arguments of `odradek serve` that run a node.
func (p Plan) serveArgs(node int) []string {
	var voters []string
	for i := range p.Nodes {
		voters = append(voters, fmt.Sprintf("%d@%s", i+1, p.controllerAddr(i+1)))
	}
	args := []string{"--data", p.nodeDir(node)}
	for _, o := range append([]string{
		fmt.Sprintf("node.id=%d", node),
		"controller.quorum.voters=" + strings.Join(voters, ","),
		"listeners=PLAINTEXT://" + p.Addr(node) + ",CONTROLLER://" + p.controllerAddr(node),
		"odradek.http.address=" + p.httpAddr(node),
		fmt.Sprintf("default.replication.factor=%d", min(p.Nodes, 3)),
		fmt.Sprintf("min.insync.replicas=%d", min(max(p.Nodes-1, 1), 2)),
	}, p.Overrides...) {
		args = append(args, "--override", o)
	}
	return args
}
