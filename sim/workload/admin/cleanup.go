package admin

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"odradek/faults"
	"odradek/node/logdir"
	"odradek/node/meta"
	"odradek/sim/exemption"
	"odradek/sim/hostile"
	"odradek/sim/world"
)

// How long after the faults a reassignment or a removal may take.
const (
	renameTimeout  = 10 * time.Second
	cleanupTimeout = 100 * time.Second
)

// awaitCleanup reports what find describes, unless it ends in time. A node that has lost storage or metadata may keep
// directories for the operator. A small run has no such phase.
func (a *Workload) awaitCleanup(timeout time.Duration, find func() string) {
	if !a.Conditions.Small && a.KeepsStorage() && a.World.NewestImage() != nil {
		a.Eventually(timeout, find)
	}
}

// beforeRestart checks that a process that has seen all changes has deleted the replicas that it no longer has.
func (a *Workload) beforeRestart() error {
	a.awaitCleanup(renameTimeout, func() string {
		im := a.World.NewestImage()
		return a.findDirectory(func(n *world.Node, name string) bool {
			return im != nil && !strings.HasSuffix(name, "-delete") && !hasReplica(im, n, name) &&
				!a.Exempts(exemption.StrayDirectory, strings.HasSuffix(name, "-stray")) &&
				!a.mayHaveMissedDeletion(n)
		})
	})
	return a.deleteAllRecords()
}

// mayHaveMissedDeletion reports whether a start of a node may have left the directory of a deleted replica.
func (a *Workload) mayHaveMissedDeletion(n *world.Node) bool {
	isSnapshot := func(file string) bool {
		return path.Ext(file) == ".checkpoint" && !strings.HasPrefix(path.Base(file), "00000000000000000000")
	}
	isDiskError := func(f faults.Fault) bool {
		return f.Kind.OnDir() || f.Kind.DamagesFiles() || slices.Contains([]faults.Kind{
			faults.EIOSync, faults.EIOWrite, faults.EIORead, faults.EIO, faults.EIOLate,
			faults.NoSpace, faults.DiskFull, faults.SpaceLimit,
		}, f.Kind)
	}
	return n.Incarnation() > 0 &&
		(a.Exempts(exemption.DeletionInSnapshot, slices.ContainsFunc(n.Disk().Paths(), isSnapshot)) ||
			a.Exempts(exemption.InterruptedDeletion, slices.ContainsFunc(a.Plan, isDiskError)))
}

// checkCleanup checks that all reassignments end, and that the renamed directories of deleted topics are removed.
func (a *Workload) checkCleanup() error {
	a.awaitCleanup(cleanupTimeout, func() string {
		isDue := func(_ *world.Node, name string) bool {
			return strings.HasSuffix(name, "-delete") && a.ExpiresOnTime() &&
				!a.Exempts(exemption.DeleteDelay, strings.HasPrefix(name, hostile.OwnPrefix))
		}
		return cmp.Or(findReassignment(a.World.NewestImage()), a.findDirectory(isDue))
	})
	return nil
}

// findReassignment describes a reassignment that is in progress; "" if there is none.
func findReassignment(im *meta.Image) string {
	if im == nil {
		return "no node runs"
	}
	for t := range im.Topics() {
		for _, p := range t.Partitions {
			if len(p.Adding)+len(p.Removing) > 0 {
				return fmt.Sprintf("%s-%d is being reassigned, with replicas %v and ISR %v",
					t.Name, p.Index, p.Replicas, p.ISR)
			}
		}
	}
	return ""
}

// hasReplica reports whether a node is a replica of the partition with a directory name.
func hasReplica(im *meta.Image, n *world.Node, name string) bool {
	t := im.Topic(name[:max(strings.LastIndex(name, "-"), 0)])
	return t != nil && slices.ContainsFunc(t.Partitions, func(p meta.Partition) bool {
		return logdir.DirName(t.Name, p.Index) == name && slices.Contains(p.Replicas, int32(n.Index())+1)
	})
}

// findDirectory describes the first directory of a partition that is left over; "" if there is none.
func (a *Workload) findDirectory(isLeftOver func(n *world.Node, name string) bool) string {
	for _, n := range a.World.Nodes() {
		for _, file := range n.Disk().Paths() {
			name := path.Base(path.Dir(file))
			if path.Ext(file) == ".log" && name != "__cluster_metadata-0" && isLeftOver(n, name) {
				return fmt.Sprintf("not-removed: node %d has %s, but no such replica", n.Index(), file)
			}
		}
	}
	return ""
}
