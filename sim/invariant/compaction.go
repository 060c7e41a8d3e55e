package invariant

import (
	"odradek/node/record"
	"odradek/sim/exemption"
	"odradek/sim/world"
)

// readOriginal adds the records below a replica's high watermark to the original log. It is called
// when they are committed, so that no replica has compacted them yet.
func (p *partitionState) readOriginal(n *world.Node, highWatermark int64) {
	o := p.original
	if o == nil || o.End() >= highWatermark {
		return
	}
	n.Disk().EachWritten(p.dirOn(n), func(name string, data []byte) {
		if _, is := baseOf(name); !is {
			return
		}
		for b, err := range record.Batches(data) {
			if err != nil || b.NextOffset() > highWatermark {
				return
			}
			if b.BaseOffset() == o.End() && !b.IsSparse() && record.Check(b) == nil {
				o.Add(b)
			}
		}
	})
}

// compareCompacted checks that the committed part of a node's log lacks only records that compaction
// may remove. checkCommitted checks that no batch is missing.
func (x *Checker) compareCompacted(n *world.Node, p *partitionState) (err error) {
	if p.original.End() < p.highestWatermark {
		return nil // the only files with these records were damaged
	}
	c, end := p.original.NewCopy(p.start), int64(0)
	c.IgnoresEpochs = x.w.Exempts(exemption.FlippedHeader, x.w.HasFlippedRecords)
	segments(n, p, func(_ segmentID, f world.DurableFile) {
		for b, bad := range record.Batches(f.Data) {
			if bad != nil || err != nil || b.BaseOffset() != end || b.NextOffset() > p.highestWatermark ||
				record.Check(b) != nil {
				return
			}
			end, err = b.NextOffset(), c.Check(b)
		}
	})
	if err != nil {
		return p.violation("compacted-wrongly", "on node %d, %v", id(n), err)
	}
	x.count(Compactions, c.Removed > 0)
	x.count(Purges, len(c.Purged) > 0)
	return nil
}
