package local

import (
	"math/rand/v2"
	"strconv"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/machine"
	"odradek/node/meta"
)

// Node is the event loop of machine 0, with the settings, the metadata and the phase of the node.
type Node struct {
	*machine.Machine
	Config *config.Broker // without dynamic settings
	Image  *meta.Image    // the committed metadata; only the metadata log changes it
	Rand   *rand.Rand     // for all random values
	Shards int            // number of shards; 0 on a node that is not a broker

	hasStarted     bool
	isShuttingDown bool
	hasStopped     bool
}

// ID returns node.id.
func (n *Node) ID() int32 { return n.Config.NodeID }

// Broker returns the last registration of this node, or nil.
func (n *Node) Broker() *meta.Broker { return n.Image.Broker(n.ID()) }

// DynamicConfigs returns the dynamic settings that were made for this node alone.
func (n *Node) DynamicConfigs() map[string]string {
	return n.Image.Configs(meta.ResourceBroker, strconv.Itoa(int(n.ID()))).Map()
}

// EffectiveConfig returns the configuration with all dynamic settings.
func (n *Node) EffectiveConfig() *config.Broker {
	return n.Config.WithDynamic(n.Image.Configs(meta.ResourceBroker, "").Map(), n.DynamicConfigs())
}

// TopicConfig returns the configuration of a topic on this node.
func (n *Node) TopicConfig(name string) config.Topic {
	return n.EffectiveConfig().Topic(n.Image.Configs(meta.ResourceTopic, name).Map())
}

// Broadcast sends a message to all shards.
func (n *Node) Broadcast(message any) {
	for i := range n.Shards {
		n.Out.Send(i+1, message)
	}
}

// SetStarted records that the node has caught up with the metadata log, and starts its shards.
func (n *Node) SetStarted() { n.hasStarted = true }

// HasStarted reports whether SetStarted was called.
func (n *Node) HasStarted() bool { return n.hasStarted }

// BeginShutdown records that the node was requested to shut down.
func (n *Node) BeginShutdown() { n.isShuttingDown = true }

// IsShuttingDown reports whether BeginShutdown was called.
func (n *Node) IsShuttingDown() bool { return n.isShuttingDown }

// Stop ends the node with the effect env.Stopped. Only the first call counts.
func (n *Node) Stop(err error) {
	if !n.hasStopped {
		n.hasStopped = true
		n.Out.Emit(env.Stopped{Err: err})
	}
}

// HasStopped reports whether Stop was called.
func (n *Node) HasStopped() bool { return n.hasStopped }

// IsEnding reports whether the node is shutting down or has stopped.
func (n *Node) IsEnding() bool { return n.isShuttingDown || n.hasStopped }
