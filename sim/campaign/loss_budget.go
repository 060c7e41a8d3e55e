package campaign

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"odradek/faults"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/storage/manifest"
	"odradek/sim/cluster"
	"odradek/sim/exemption"
	"odradek/sim/hostile"
	"odradek/sim/workload/driver"
	"odradek/sim/world"
)

// LossBudget delays faults that lose storage until the guarantees cover them:
//
//	         fewer than MaxNodes have lost storage: allowed
//	a fault ------------------------------------------------> lost --> all replicas in sync: none is lost
//	         otherwise it waits
//
// If the limits name a HealthyNode, all losses happen at one time, while all replicas are in
// sync. Until that is so again the healthy node must stay in the ISR or ELR of every partition;
// if it does not, the run has exceeded the budget. If the limits name an OutsideISR node, the
// losses wait until this node is outside every ISR.
type LossBudget struct {
	w         *world.World
	params    Params
	clients   *driver.Driver
	limits    LossLimits
	lostNodes map[int]bool // indexes of nodes that lost storage since all replicas were last in sync
	// nodes whose metadata do not show whether they have recovered the lost records
	truncatedNodes      map[int]bool
	incarnations        map[int]env.UUID // by node index: the process that was registered when the node lost storage
	lossTime            time.Duration
	count               int
	incompleteAt        time.Duration // when a replica was last found to lack records; 0: never
	healthyNodeRequired bool          // storage was lost and not all replicas are in sync again
	violation           string
}

// NewLossBudget returns a LossBudget that decides on the losses of a world from now on.
func NewLossBudget(w *world.World, k Params, clients *driver.Driver) *LossBudget {
	l := &LossBudget{
		w: w, params: k, clients: clients, limits: k.Losses,
		lostNodes: map[int]bool{}, truncatedNodes: map[int]bool{}, incarnations: map[int]env.UUID{},
	}
	w.AllowLoss = l.allow
	if k.Losses.DamagedFiles {
		w.IsDamaged = func(n *world.Node) bool { return l.lostNodes[n.Index()] }
		w.NothingDeleted = k.Workload.Retention == 0
	}
	return l
}

// RestartableNodes returns the nodes that may be restarted now: all, but not the healthy one while another has yet
// to copy records from it, or to find out that it lacks some. A restart may take it out of an ISR.
func (l *LossBudget) RestartableNodes() []*world.Node {
	l.checkHealthyNode()
	isNeeded := func(n *world.Node) bool { return l.healthyNodeRequired && n.Index() == l.limits.HealthyNode-1 }
	return slices.DeleteFunc(slices.Clone(l.w.Nodes()), isNeeded)
}

// Result returns how often a node lost storage, and why that was more than the campaign allows; "" if it was not.
func (l *LossBudget) Result() (losses int, excess string) {
	l.checkHealthyNode()
	return l.count, l.violation
}

// allow reports whether a fault that loses storage may happen now, and counts the loss if so.
func (l *LossBudget) allow(f faults.Fault) bool {
	if l.params.isSameDamage(f) {
		return true
	}
	if f.DamagesQuorum() {
		return !l.w.Exempts(exemption.QuorumMajority, !quorumKeepsAll(l.w, l.params.Cluster.Voters(), f))
	}
	im := l.w.NewestImage()
	n := l.w.Nodes()[f.On]
	isRestored := f.File.Action == faults.Restore
	if l.w.Exempts(exemption.CurrentStorageMark, isRestored && hasCurrentStorageMark(n, f, im)) ||
		l.w.Exempts(exemption.LastSecond, (isRestored || removesRecords(f)) && !hasCurrentManifest(n)) {
		return false
	}
	isSpent := l.spend(f, im)
	return !l.w.Exempts(exemption.LossBudget, !isSpent)
}

// spend counts a loss if the limits allow it, and reports whether they do. im is the newest metadata, or nil.
func (l *LossBudget) spend(f faults.Fault, im *meta.Image) bool {
	now := l.w.Now()
	switch {
	case l.limits == LossLimits{} || (l.count > 0 && l.lossTime == now && l.limits.HealthyNode+l.limits.OutsideISR > 0):
	case im == nil:
		return false
	case l.limits.OutsideISR > 0:
		if l.count > 0 || !l.isOutsideISR(im) {
			return false
		}
	case l.isFullyReplicated(im):
		clear(l.lostNodes)
		maps.Copy(l.lostNodes, l.truncatedNodes)
	case l.limits.HealthyNode > 0:
		return false
	}
	if l.limits.MaxNodes > 0 && !l.lostNodes[f.On] && len(l.lostNodes) >= l.limits.MaxNodes {
		return false
	}
	l.lossTime = now
	l.lostNodes[f.On] = true
	if im != nil && im.Broker(int32(f.On)+1) != nil {
		l.incarnations[f.On] = im.Broker(int32(f.On) + 1).Incarnation
	}
	if f.Kind == faults.Chop {
		l.truncatedNodes[f.On] = true
	}
	l.count++
	if l.limits.HealthyNode > 0 {
		l.healthyNodeRequired = true
		l.monitorHealthyNode()
	}
	return true
}

// hasCurrentManifest reports whether the process has served long enough to write its committed offsets
// to the manifest. Records that were in a journal of the previous process are not missed before that.
func hasCurrentManifest(n *world.Node) bool {
	return n.Uptime() > cluster.ManifestDelay
}

// removesRecords reports whether a fault damages files that have records.
func removesRecords(f faults.Fault) bool {
	return f.Kind.DamagesFiles() &&
		slices.Contains([]faults.Target{faults.Segment, faults.Segments, faults.PartitionDir}, f.File.Target)
}

// hasCurrentStorageMark reports whether the copy from which a fault restores has the storage mark that the
// controller knows. The node cannot recognize such a copy of a log directory as outdated.
func hasCurrentStorageMark(n *world.Node, f faults.Fault, im *meta.Image) bool {
	if im == nil || im.Broker(int32(f.On)+1) == nil {
		return true
	}
	storageMark := im.Broker(int32(f.On) + 1).StorageMark
	return slices.ContainsFunc(n.Disk().LogDirs(), func(dir string) bool {
		file, wasCopied := n.BackupOf(dir+"/"+manifest.FileName, f.File.CopiedAt)
		return !wasCopied || bytes.Contains(file, storageMark[:])
	})
}

const monitorInterval = 5 * time.Millisecond

// monitorHealthyNode calls checkHealthyNode regularly until all replicas are in sync again.
func (l *LossBudget) monitorHealthyNode() {
	l.checkHealthyNode()
	if l.healthyNodeRequired {
		l.w.After(monitorInterval, l.monitorHealthyNode)
	}
}

// checkHealthyNode records a violation of the budget if the healthy node has left the ISR and
// ELR of a partition while the others lack records. It is called once more when a run has
// failed: the Inspector may have ended the run at the very change.
func (l *LossBudget) checkHealthyNode() {
	im := l.w.NewestImage()
	if im == nil || !l.healthyNodeRequired {
		return
	}
	if l.isFullyReplicated(im) || l.violation != "" {
		l.healthyNodeRequired = false
		return
	}
	l.eachPartition(im, func(name string, p *meta.Partition) {
		if id := int32(l.limits.HealthyNode); !slices.Contains(p.ISR, id) && !slices.Contains(p.ELR, id) {
			l.violation = fmt.Sprintf("at %v the node with the last healthy replica left the ISR and ELR of %s-%d",
				l.w.Now(), name, p.Index)
		}
	})
}

// isFullyReplicated reports whether all replicas of all partitions are in the ISR and have
// their current storage.
func (l *LossBudget) isFullyReplicated(im *meta.Image) bool {
	if l.limits.DamagedFiles && l.incompleteAt > 0 && l.w.Now() < l.incompleteAt+recheckInterval {
		return false // reading the disks is slow
	}
	l.incompleteAt = 0
	if !l.allReplicasComplete(im) {
		l.incompleteAt = l.w.Now()
		return false
	}
	return true
}

// recheckInterval is how long a replica is taken to lack records after it was found to lack
// some.
const recheckInterval = 25 * time.Millisecond

// allReplicasComplete reports whether all replicas are in the ISR and all nodes have recovered
// from their losses.
func (l *LossBudget) allReplicasComplete(im *meta.Image) bool {
	full := true
	l.eachPartition(im, func(_ string, p *meta.Partition) {
		full = full && p.Leader >= 0 && len(p.ISR) == len(p.Replicas)
	})
	for place := range l.params.Cluster.Brokers {
		if l.lostNodes[place] && !l.truncatedNodes[place] && !(l.isReregistered(im, place) && l.isRepaired(im, place)) {
			return false
		}
	}
	return full
}

// isRepaired reports whether a node has recovered from damaged files: its process started and
// registered after the damage, so that the controller knows what it lacked, and its disk has
// all records that clients know to be committed. This is read from the disk, not reported by
// the node.
func (l *LossBudget) isRepaired(im *meta.Image, place int) bool {
	n, all := l.w.Nodes()[place], true
	if !l.limits.DamagedFiles {
		return true
	}
	if b := im.Broker(int32(place) + 1); b == nil || b.Incarnation == l.incarnations[place] || !n.StartedAfterDamage() {
		return false
	}
	l.eachPartition(im, func(name string, p *meta.Partition) {
		id := im.Topic(name).ID
		if slices.Contains(p.Replicas, int32(place)+1) {
			dir := fmt.Sprintf("%s-%d", name, p.Index)
			end := l.clients.KnownEnd(name, id, p.Index)
			if all && meta.HasCoordinators(name) {
				end = l.commonEnd(id, dir, p)
			}
			all = all && n.Disk().HasAllBelow(id, dir, end)
		}
	})
	return all
}

// commonEnd returns the offset below which all replicas that have lost nothing have all records. It is at least
// the high watermark if they are in the ISR. No client knows that of a coordinator's partition.
func (l *LossBudget) commonEnd(topic env.UUID, dir string, p *meta.Partition) int64 {
	var ends []int64
	for _, id := range p.Replicas {
		if !l.lostNodes[int(id)-1] {
			ends = append(ends, l.w.Nodes()[id-1].Disk().DurableEnd(topic, dir))
		}
	}
	if len(ends) == 0 {
		return 0
	}
	return slices.Min(ends)
}

// isReregistered reports whether the node is registered with the log directories that it has now.
func (l *LossBudget) isReregistered(im *meta.Image, place int) bool {
	b, disk := im.Broker(int32(place)+1), l.w.Nodes()[place].Disk()
	isUnknown := func(dir string) bool { return !slices.Contains(b.LogDirs, disk.DirectoryID(dir, false)) }
	return b != nil && !b.Fenced && !slices.ContainsFunc(disk.LogDirs(), isUnknown)
}

// isOutsideISR reports whether the node that shall be outside every ISR is also outside every
// ELR, while all partitions have leaders.
func (l *LossBudget) isOutsideISR(im *meta.Image) bool {
	outside, id := l.w.Now() > l.clients.StartedAt()+l.params.Workload.Length/2, int32(l.limits.OutsideISR)
	l.eachPartition(im, func(_ string, p *meta.Partition) {
		outside = outside && p.Leader >= 0 && !slices.Contains(p.ISR, id) && !slices.Contains(p.ELR, id)
	})
	return outside
}

// eachPartition calls visit for each partition that the clients use, also through a coordinator, or
// for all partitions if files are damaged. Those of the hostile client have any number of replicas,
// and never count.
func (l *LossBudget) eachPartition(im *meta.Image, visit func(name string, p *meta.Partition)) {
	for t := range im.Topics() {
		isUsed := meta.HasCoordinators(t.Name) || slices.Contains(l.clients.TopicNames(), t.Name)
		if isUsed || (l.limits.DamagedFiles && !strings.HasPrefix(t.Name, hostile.OwnPrefix)) {
			for i := range t.Partitions {
				visit(t.Name, &t.Partitions[i])
			}
		}
	}
}
