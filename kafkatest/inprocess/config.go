package inprocess

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"odradek/node/config"
	"odradek/node/env"
)

// MaxNodes is the size of the largest cluster.
const MaxNodes = 15

// Config describes a cluster. Its functions are called from many goroutines, until Close returns.
type Config struct {
	Nodes      int
	Properties []string // lines of server.properties, for all nodes
	Port       int      // of node 0 on 127.0.0.1; the others use the ports after it. 0: free ports
	NoSockets  bool     // clients connect only with Cluster.Dial

	ExemptClients []string // client ids that trigger no faults, and to which no fault of a request applies

	Log     func(text string)                            // plans, and faults when they happen
	NodeLog func(node int, level env.Level, text string) // messages of the nodes
	OnError func(error)                                  // a fault of a plan could not be carried out
}

// reservedKeys are the properties that a cluster cannot take from its user.
var reservedKeys = []string{
	"node.id", "broker.id", "process.roles", "listeners", "advertised.listeners", "listener.security.protocol.map",
	"inter.broker.listener.name", "security.inter.broker.protocol", "controller.listener.names",
	"controller.quorum.voters", "controller.quorum.bootstrap.servers", "odradek.http.address",
}

// controllerAddr returns the address of a controller. It exists only in the network in memory.
func controllerAddr(node int) string { return fmt.Sprintf("127.0.0.2:%d", 100+node) }

// defaults returns the properties of a node. Groups and transactions start at once, a topic survives the
// loss of a node, and a silent node is replaced within seconds.
func (c *Cluster) defaults(node int) []string {
	var voters []string
	for i := range c.nodes {
		voters = append(voters, fmt.Sprintf("%d@%s", i, controllerAddr(i)))
	}
	replicas := min(len(c.nodes), 3)
	inSync := max(replicas-1, 1)
	return []string{
		fmt.Sprint("node.id=", node), "process.roles=broker,controller", "log.dirs=data", "odradek.reserve.bytes=0",
		"listeners=PLAINTEXT://" + c.nodes[node].addr + ",CONTROLLER://" + controllerAddr(node),
		"controller.listener.names=CONTROLLER", "controller.quorum.voters=" + strings.Join(voters, ","),
		"offsets.topic.num.partitions=1", "transaction.state.log.num.partitions=1",
		"share.coordinator.state.topic.num.partitions=1", fmt.Sprint("share.coordinator.state.topic.min.isr=", inSync),
		"group.initial.rebalance.delay.ms=0", "group.min.session.timeout.ms=100",
		fmt.Sprint("default.replication.factor=", replicas),
		fmt.Sprint("min.insync.replicas=", inSync), fmt.Sprint("transaction.state.log.min.isr=", inSync),
	}
}

// failoverDefaults are for clusters in which another node can take over.
var failoverDefaults = []string{
	"broker.heartbeat.interval.ms=500", "broker.session.timeout.ms=3000", "replica.lag.time.max.ms=3000",
}

// loadConfig returns the configuration of a node.
func (c *Cluster) loadConfig(node int) (*config.Broker, []config.Warning, error) {
	defaults := c.defaults(node)
	if len(c.nodes) > 1 {
		defaults = append(defaults, failoverDefaults...)
	}
	settings, settingsErr := config.Parse(strings.Join(defaults, "\n"))
	overrides, overridesErr := config.Parse(strings.Join(c.cfg.Properties, "\n"))
	if err := errors.Join(settingsErr, overridesErr); err != nil {
		return nil, nil, err
	}
	for _, s := range overrides {
		if slices.Contains(reservedKeys, s.Key) {
			return nil, nil, fmt.Errorf("remove the property %s: this cluster sets ids, roles and listeners", s.Key)
		}
	}
	return config.Load(settings, overrides)
}
