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

// awaitCleanup reports what find describes, unless it ends in time. A small run has no such phase.
func (a *Workload) awaitCleanup(timeout time.Duration, find func() string) {
	if !a.Conditions.Small && a.World.NewestImage() != nil {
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
				!a.mayKeep(n, name)
		})
	})
	a.awaitCleanup(cleanupTimeout, func() string { // a start would repeat a removal that has failed
		return a.findDirectory(func(n *world.Node, name string) bool { return n.HadDiskFailure() && a.isDue(n, name) })
	})
	return a.deleteAllRecords()
}

// mayKeep reports whether a node may keep the directory of a replica that it no longer has, because it cannot see
// that its metadata have taken the replica away.
func (a *Workload) mayKeep(n *world.Node, name string) bool {
	isSnapshot := func(file string) bool {
		return path.Ext(file) == ".checkpoint" && !strings.HasPrefix(path.Base(file), "00000000000000000000")
	}
	if a.Exempts(exemption.RestoreWhileRunning, a.RunsOnRestoredFiles(n)) {
		return true
	}
	if n.Incarnation() == 0 {
		return false
	}
	if a.Exempts(exemption.DeletionInSnapshot, slices.ContainsFunc(n.Disk().Paths(), isSnapshot)) {
		return true
	}
	removesID := func(f faults.Fault) bool {
		targets := []faults.Target{faults.Checkpoint, faults.PartitionDir, faults.LogDir}
		return f.On == n.Index() && f.Kind.DamagesFiles() && slices.Contains(targets, f.File.Target)
	}
	mayLackStorageMark := n.HadDiskFailure() && a.World.NewestImage().HasTopic(topicOf(name))
	return a.Exempts(exemption.UnknownDirectory, mayLackStorageMark || slices.ContainsFunc(a.Plan, removesID))
}

// topicOf returns the topic in the name of a partition's directory.
func topicOf(name string) string { return name[:max(strings.LastIndex(name, "-"), 0)] }

// checkCleanup checks that all reassignments end, and that the renamed directories of deleted topics are removed.
func (a *Workload) checkCleanup() error {
	a.awaitCleanup(cleanupTimeout, func() string {
		return cmp.Or(a.findReassignment(a.World.NewestImage()), a.findDirectory(a.isDue))
	})
	return nil
}

// isDue reports whether a directory is a renamed one that the node has to remove during the run.
func (a *Workload) isDue(n *world.Node, name string) bool {
	return strings.HasSuffix(name, "-delete") && a.ExpiresOnTime() &&
		!a.Exempts(exemption.DeleteDelay, strings.HasPrefix(name, hostile.OwnPrefix)) &&
		!a.Exempts(exemption.RestoreWhileRunning, a.RunsOnRestoredFiles(n))
}

// findReassignment describes a reassignment that is in progress; "" if there is none.
func (a *Workload) findReassignment(im *meta.Image) string {
	if im == nil {
		return "no node runs"
	}
	for t := range im.Topics() {
		for _, p := range t.Partitions {
			if len(p.Adding)+len(p.Removing) > 0 && !a.IsLost(&p) {
				return fmt.Sprintf("%s-%d is being reassigned, with replicas %v and ISR %v",
					t.Name, p.Index, p.Replicas, p.ISR)
			}
		}
	}
	return ""
}

// hasReplica reports whether a node is a replica of the partition with a directory name.
func hasReplica(im *meta.Image, n *world.Node, name string) bool {
	t := im.Topic(topicOf(name))
	return t != nil && slices.ContainsFunc(t.Partitions, func(p meta.Partition) bool {
		return logdir.DirName(t.Name, p.Index) == name && slices.Contains(p.Replicas, int32(n.Index())+1)
	})
}

// findDirectory describes the first directory of a partition that is left over; "" if there is none.
func (a *Workload) findDirectory(isLeftOver func(n *world.Node, name string) bool) string {
	for _, n := range a.World.Nodes() {
		for _, file := range n.Disk().Paths() {
			name := path.Base(path.Dir(file))
			isReplica := name != logdir.MetadataLog && !logdir.IsKeptLog(name) &&
				!strings.Contains(file, ".bak/") // a fault has renamed it
			if path.Ext(file) == ".log" && isReplica && isLeftOver(n, name) {
				return fmt.Sprintf("not-removed: node %d has %s, but no such replica", n.Index(), file)
			}
		}
	}
	return ""
}
