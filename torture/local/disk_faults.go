package local

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"syscall"
	"time"

	"odradek/internal/fusedisk"
)

// A fault of syncs waits for the first one, and then lasts for syncFaultLength, so that it hits all busy files.
const (
	firstSyncTimeout = 5 * time.Second
	syncFaultLength  = 500 * time.Millisecond
)

func needsFUSE(kind string) bool {
	return kind == LoseUnsynced || kind == TearWrites || kind == FailSync || kind == FlipBit
}

// mountFUSE moves the log directory into memory. All that it has by now is durable.
func (n *Node) mountFUSE() (err error) {
	if err := os.MkdirAll(n.Data, 0o755); err != nil {
		return err
	}
	n.fuse, err = fusedisk.Mount(n.Data, fusedisk.Options{})
	return err
}

// unmountFUSE leaves the files, as the node last saw them, in the log directory.
func (n *Node) unmountFUSE() error {
	d := n.fuse
	if d == nil {
		return nil
	}
	n.fuse = nil
	if err := d.Unmount(); err != nil {
		return err
	}
	if err := os.RemoveAll(n.Data); err != nil {
		return err
	}
	return d.State().Save(n.Data)
}

// injectDiskFault carries out a fault that needs FUSE.
func (c *Cluster) injectDiskFault(ctx context.Context, kind string, nodes []*Node) (err error) {
	switch kind {
	case FlipBit:
		for _, n := range nodes {
			err = errors.Join(err, c.flipBit(n))
		}
	case FailSync:
		for _, n := range nodes {
			n.needsRestart = n.IsRunning()
			defer n.fuse.Heal()
		}
		c.disturbSyncs(ctx, nodes, fusedisk.Fault{Err: syscall.EIO})
	default:
		// A broker that syncs at once has unsynced data only for a moment, which a cut at a random time would miss.
		c.disturbSyncs(ctx, nodes, fusedisk.Fault{Hang: true})
		suspend(nodes)
		err = kill(nodes)
		for _, n := range nodes {
			cut := fusedisk.Cut{}
			if kind == TearWrites {
				cut = fusedisk.Mixture(rand.Uint64())
			}
			err = errors.Join(err, n.fuse.PowerCut(cut))
		}
	}
	return err
}

// disturbSyncs gives all syncs of the nodes a fault, and returns when it has had its effect. The fault stays active.
func (c *Cluster) disturbSyncs(ctx context.Context, nodes []*Node, fault fusedisk.Fault) {
	fault.Kinds = fusedisk.Sync | fusedisk.SyncDir
	var active []*fusedisk.ActiveFault
	for _, n := range nodes {
		active = append(active, n.fuse.Inject(fault))
	}
	ctx, cancel := context.WithTimeout(ctx, firstSyncTimeout)
	defer cancel()
	for _, f := range active {
		select {
		case <-f.Hit():
		case <-ctx.Done():
		}
	}
	time.Sleep(syncFaultLength)
	for i, f := range active {
		select {
		case <-f.Hit():
		default:
			c.logf("node %d: no sync was hit, because it has begun none", nodes[i].ID)
		}
	}
}

func (c *Cluster) flipBit(n *Node) error {
	path, offset, err := n.fuse.FlipBit(rand.Uint64(), isSegment)
	if err != nil {
		return fmt.Errorf("node %d: %w", n.ID, err)
	}
	c.logf("node %d: flipped a bit in byte %d of %s", n.ID, offset, path)
	return nil
}

// isSegment reports whether a file has the records of a topic. If another one is damaged, a correct broker may refuse
// to start until an operator has helped it.
func isSegment(path string) bool {
	return strings.HasSuffix(path, ".log") && !strings.HasPrefix(path, "__cluster_metadata")
}

func (c *Cluster) logf(format string, args ...any) {
	if c.onFault != nil {
		c.onFault(fmt.Sprintf(format, args...))
	}
}
