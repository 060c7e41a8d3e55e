package world

import (
	"odradek/node/env"
)

// This file has what an operator does with a node, apart from starting and stopping it.

// Hold keeps the node from starting until Release. It does not end a running process.
func (n *Node) Hold() { n.isHeld = true }

// Release ends Hold, and starts the node.
func (n *Node) Release() {
	n.isHeld = false
	n.Start()
}

// SetAddr gives a listener another address. New connections to the old one fail.
func (n *Node) SetAddr(listener, addr string) {
	delete(n.w.addrs, n.Addr(listener))
	if n.movedAddrs == nil {
		n.movedAddrs = map[string]string{}
	}
	n.movedAddrs[listener], n.w.addrs[addr] = addr, address{n, listener}
}

// IsHeld reports whether an operator keeps the node from starting, for example to run a tool on its files.
func (n *Node) IsHeld() bool { return n.isHeld }

// RunTool starts a process with one machine on a node that is held and down. Faults hit it like any other.
func (n *Node) RunTool(tool env.Machine) {
	serve := n.newMachines
	n.newMachines = func(Boot) []env.Machine { return []env.Machine{tool} }
	n.Release()
	n.newMachines, n.isHeld = serve, true
}

// BackUp copies a directory. restore replaces its contents by the copy; the node must be down then.
func (n *Node) BackUp(dir string) (restore func()) {
	copied := n.disk.tree.find(dir, false).backup()
	return func() {
		n.metadataLosses++
		n.disk.Empty(dir)
		n.disk.restore(dir, copied)
		n.disk.syncTree()
	}
}
