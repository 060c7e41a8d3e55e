package world

import (
	"time"

	"odradek/conformance"
)

// OracleCluster plays golden scripts for clusters (conformance.Cluster) against the nodes of a
// world.
type OracleCluster struct{ World *World }

// Pauses, in virtual time.
const (
	oraclePause       = 50 * time.Millisecond
	oracleReplayDelay = 500 * time.Millisecond // until all nodes have replayed a metadata change
)

// Node returns the transport to one node, numbered from 1.
func (c OracleCluster) Node(node int) conformance.Transport {
	return OracleTransport{World: c.World, Node: c.World.nodes[node-1]}
}

// Dial connects to the first node that runs.
func (c OracleCluster) Dial() (conformance.Conn, error) {
	for i, n := range c.World.nodes {
		if !n.Down() {
			return c.Node(i + 1).Dial()
		}
	}
	return nil, c.World.timeoutError("no node runs")
}

// Stop stops a node cleanly and waits for its end.
func (c OracleCluster) Stop(node int) error {
	w, n := c.World, c.World.nodes[node-1]
	n.Stop()
	if !w.Run(w.now+oracleWait, oracleEvents, n.Down) {
		return w.timeoutError("the node did not stop")
	}
	return nil
}

// Kill ends a node's process at once.
func (c OracleCluster) Kill(node int) error {
	c.World.nodes[node-1].Kill()
	return nil
}

// Start starts a node that was stopped or killed, and waits until it accepts clients.
func (c OracleCluster) Start(node int) error {
	w, n := c.World, c.World.nodes[node-1]
	n.Start()
	if !w.Run(w.now+oracleWait, oracleEvents, n.Up) {
		return w.timeoutError("the node does not accept clients")
	}
	return nil
}

// Pause lets some virtual time pass.
func (c OracleCluster) Pause() { c.World.RunFor(oraclePause) }

// WaitForMetadata implements conformance.MetadataWaiter.
func (c OracleCluster) WaitForMetadata() error {
	c.World.RunFor(oracleReplayDelay)
	return c.World.crash
}
