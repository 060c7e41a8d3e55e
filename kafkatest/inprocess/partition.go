package inprocess

import (
	"time"

	"odradek/faults"
	"odradek/kafkatest/internal/network"
)

// Block blocks each direction between two sides that isBlocked selects, until unblock or Heal is called.
// A side is a node, or faults.Clients.
func (c *Cluster) Block(isBlocked func(from, to int) bool) (unblock func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	unblock = c.network.Block(c.links(func(l network.Link) bool { return isBlocked(l.From, l.To) }))
	c.epoch.undo = append(c.epoch.undo, unblock)
	c.disconnectAdmin()
	return unblock
}

// lag delays the records that a node gets from its leaders, until end is called. Its metadata is not delayed.
func (c *Cluster) lag(node int, d time.Duration) (end func()) {
	return c.network.Delay(node, c.Addrs(), d)
}

// links returns selected links among the nodes and the clients.
func (c *Cluster) links(selects func(network.Link) bool) (links []network.Link) {
	for from := faults.Clients; from < len(c.nodes); from++ {
		for to := faults.Clients; to < len(c.nodes); to++ {
			if l := (network.Link{From: from, To: to}); from != to && selects(l) {
				links = append(links, l)
			}
		}
	}
	return links
}

// countReachable returns the number of nodes to which a node has links in both directions, itself included.
func (c *Cluster) countReachable(n *node) (count int) {
	for id := range c.nodes {
		if c.network.Connects(n.id, id) {
			count++
		}
	}
	return count
}
