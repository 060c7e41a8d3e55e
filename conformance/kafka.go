package conformance

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"

	"odradek/internal/ports"
	"odradek/torture/local"
)

const clusterID = "b2RyYWRlay1vcmFjbGUtMQ"

// SmallJVM are the JVM flags for recording: they make Kafka start quickly and use little memory.
var SmallJVM = []string{"-Xmx384m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"}

// Setup describes the Kafka process to start.
type Setup struct {
	Dir       string            // for its logs and configuration; created if it does not exist
	Overrides map[string]string // Kafka properties that replace those of Properties
	Listeners []string          // further listeners, NAME://host:port
}

// Kafka is a running process with one broker and one controller, reachable only from this
// machine.
type Kafka struct {
	node *local.Node
}

// StartKafka formats dir, starts Kafka there, and returns when it answers requests. overrides
// replace the values of Properties. The process ends with Stop, or when ctx is done.
func StartKafka(ctx context.Context, dir string, overrides map[string]string) (*Kafka, error) {
	return Start(ctx, Setup{Dir: dir, Overrides: overrides})
}

// Start is StartKafka with more options. If the directory was formatted before, it is used as it
// is.
func Start(ctx context.Context, setup Setup) (*Kafka, error) {
	jars, err := FetchKafka(ctx)
	if err != nil {
		return nil, err
	}
	addrs, err := ports.ReserveAddrs(2)
	if err != nil {
		return nil, err
	}
	controller := addrs[1]
	k, err := setup.run(ctx, jars, 1, addrs[0], controller,
		map[string]string{"controller.quorum.bootstrap.servers": controller}, "--standalone")
	if err != nil {
		return nil, err
	}
	if err := k.node.AwaitReady(ctx); err != nil {
		return nil, errors.Join(err, k.Stop())
	}
	return k, nil
}

// run formats the directory of a node and starts its process. quorum are the properties that
// name the controllers, and flags are those of Kafka's storage tool.
func (s Setup) run(
	ctx context.Context, jars string, id int, addr, controller string, quorum map[string]string, flags ...string,
) (*Kafka, error) {
	config, err := writeConfig(s, addr, controller, quorum)
	if err != nil {
		return nil, err
	}
	n := local.Node{
		Identity: local.Identity{ID: id, Addr: addr, Controller: controller},
		Config:   config, Log: filepath.Join(s.Dir, "server.log"),
		Kafka: &local.Kafka{Jars: jars, JVM: SmallJVM, ClusterID: clusterID},
	}
	if err := n.Kafka.Format(ctx, config, append(flags, "--ignore-formatted")...); err != nil {
		return nil, fmt.Errorf("format Kafka's storage: %w", err)
	}
	return launch(ctx, n)
}

// writeConfig writes server.properties and returns its path. setup.Overrides take precedence.
func writeConfig(setup Setup, addr, controller string, quorum map[string]string) (string, error) {
	if err := os.MkdirAll(setup.Dir, 0o755); err != nil {
		return "", fmt.Errorf("create directory for Kafka: %w", err)
	}
	props := Properties()
	props["listeners"] = strings.Join(append([]string{"PLAINTEXT://" + addr, "CONTROLLER://" + controller},
		setup.Listeners...), ",")
	props["controller.listener.names"] = "CONTROLLER"
	maps.Copy(props, quorum)
	props["log.dirs"] = filepath.Join(setup.Dir, "logs")
	maps.Copy(props, setup.Overrides)
	config := filepath.Join(setup.Dir, "server.properties")
	return config, writeProperties(config, props)
}

// launch starts a process of a copy of the node, and does not wait until it responds.
func launch(ctx context.Context, n local.Node) (*Kafka, error) {
	if err := n.Start(); err != nil {
		return nil, err
	}
	context.AfterFunc(ctx, func() { _ = n.Kill() }) // the caller has given up, and takes no error
	return &Kafka{&n}, nil
}

// Addr returns host:port of the listener for clients.
func (k *Kafka) Addr() string { return k.node.Addr }

// Transport returns the transport for scripts.
func (k *Kafka) Transport() KafkaTCP { return KafkaTCP{TCP{k.node.Addr}, k.node.Controller} }

// Stop ends the process, if it is running, with SIGTERM. It kills one that takes too long.
func (k *Kafka) Stop() error {
	if !k.node.IsRunning() {
		return nil
	}
	return k.node.Stop()
}

// Kill ends the process with SIGKILL, like a crash.
func (k *Kafka) Kill() error { return k.node.Kill() }
