package storage

import (
	"odradek/node/mutant"
	"odradek/node/record"
	"odradek/node/storage/compact"
)

// cleanBatch returns what stays of a batch: the batch itself, a new one, or nil.
func (c *cleaning) cleanBatch(b record.Batch) (kept record.Batch, err error) {
	switch {
	case b.IsGap():
		return nil, nil
	case b.BaseOffset() >= c.Dirty.To:
		return b, nil
	case b.IsControl():
		return c.cleanMarker(b)
	case b.Count() > 0 && !c.isAborted(b) && !c.isReplaced(b):
		kept, err = c.cleanRecords(b)
	}
	if kept == nil && c.producers.needsHeader(b) {
		kept = b.WithoutRecords()
	}
	c.producers.noteBatch(b, kept != nil)
	return kept, err
}

// isAborted reports whether a batch has aborted records. The clean part of the log has none.
func (c *cleaning) isAborted(b record.Batch) bool {
	return b.NextOffset() > c.Dirty.From && c.producers.isAborted(b)
}

// isReplaced reports whether the map alone shows that all records of a batch were replaced.
func (c *cleaning) isReplaced(b record.Batch) bool {
	return b.BaseOffset() >= c.Dirty.From && b.NextOffset() <= c.Dirty.To && !c.offsets.hasLatest(b.BaseOffset(), b.NextOffset())
}

// isLatest reports whether no indexed record replaces this one. Records without a key are from before
// the topic was compacted. They are removed, as in Kafka.
func (c *cleaning) isLatest(r record.Keyed) bool {
	switch {
	case r.Offset >= c.Dirty.To:
		return true
	case r.Offset >= c.Dirty.From:
		return c.offsets.hasLatest(r.Offset, r.Offset+1)
	}
	return r.Key != nil && !c.offsets.has(r.Key)
}

// cleanRecords returns a batch without its replaced records and expired tombstones, or nil if none is
// left.
func (c *cleaning) cleanRecords(b record.Batch) (record.Batch, error) {
	expired, hasTombstone := c.isExpired(b), false
	count, err := c.selectRecords(b, func(r record.Keyed) bool {
		if !c.isLatest(r) {
			return false
		}
		if r.IsTombstone && expired && !mutant.On("J145") { // J145: tombstones stay forever
			c.purged = b.NextOffset()
			return false
		}
		hasTombstone = hasTombstone || r.IsTombstone
		return true
	})
	switch {
	case err != nil || count == 0:
		return nil, err
	case hasTombstone && !c.hasHorizon(b):
		return c.filter.Build(c.newHorizon(b))
	case hasTombstone:
		c.horizon = min(c.horizon, b.BaseTimestamp())
	}
	if count == b.Count() {
		return b, nil
	}
	return c.filter.Build(record.NoTimestamp)
}

// cleanMarker returns what stays of a control batch. A marker gets its delete horizon when the last
// batch of its transaction is removed.
func (c *cleaning) cleanMarker(b record.Batch) (record.Batch, error) {
	if _, _, isMarker := record.ReadMarkerBatch(b); !isMarker {
		return b, nil
	}
	hadBatches, hasBatches := c.producers.noteMarker(b)
	switch {
	case hasBatches || c.producers.needsMarker(b):
		return b, nil
	case hadBatches || !c.hasHorizon(b):
		if _, err := c.selectRecords(b, func(record.Keyed) bool { return true }); err != nil {
			return nil, err
		}
		return c.filter.Build(c.newHorizon(b))
	case c.isExpired(b):
		c.purged = b.NextOffset()
		return nil, nil
	}
	c.horizon = min(c.horizon, b.BaseTimestamp())
	return b, nil
}

// hasHorizon reports whether a batch has a delete horizon that counts. That of a dirty batch does not:
// it may be from another replica, while this one has been serving the deleted records until now.
func (c *cleaning) hasHorizon(b record.Batch) bool {
	return b.HasDeleteHorizon() && b.NextOffset() <= c.Dirty.From
}

// isExpired reports whether the tombstones or the marker of a batch are removed now.
func (c *cleaning) isExpired(b record.Batch) bool {
	return c.hasHorizon(b) && b.BaseTimestamp() <= c.now && c.Owner.MayPurge()
}

// newHorizon returns the delete horizon for a batch, in ms (KIP-534).
func (c *cleaning) newHorizon(b record.Batch) int64 {
	from := max(c.t.Now().Wall, 0)
	if mutant.On("C1") { // KAFKA-8522: the time counts from when the tombstone was written
		from = max(b.MaxTimestamp(), 0)
	}
	horizon := from + min(c.l.opts.Config.DeleteRetentionMs, compact.Never-from)
	c.horizon = min(c.horizon, horizon)
	return horizon
}
