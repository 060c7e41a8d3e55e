package inprocess

import (
	"fmt"

	"odradek/kafkatest/internal/network"
	"odradek/node/host/memory"
)

// node is a machine. Cluster.mu protects the fields that change.
type node struct {
	id   int
	addr string
	disk *memory.Disk
	port *clientPort // nil with Config.NoSockets

	process  *process // the last one; nil: none yet
	isEnding bool     // that process was killed or shut down
	powerOn  func()   // not nil while the node has no power
}

// isUp reports whether the node has a process that is not ending.
func (n *node) isUp() bool { return n.process != nil && !n.isEnding && !isClosed(n.process.exited) }

// CheckNode returns an error if the cluster has no such node. The other methods require an existing one.
func (c *Cluster) CheckNode(id int) error {
	if id < 0 || id >= len(c.nodes) {
		return fmt.Errorf("there is no node %d: the nodes are numbered from 0 to %d", id, len(c.nodes)-1)
	}
	return nil
}

// Kill ends the process of a node at once. Its connections are reset, and its files keep unsynced data.
func (c *Cluster) Kill(id int) { c.kill(c.nodes[id], false) }

// PowerCut ends a node at once. Its files lose unsynced data, and its connections are silent until Restart.
func (c *Cluster) PowerCut(id int) { c.kill(c.nodes[id], true) }

func (c *Cluster) kill(n *node, losesPower bool) {
	p := c.change(n, func(p *process) {
		if !losesPower {
			n.port.close()
		} else if n.powerOn == nil {
			n.powerOn = c.network.Block(c.links(func(l network.Link) bool { return l.From == n.id || l.To == n.id }))
		}
		n.isEnding = true
		p.kill()
	})
	if p != nil {
		<-p.exited
	}
}

// Stop shuts a node down cleanly, and waits until it has ended.
func (c *Cluster) Stop(id int) {
	n := c.nodes[id]
	p := c.change(n, func(p *process) {
		n.port.close()
		n.isEnding = true
		p.resume()
		p.shutdown()
	})
	<-p.exited
}

// Pause stops the process of a node like SIGSTOP, until resume is called. Pauses may overlap.
func (c *Cluster) Pause(id int) (resume func()) {
	p := c.change(c.nodes[id], func(p *process) { p.addPauses(1) })
	return func() { p.addPauses(-1) }
}

// Resume ends all pauses of a node.
func (c *Cluster) Resume(id int) { c.change(c.nodes[id], (*process).resume) }

// change applies a change to the last process of a node, if there is one, and returns the process.
func (c *Cluster) change(n *node, apply func(*process)) *process {
	c.mu.Lock()
	defer c.mu.Unlock()
	if n.process != nil {
		apply(n.process)
		c.disconnectAdmin()
	}
	return n.process
}

// Restart starts a node that is down, with its disk and its address. It does not wait until the node is ready.
func (c *Cluster) Restart(id int) error {
	n := c.nodes[id]
	for {
		ending, err := c.startUnlessEnding(n)
		if err != nil {
			return fmt.Errorf("start node %d: %w", id, err)
		}
		if ending == nil {
			return nil
		}
		<-ending.exited
	}
}

// startUnlessEnding starts a node that is down, or returns the process that has to exit before.
func (c *Cluster) startUnlessEnding(n *node) (ending *process, _ error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if n.isUp() || c.isClosed {
		return nil, nil
	}
	if n.process != nil && !isClosed(n.process.exited) {
		return n.process, nil
	}
	if n.powerOn != nil {
		n.disk.PowerCut()
		n.powerOn()
		n.powerOn = nil
	}
	p, err := c.startProcess(n)
	if err != nil {
		return nil, err
	}
	n.process, n.isEnding = p, false
	return nil, c.openPort(n)
}

// IsUp reports whether a node runs, paused or not.
func (c *Cluster) IsUp(id int) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.nodes[id].isUp()
}

// HasFault reports whether a node is down or paused, or a link is blocked.
func (c *Cluster) HasFault() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, n := range c.nodes {
		if isPaused, _ := n.process.state(); isPaused || !n.isUp() || c.countReachable(n) < len(c.nodes) {
			return true
		}
	}
	return false
}
