package invariant

import (
	"fmt"
	"slices"

	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/record"
	"odradek/node/replicas"
	"odradek/node/storage/segment"
	"odradek/sim/exemption"
	"odradek/sim/world"
)

// storageMarks checks that no log directory would be taken for an older copy although it is none.
type storageMarks struct {
	image *meta.Image // that was checked last
	marks map[int32]env.UUID
}

// check checks the brokers whose storage mark has changed since the last call: each directory with a replica in ISR or
// ELR must have the new one.
func (s *storageMarks) check(w *world.World, im *meta.Image) error {
	if im == s.image {
		return nil
	}
	s.image = im
	for _, n := range w.Nodes() {
		b := im.Broker(id(n))
		if b == nil || b.StorageMark == s.marks[b.ID] {
			continue
		}
		s.marks[b.ID] = b.StorageMark
		if b.StorageMark.IsZero() || w.Exempts(exemption.DamagedReplica, n.HasLostFiles()) {
			continue
		}
		for _, dir := range n.Disk().LogDirs() {
			marks := durableManifest(n, dir).StorageMarks
			name := eligibleReplicaIn(im, b.ID, n.Disk().DirectoryID(dir, true))
			if name != "" && !slices.Contains(marks[:], b.StorageMark) {
				return fmt.Errorf("storage-mark-missing: node %d has a new storage mark, but %s lacks it, and has %s",
					b.ID, dir, name)
			}
		}
	}
	return nil
}

// eligibleReplicaIn returns the name of a broker's replica that is in a log directory and in ISR or ELR, or "".
func eligibleReplicaIn(im *meta.Image, broker int32, dir env.UUID) string {
	for t := range im.Topics() {
		for _, p := range t.Partitions {
			assigned, isKnown := p.DirOf(broker)
			if isKnown && assigned == dir && (slices.Contains(p.ISR, broker) || slices.Contains(p.ELR, broker)) {
				return fmt.Sprintf("%s-%d", t.Name, p.Index)
			}
		}
	}
	return ""
}

// findUnnoticedDamage returns an error if a process uses a log whose files were deleted or renamed under it. The next
// start would notice that, but a node may run for months.
func (x *Checker) findUnnoticedDamage() (err error) {
	var r replicas.State
	for _, n := range x.w.Nodes() {
		if !n.RunsOnDamagedFiles() {
			continue
		}
		for _, l := range x.processView(n).shards {
			l.shard.Inspect(&r, func() {
				p := x.partitions[partitionKey{r.Topic, r.Index}]
				if err == nil && r.Log != nil && r.Failed == nil && p != nil && !p.mayLoseCommitted {
					err = p.checkSegmentsExist(n, &r)
				}
			})
		}
	}
	return err
}

// checkSegmentsExist checks that each segment of an open log has a file, unless the log knows that it is damaged.
func (p *partitionState) checkSegmentsExist(n *world.Node, r *replicas.State) error {
	files := map[string]bool{}
	n.Disk().EachWritten(r.Dir+"/"+p.name, func(name string, _ []byte) { files[name] = true })
	for s := range r.Log.Reader().SegmentsFrom(r.Start) {
		name := segment.FileName(s.Base, segment.LogSuffix)
		overlaps := func(d record.Range) bool { return d.From < s.End && s.Base < d.To }
		if !files[name] && !slices.ContainsFunc(r.Log.DamagedRanges(), overlaps) {
			return p.violation("damage-not-noticed", "node %d uses %s in %s, which does not exist", id(n), name, r.Dir)
		}
	}
	return nil
}
