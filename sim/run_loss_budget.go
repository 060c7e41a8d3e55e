package sim

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"odradek/faults"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/storage"
)

// lossBudget delays faults that lose storage until the guarantees cover them:
//
//	         fewer than MaxNodes have lost storage: allowed
//	a fault ------------------------------------------------> lost --> all replicas in sync: none is lost
//	         otherwise it waits
//
// If the limits name a HealthyNode, all losses happen at one time, while all replicas are in
// sync. Until that is so again the healthy node must stay in the ISR or ELR of every partition;
// if it does not, the run has exceeded the budget. If the limits name an OutsideISR node, the
// losses wait until this node is outside every ISR.
type lossBudget struct {
	run                 *run
	limits              LossLimits
	lostNodes           map[int]bool     // indexes of nodes that lost storage since all replicas were last in sync
	truncatedNodes      map[int]bool     // nodes whose metadata do not show whether they have recovered the lost records
	incarnations        map[int]env.UUID // by node index: the process that was registered when the node lost storage
	lossTime            time.Duration
	count               int
	incompleteAt        time.Duration // when a replica was last found to lack records; 0: never
	healthyNodeRequired bool          // storage was lost and not all replicas are in sync again
	violation           string
}

// allow reports whether a fault that loses storage may happen now, and counts the loss if so.
func (l *lossBudget) allow(f faults.Fault) bool {
	if damagesQuorum(f) {
		return l.run.quorumKeepsAll(f)
	}
	now := l.run.w.now
	im := l.run.newestImage()
	n := l.run.nodes[f.On]
	if isRestored := f.File.Action == faults.Restore; isRestored && n.hasCurrentMark(f, im) || (isRestored || removesRecords(f)) && !n.hasCurrentManifest() {
		return false
	}
	switch {
	case l.limits == LossLimits{} || l.count > 0 && l.lossTime == now && l.limits.HealthyNode+l.limits.OutsideISR > 0:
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
	if l.count++; l.limits.HealthyNode > 0 {
		l.healthyNodeRequired = true
		l.monitorHealthyNode()
	}
	return true
}

// hasCurrentManifest reports whether the process has served long enough to write its committed offsets
// to the manifest. Records that were in a journal of the previous process are not missed before that.
func (n *Node) hasCurrentManifest() bool {
	return n.Up() && n.w.now-n.process.readyAt > manifestDelay
}

// manifestDelay is a time within which changes of a log reach the manifest.
const manifestDelay = 2 * time.Second

// removesRecords reports whether a fault damages files that have records.
func removesRecords(f faults.Fault) bool {
	return f.Kind.DamagesFiles() && slices.Contains([]faults.Target{faults.Segment, faults.Segments, faults.PartitionDir}, f.File.Target)
}

// hasCurrentMark reports whether the copy from which a fault restores has the storage mark that the
// controller knows. The node cannot recognize such a copy of a log directory as outdated.
func (n *Node) hasCurrentMark(f faults.Fault, im *meta.Image) bool {
	copied := n.backups[f.File.CopiedAt]
	if im == nil || im.Broker(int32(f.On)+1) == nil || copied == nil {
		return true
	}
	manifest := (&tree{root: copied}).find(DataDir+"/"+storage.ManifestFile, false)
	mark := im.Broker(int32(f.On) + 1).StorageMark
	return manifest != nil && bytes.Contains(manifest.cached, mark[:])
}

// monitorHealthyNode calls checkHealthyNode regularly until all replicas are in sync again.
func (l *lossBudget) monitorHealthyNode() {
	if l.checkHealthyNode(); l.healthyNodeRequired {
		l.run.w.After(lossRetryInterval, l.monitorHealthyNode)
	}
}

// checkHealthyNode records a violation of the budget if the healthy node has left the ISR and
// ELR of a partition while the others lack records. It is called once more when a run has
// failed: the Inspector may have ended the run at the very change.
func (l *lossBudget) checkHealthyNode() {
	im := l.run.newestImage()
	if im == nil || !l.healthyNodeRequired {
		return
	}
	if l.isFullyReplicated(im) || l.violation != "" {
		l.healthyNodeRequired = false
		return
	}
	l.eachPartition(im, func(name string, p *meta.Partition) {
		if id := int32(l.limits.HealthyNode); !slices.Contains(p.ISR, id) && !slices.Contains(p.ELR, id) {
			l.violation = fmt.Sprintf("at %v the node with the last healthy replica left the ISR and ELR of %s-%d", l.run.w.now, name, p.Index)
		}
	})
}

// isFullyReplicated reports whether all replicas of all partitions are in the ISR and have
// their current storage.
func (l *lossBudget) isFullyReplicated(im *meta.Image) bool {
	if l.limits.DamagedFiles && l.incompleteAt > 0 && l.run.w.now < l.incompleteAt+recheckInterval {
		return false // reading the disks is slow
	}
	if l.incompleteAt = 0; !l.allReplicasComplete(im) {
		l.incompleteAt = l.run.w.now
		return false
	}
	return true
}

// recheckInterval is how long a replica is taken to lack records after it was found to lack
// some.
const recheckInterval = 25 * time.Millisecond

// allReplicasComplete reports whether all replicas are in the ISR and all nodes have recovered
// from their losses.
func (l *lossBudget) allReplicasComplete(im *meta.Image) bool {
	full := true
	l.eachPartition(im, func(_ string, p *meta.Partition) { full = full && p.Leader >= 0 && len(p.ISR) == len(p.Replicas) })
	for place := range l.run.nodes {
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
func (l *lossBudget) isRepaired(im *meta.Image, place int) bool {
	n, all := l.run.nodes[place], true
	if !l.limits.DamagedFiles {
		return true
	}
	if b := im.Broker(int32(place) + 1); b == nil || b.Incarnation == l.incarnations[place] || !n.startedAfterDamage() {
		return false
	}
	l.eachPartition(im, func(name string, p *meta.Partition) {
		t := topicPartition{name, im.Topic(name).ID, p.Index}
		if slices.Contains(p.Replicas, int32(place)+1) {
			all = all && n.disk.hasAllBelow(t.topicID, fmt.Sprintf("%s-%d", name, p.Index), l.run.knownEnds[t])
		}
	})
	return all
}

// isReregistered reports whether the node is registered with the log directory that it has now.
func (l *lossBudget) isReregistered(im *meta.Image, place int) bool {
	b := im.Broker(int32(place) + 1)
	text, there := l.run.nodes[place].disk.Cached(DataDir + "/meta.properties")
	if b == nil || b.Fenced || !there {
		return false
	}
	p, err := storage.ParseMetaProperties(text)
	return err == nil && slices.Contains(b.LogDirs, env.UUID(p.DirectoryID))
}

// isOutsideISR reports whether the node that shall be outside every ISR is also outside every
// ELR, while all partitions have leaders.
func (l *lossBudget) isOutsideISR(im *meta.Image) bool {
	outside, id := l.run.w.now > l.run.workloadStart+l.run.params.Length/2, int32(l.limits.OutsideISR)
	l.eachPartition(im, func(_ string, p *meta.Partition) {
		outside = outside && p.Leader >= 0 && !slices.Contains(p.ISR, id) && !slices.Contains(p.ELR, id)
	})
	return outside
}

// eachPartition calls visit for each partition that the clients use, or for all partitions if
// files are damaged.
func (l *lossBudget) eachPartition(im *meta.Image, visit func(name string, p *meta.Partition)) {
	for t := range im.Topics() {
		if l.limits.DamagedFiles || slices.Contains(l.run.allTopicNames(), t.Name) {
			for i := range t.Partitions {
				visit(t.Name, &t.Partitions[i])
			}
		}
	}
}

// newestImage returns the newest metadata that any node has replayed; nil if no node runs.
func (r *run) newestImage() (newest *meta.Image) {
	for _, n := range r.w.nodes {
		if im := n.image(); im != nil && (newest == nil || im.Version() > newest.Version()) {
			newest = im
		}
	}
	return newest
}

// image returns the metadata that the node has replayed; nil if it does not run.
func (n *Node) image() *meta.Image {
	if n.process == nil || len(n.process.mailboxes) == 0 {
		return nil
	}
	if m, ok := n.process.mailboxes[0].machine.(interface{ Image() *meta.Image }); ok {
		return m.Image()
	}
	return nil
}

// electUnclean elects leaders uncleanly, and repeats this until the end of the run, as an
// operator does when no eligible replica has kept its storage. It is used only in campaigns
// that exceed the guarantees.
func (r *run) electUnclean() {
	if !r.params.Campaign.ExceedsGuarantees() {
		return
	}
	req := kmsg.NewPtrElectLeadersRequest()
	req.Version, req.TimeoutMillis, req.ElectionType = r.workload.randomVersion(req, 1), 1000, 1
	again := func(kmsg.Response, error) { r.w.After(time.Second, r.electUnclean) }
	r.admin.client.send(r.randomNode(), req, false, again)
}
