package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"odradek/conformance"
	"odradek/torture/local"
)

// broker is a system under test: a single broker or a cluster.
type broker struct {
	name   string
	addr   string // of all nodes, separated by commas
	secure secureListeners
	pids   []int    // empty if the processes cannot be inspected
	debug  []string // addresses of /debug/cost; empty if not supported
	isCold bool     // it is a JVM that has not run transactions yet
	stop   func() error
	kill   func() error                    // kills all nodes; nil for an external broker
	start  func(ctx context.Context) error // restarts the nodes after kill; addresses may change
}

// startBrokers starts the systems under test, each with the given number of nodes. If it fails,
// it also returns those that it has started.
func (o *options) startBrokers(ctx context.Context, dir string, nodes int) (all []*broker, err error) {
	if o.address != "" {
		return []*broker{{name: o.address, addr: o.address, stop: func() error { return nil }}}, nil
	}
	own, err := o.startOdradek(ctx, filepath.Join(dir, "odradek"), nodes)
	if err != nil {
		return nil, err
	}
	all = append(all, own)
	for _, name := range o.peers() {
		peer, err := o.startPeer(ctx, name, filepath.Join(dir, "peer-"+filepath.Base(name)), nodes)
		if err != nil {
			return all, fmt.Errorf("%s: %w", name, err)
		}
		all = append(all, peer)
	}
	return all, nil
}

// startPeer starts Kafka, another build of Odradek, or our own broker on a tmpfs, where syncs cost nothing.
func (o *options) startPeer(ctx context.Context, name, dir string, nodes int) (*broker, error) {
	if strings.ContainsRune(name, filepath.Separator) {
		return o.startOtherBuild(ctx, name, dir, nodes)
	}
	if name != "odradek-tmpfs" {
		return o.startKafka(ctx, name, dir, nodes)
	}
	dir, err := os.MkdirTemp("/dev/shm", "odradek-bench.")
	if err != nil {
		return nil, err
	}
	b, err := o.startOdradek(ctx, dir, nodes)
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(dir))
	}
	stop := b.stop
	b.name, b.stop = name, func() error { return errors.Join(stop(), os.RemoveAll(dir)) }
	return b, nil
}

// startOtherBuild starts another odradek binary. It gets no secure listeners, which it may not support.
func (o *options) startOtherBuild(ctx context.Context, binary, dir string, nodes int) (*broker, error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	return startLocal(ctx, filepath.Base(binary),
		local.Setup{Binary: binary, Dir: dir, Nodes: nodes, Properties: o.ownProperties(nodes)}, secureListeners{})
}

// kafkaFsync is the name of Apache Kafka with an fsync before each acknowledgement.
const kafkaFsync = "kafka-fsync"

func (o *options) peers() []string {
	return strings.FieldsFunc(o.peer, func(r rune) bool { return r == ',' })
}

// replicationProperties returns properties for three replicas and min.insync.replicas=2, if there
// are several nodes.
func replicationProperties(nodes int) map[string]string {
	if nodes == 1 {
		return map[string]string{}
	}
	return map[string]string{"default.replication.factor": fmt.Sprint(min(nodes, 3)), "min.insync.replicas": "2"}
}

// startKafka starts Apache Kafka with its default settings and the heap size of its start script.
func (o *options) startKafka(ctx context.Context, name, dir string, nodes int) (*broker, error) {
	props := replicationProperties(nodes)
	maps.Copy(props, o.common)
	switch name {
	case "kafka":
	case kafkaFsync:
		props["log.flush.interval.messages"] = "1"
	default:
		return nil, errors.New("unknown peer: must be kafka, " + kafkaFsync +
			", odradek-tmpfs, or the path of an odradek binary")
	}
	s := conformance.Setup{Dir: dir, Overrides: props, JVM: []string{"-Xmx1g", "-Xms1g", "-XX:+UseG1GC"}}
	secure, err := newSecureListeners(dir, nodes, props)
	if err != nil {
		return nil, err
	}
	s.Listeners = strings.Fields(secure.listeners)
	b := &broker{name: name, secure: secure, isCold: true}
	var running []*conformance.Kafka
	b.start = func(ctx context.Context) (err error) {
		running, err = startNodes(ctx, s, nodes)
		b.addr, b.pids = "", nil
		if err != nil {
			return err
		}
		var addrs []string
		for _, k := range running {
			addrs, b.pids = append(addrs, k.Addr()), append(b.pids, k.Pid())
		}
		b.addr = strings.Join(addrs, ",")
		return nil
	}
	b.stop = func() error { return conformance.StopAll(running) } // the data is discarded
	b.kill = func() (err error) {
		for _, k := range running {
			err = errors.Join(err, k.Kill())
		}
		return err
	}
	return b, b.start(ctx)
}

func startNodes(ctx context.Context, s conformance.Setup, nodes int) ([]*conformance.Kafka, error) {
	if nodes > 1 {
		return conformance.StartCluster(ctx, s, nodes)
	}
	k, err := conformance.Start(ctx, s)
	if err != nil {
		return nil, err
	}
	return []*conformance.Kafka{k}, nil
}

func (o *options) ownProperties(nodes int) map[string]string {
	props := replicationProperties(nodes)
	maps.Copy(props, o.common)
	maps.Copy(props, o.properties)
	return props
}

func (o *options) startOdradek(ctx context.Context, dir string, nodes int) (*broker, error) {
	props := o.ownProperties(nodes)
	secure, err := newSecureListeners(dir, nodes, props)
	if err != nil {
		return nil, err
	}
	return startLocal(ctx, "odradek", local.Setup{Binary: o.odradek, Dir: dir, Nodes: nodes, Properties: props}, secure)
}

func startLocal(ctx context.Context, name string, s local.Setup, secure secureListeners) (*broker, error) {
	s.Listener, s.Debug = secure.listeners, true
	c, err := local.Start(ctx, s)
	if err != nil {
		return nil, err
	}
	b := &broker{name: name, addr: strings.Join(c.BootstrapServers(), ","), secure: secure, stop: c.Stop}
	b.kill = func() (err error) {
		for _, n := range c.Nodes {
			err = errors.Join(err, n.Signal(syscall.SIGKILL), n.Wait())
		}
		return err
	}
	b.start = func(context.Context) (err error) {
		for _, n := range c.Nodes {
			err = errors.Join(err, n.Start())
		}
		b.refreshProcesses(c)
		return err
	}
	b.refreshProcesses(c)
	return b, nil
}

func (b *broker) refreshProcesses(c *local.Cluster) {
	b.pids, b.debug = nil, nil
	for _, n := range c.Nodes {
		b.pids, b.debug = append(b.pids, n.Pid()), append(b.debug, n.Debug)
	}
}
