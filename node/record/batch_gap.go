package record

import "slices"

// IsSparse reports whether the batch has fewer records than offsets.
func (b Batch) IsSparse() bool { return b.Count() <= b.LastOffsetDelta() }

// IsGap reports whether the batch only covers offsets: it has neither records nor a producer.
func (b Batch) IsGap() bool { return b.Count() == 0 && !b.HasProducerID() }

// WithoutRecords returns a copy of the header as a batch. It preserves the producer's sequence
// numbers.
func (b Batch) WithoutRecords() Batch {
	empty := slices.Clone(b[:HeaderSize])
	be.PutUint32(empty[atCount:], 0)
	return sealBatch(empty, None)
}

// setDeleteHorizon sets the delete horizon, in ms. It updates neither the records nor the CRC.
func (b Batch) setDeleteHorizon(horizon int64) {
	be.PutUint16(b[atAttributes:], uint16(b.Attributes()|flagDeleteHorizon))
	be.PutUint64(b[atBaseTime:], uint64(horizon))
}

// Gap describes consecutive batches of one leader epoch that compaction has removed.
type Gap struct {
	From, To     int64 // the offsets [From, To), at most 2^31
	LeaderEpoch  int32
	MaxTimestamp int64 // of the batches, in ms: retention needs it
	Horizon      int64 // their latest delete horizon, in ms; NoTimestamp: none had one
}

// GapOf returns the gap that the removal of a batch leaves.
func GapOf(b Batch) Gap {
	g := Gap{b.BaseOffset(), b.NextOffset(), b.PartitionLeaderEpoch(), b.MaxTimestamp(), NoTimestamp}
	if b.HasDeleteHorizon() {
		g.Horizon = max(b.BaseTimestamp(), 0)
	}
	return g
}

// Extend adds the gap that follows.
func (g *Gap) Extend(next Gap) {
	g.To, g.MaxTimestamp, g.Horizon = next.To, max(g.MaxTimestamp, next.MaxTimestamp), max(g.Horizon, next.Horizon)
}

// Batch returns the empty batch that covers the gap.
func (g Gap) Batch() Batch {
	builder, b := NewBuilder(nil), make(Batch, HeaderSize)
	builder.BaseOffset, builder.LeaderEpoch = g.From, g.LeaderEpoch
	builder.lastDelta, builder.maxTime = int32(g.To-1-g.From), g.MaxTimestamp
	builder.header(b)
	if g.Horizon != NoTimestamp {
		b.setDeleteHorizon(g.Horizon)
	}
	return sealBatch(b, None)
}
