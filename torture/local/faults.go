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
	PowerCut  = "power-cut" // Kill, and all data that the node has not synced is lost, on ext4

	// These put the log directories on a fusedisk.Disk.
	LoseUnsynced = "lose-unsynced" // Kill, and all data and names that the node has not synced are lost
	TearWrites   = "tear-writes"   // the same, but a random part of them survives
	FailSync     = "fail-sync"     // syncs fail for a moment, and their data stays only in the cache; Heal restarts
	FlipBit      = "flip-bit"      // one bit of a segment changes under the running node, and stays so
)

var faultKinds = []string{
	Kill, Pause, Partition, Isolate, Delay, Stall, PowerCut, LoseUnsynced, TearWrites, FailSync, FlipBit,
}

func isNetworkFault(kind string) bool {
	return kind == Partition || kind == Isolate || kind == Delay || kind == Stall
}

// checkFaults returns an error if a kind is unknown or not possible on this machine.
func checkFaults(kinds []string) error {
	if slices.Contains(kinds, PowerCut) && slices.ContainsFunc(kinds, needsFUSE) {
		return errors.New("power-cut and the other faults of disks need different file systems; give each a run")
	}
	_, fuseErr := os.Stat("/dev/fuse")
	for _, kind := range kinds {
		switch {
		case !slices.Contains(faultKinds, kind):
			return fmt.Errorf("unknown fault %q: a local cluster has %s", kind, strings.Join(faultKinds, ", "))
		case kind != Kill && kind != Pause && runtime.GOOS != "linux":
			return fmt.Errorf("the fault %s needs Linux", kind)
		case (kind == PowerCut || needsFUSE(kind)) && os.Geteuid() != 0:
			return fmt.Errorf("the fault %s needs root, to mount a file system for each node", kind)
		case needsFUSE(kind) && fuseErr != nil:
			return fmt.Errorf("the fault %s needs FUSE (modprobe fuse, or give the container the device): %w",
				kind, fuseErr)
		}
	}
	return nil
}

// Inject starts a fault of these nodes at the same moment. Its kind must be in Setup.Faults. Data that a fault of the
// network holds back is delivered when the fault ends, even if the sender has closed its connection by then.
func (c *Cluster) Inject(ctx context.Context, kind string, ids []int32) (err error) {
	if isNetworkFault(kind) {
		c.network.setFault(kind, ids...)
		return nil
	}
	var nodes []*Node
	for _, id := range ids {
		nodes = append(nodes, c.Nodes[id-1])
	}
	if needsFUSE(kind) {
		return c.injectDiskFault(ctx, kind, nodes)
	}
	suspend(nodes)
	if kind == Pause {
		return nil
	}
	for _, n := range nodes {
		if kind == PowerCut {
			err = errors.Join(err, shutDownFileSystem(n.Data))
		}
	}
	return errors.Join(err, kill(nodes))
}

func suspend(nodes []*Node) {
	for _, n := range nodes {
		_ = n.Signal(syscall.SIGSTOP) // Err reports a process that has exited
	}
}

func kill(nodes []*Node) (err error) {
	for _, n := range nodes {
		n.needsRestart = n.IsRunning()
		err = errors.Join(err, n.Kill())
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
	case n.needsRestart && kind == PowerCut:
		if err := n.disk.powerOn(); err != nil {
			return err
		}
		return c.start(n)
	case n.needsRestart:
		if err := n.Kill(); err != nil { // it may have survived FailSync
			return err
		}
		return c.start(n)
	}
	return nil
}

// Err returns an error, with the end of the log, if a node has exited although no fault explains that.
func (c *Cluster) Err() error {
	for _, n := range c.Nodes {
		if err := n.Err(); err != nil && !n.needsRestart {
			return err
		}
	}
	return nil
}
