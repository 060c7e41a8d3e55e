package invariant

import (
	"slices"

	"odradek/models"
	"odradek/node/meta"
	"odradek/node/record"
	"odradek/sim/world"
)

// All checks go on across an adoption, with what was committed before it. Only the metadata log is a new one.

// adopted is called when all nodes are adopted, before they start.
func (x *Checker) adopted() error {
	x.overlaps.interrupt(adoption)
	if x.quorum != nil {
		x.quorum.model = models.NewAdoptedQuorum()
	}
	x.awaitsAdoptedImage = true
	for _, p := range x.inOrder {
		if p.current == nil || !x.topicExists(p) {
			continue
		}
		x.countAdoptedEnds(p)
		if err := x.checkCommitted(p); err != nil {
			return err
		}
	}
	return x.compareLogs()
}

// countAdoptedEnds counts what makes the adoption of a partition difficult.
func (x *Checker) countAdoptedEnds(p *partitionState) {
	epochs, differs := map[int64]int32{}, false // of the uncommitted batches, by base offset
	for _, n := range x.w.Nodes() {
		segments(n, p, func(_ segmentID, f world.DurableFile) {
			for b, err := range record.Batches(f.Data) {
				if err != nil {
					return
				}
				if other, isKnown := epochs[b.BaseOffset()]; isKnown && other != b.PartitionLeaderEpoch() {
					differs = true
				}
				epochs[b.BaseOffset()] = b.PartitionLeaderEpoch()
				x.count(AdoptedUncommitted, b.BaseOffset() == p.highestWatermark)
			}
		})
	}
	x.count(AdoptedDiverging, differs)
	x.count(AdoptedOpen, slices.ContainsFunc(p.transactions.all, func(t transactionSpan) bool { return t.marker < 0 }))
}

// checkAdoptedImage checks that the first metadata after an adoption have all committed changes of partitions.
func (x *Checker) checkAdoptedImage(im *meta.Image) error {
	if !x.awaitsAdoptedImage || im.Version() < 0 {
		return nil
	}
	x.awaitsAdoptedImage = false
	for _, p := range x.inOrder {
		s := im.Partition(p.metaKey())
		if s != nil && p.current != nil && s.PartitionEpoch < p.current.PartitionEpoch {
			return p.violation("adopted-old-metadata", "%s after %s", formatState(s), formatState(p.current))
		}
	}
	return nil
}
