package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"odradek/maelstrom"
	"odradek/node/broker"
	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/host"
	"odradek/node/host/memory"
)

// maelstromCmd runs a node under Maelstrom: all its network traffic goes over standard input and
// output.
type maelstromCmd struct {
	Data       string        `help:"Data directory; each node has a subdirectory. Without it, data is kept in memory." placeholder:"DIR"`
	AckTimeout time.Duration `help:"Close a connection if the other node does not acknowledge within this time." default:"${ack_timeout}"`
	StartDelay time.Duration `help:"Send nothing to other nodes for this long after init: Maelstrom aborts if a message goes to a node that has not joined its network yet." default:"300ms"`
	Shards     int           `help:"Number of shards of the node." default:"2"`
	Override   []string      `help:"Property that overrides the command's own configuration, key=value. Repeatable." placeholder:"KEY=VALUE" sep:"none"`
	Verbose    bool          `help:"Log to standard error at debug level."`
}

// Ports of each node in Maelstrom's network.
const (
	brokerPort     = 9092
	controllerPort = 9093
)

// Help returns the text of --help above the flags.
func (*maelstromCmd) Help() string {
	return `Maelstrom starts this command once for each node, and exchanges messages with it as lines of JSON
on standard input and output. The workloads are echo, kafka and lin-kv. See maelstrom/README.md.

Examples:

  make maelstrom SEEDS=1      in a clone of Odradek: the same workloads, without Java
  maelstrom test -w kafka --bin bin/odradek --node-count 3 --concurrency 2n \
      --nemesis partition -- maelstrom`
}

// maelstromUsage is for a person who starts the command by hand.
const maelstromUsage = `This node waits for Maelstrom's messages on standard input,
one JSON object per line. The first must be:

  {"src":"c1","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1","node_ids":["n1"]}}

Ctrl-D ends it. "odradek maelstrom --help" shows how to run a whole test.
`

// Run serves until the input ends.
func (c *maelstromCmd) Run() error {
	if isTerminal(os.Stdin) {
		fmt.Fprint(os.Stderr, maelstromUsage)
	}
	node, err := maelstrom.Join(os.Stdin, os.Stdout, c.AckTimeout, func(text string) { logLine(env.Warn, text) })
	if errors.Is(err, io.EOF) {
		return nil // the input ended before init
	}
	if err != nil {
		return err
	}
	settings, err := c.brokerConfig(node)
	if err != nil {
		return err
	}
	machines, err := broker.New(settings, newRand())
	if err != nil {
		return err
	}
	return c.serve(node, c.nodeHostConfig(settings, node), machines)
}

// serve runs the broker and answers Maelstrom's clients. It returns when the input ends or the
// broker exits.
func (c *maelstromCmd) serve(node *maelstrom.Node, cfg host.Config, machines []env.Machine) error {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	exited := make(chan error, 1)
	go func() {
		startDelay := time.NewTimer(c.StartDelay)
		defer startDelay.Stop()
		select {
		case <-startDelay.C:
			exited <- host.Run(ctx, cfg, machines)
		case <-ctx.Done():
			exited <- nil
		}
	}()
	service := maelstrom.NewService(node, brokerPort)
	served := make(chan error, 1)
	go func() { served <- node.Serve(ctx, service.Handlers()) }()
	select {
	case err := <-exited:
		return fmt.Errorf("the broker exited: %w", err)
	case err := <-served:
		service.Close()
		cancel()
		if late := <-exited; late != nil { // the other nodes are unreachable now, so a clean shutdown may fail
			logLine(env.Warn, late.Error())
		}
		return err
	}
}

func (c *maelstromCmd) brokerConfig(n *maelstrom.Node) (*config.Broker, error) {
	var voters []string
	for i, id := range n.Nodes {
		voters = append(voters, fmt.Sprintf("%d@%s:%d", i+1, id, controllerPort))
	}
	replicas := maelstrom.ReplicationFactor(len(n.Nodes))
	settings := []config.Setting{
		{Key: "node.id", Value: fmt.Sprint(slices.Index(n.Nodes, n.ID) + 1)},
		{Key: "process.roles", Value: "broker,controller"},
		{Key: "controller.quorum.voters", Value: strings.Join(voters, ",")},
		{Key: "controller.listener.names", Value: "CONTROLLER"},
		{
			Key:   "listeners",
			Value: fmt.Sprintf("PLAINTEXT://%s:%d,CONTROLLER://%s:%d", n.ID, brokerPort, n.ID, controllerPort),
		},
		{Key: "log.dirs", Value: filepath.Join(c.Data, n.ID)},
		{Key: "num.shards", Value: fmt.Sprint(c.Shards)},
		{Key: "min.insync.replicas", Value: fmt.Sprint(replicas/2 + 1)},
		{Key: "offsets.topic.replication.factor", Value: fmt.Sprint(replicas)},
		{Key: "offsets.topic.num.partitions", Value: "3"},
		{Key: "transaction.state.log.num.partitions", Value: "3"},
		{Key: "offsets.commit.timeout.ms", Value: "2000"},
		{Key: "broker.heartbeat.interval.ms", Value: "500"},
		{Key: "broker.session.timeout.ms", Value: "3000"},
		{Key: "replica.lag.time.max.ms", Value: "3000"},
	}
	var overrides []config.Setting
	for _, text := range c.Override {
		key, value, ok := strings.Cut(text, "=")
		if !ok {
			return nil, fmt.Errorf("override %q is not of the form key=value", text)
		}
		overrides = append(overrides, config.Setting{Key: key, Value: value})
	}
	b, _, err := config.Load(settings, overrides)
	return b, err
}

// nodeHostConfig returns the host configuration: real clock, Maelstrom's network, files in memory
// unless --data is given.
func (c *maelstromCmd) nodeHostConfig(b *config.Broker, n *maelstrom.Node) host.Config {
	cfg := hostConfig(b)
	cfg.Network, cfg.ShutdownTimeout = n.Network, time.Second
	cfg.OnReady = func([]net.Addr) { n.Ready() }
	if c.Data == "" {
		cfg.FileSystem = memory.New()
	}
	minimum := env.Warn
	if c.Verbose {
		minimum = env.Debug
	}
	cfg.Log = func(level env.Level, text string) {
		if level >= minimum {
			logLine(level, text)
		}
	}
	return cfg
}
