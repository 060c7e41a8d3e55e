package local

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"
	"syscall"
)

// The kinds of faults.
const (
	Kill      = "kill"      // SIGKILL; the page cache survives
	Pause     = "pause"     // SIGSTOP
	Partition = "partition" // no data passes between these nodes and the others; clients reach all
	Isolate   = "isolate"   // no data passes between a node and any other node or client
	Delay     = "delay"     // all data from and to a node is late
	Stall     = "stall"     // the open connections of clients to a node hang, but new ones work
	PowerCut  = "power-cut" // Kill, and all data that the node has not synced is lost
)

var faultKinds = []string{Kill, Pause, Partition, Isolate, Delay, Stall, PowerCut}

func isNetworkFault(kind string) bool {
	return kind == Partition || kind == Isolate || kind == Delay || kind == Stall
}

// checkFaults returns an error if a kind is unknown or not possible on this machine.
func checkFaults(kinds []string) error {
	for _, kind := range kinds {
		switch {
		case !slices.Contains(faultKinds, kind):
			return fmt.Errorf("unknown fault %q: a local cluster has %s", kind, strings.Join(faultKinds, ", "))
		case kind != Kill && kind != Pause && runtime.GOOS != "linux":
			return fmt.Errorf("the fault %s needs Linux", kind)
		case kind == PowerCut && os.Geteuid() != 0:
			return errors.New("the fault power-cut needs root, to mount a disk image for each node")
		}
	}
	return nil
}

// Inject starts a fault of these nodes at the same moment. Its kind must be in Setup.Faults. Data that a fault of the
// network holds back is delivered when the fault ends, even if the sender has closed its connection by then.
func (c *Cluster) Inject(_ context.Context, kind string, ids []int32) (err error) {
	if isNetworkFault(kind) {
		c.network.setFault(kind, ids...)
		return nil
	}
	for _, id := range ids {
		_ = c.Nodes[id-1].Signal(syscall.SIGSTOP) // Err reports a process that has exited
	}
	if kind == Pause {
		return nil
	}
	for _, id := range ids {
		if kind == PowerCut {
			err = errors.Join(err, shutDownFileSystem(c.Nodes[id-1].Data))
		}
	}
	for _, id := range ids {
		c.Nodes[id-1].isKilled = c.Nodes[id-1].IsRunning()
		err = errors.Join(err, c.Nodes[id-1].Kill())
	}
	return err
}

// Heal ends the fault of a node. It does not wait until a new process is ready, which may need other nodes.
func (c *Cluster) Heal(_ context.Context, kind string, id int32) error {
	n := c.Nodes[id-1]
	switch {
	case isNetworkFault(kind):
		c.network.setFault("", id)
	case kind == Pause:
		_ = n.Signal(syscall.SIGCONT) // Err reports a process that has exited
	case n.isKilled && kind == PowerCut:
		if err := n.disk.powerOn(); err != nil {
			return err
		}
		return c.start(n)
	case n.isKilled:
		return c.start(n)
	}
	return nil
}

// Err returns an error, with the end of the log, if a node has exited although no fault killed it.
func (c *Cluster) Err() error {
	for _, n := range c.Nodes {
		if err := n.Err(); err != nil && !n.isKilled {
			return err
		}
	}
	return nil
}
