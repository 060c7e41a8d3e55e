package compaction

import (
	"fmt"
	"time"

	"odradek/node/record"
	"odradek/sim/workload/kafka"
)

// Package invariant checks which records compaction removes. The readers of the compacted topic check when:
//
//	any record          not before min.compaction.lag.ms has passed since its timestamp
//	tombstone, marker   not before delete.retention.ms has passed since it was written, unless it was replaced
//	all that may go     by the end of the run, if max.compaction.lag.ms and delete.retention.ms are short

// keyRecord is a record or a marker of the compacted topic.
type keyRecord struct {
	record.Record
	sentAt      int64 // in ms; the record was not in the log before
	isMarker    bool
	isCommitted bool // it is in no transaction, or in one whose commit was acknowledged
}

// compareWithWritten checks the next batch with its records, and the offsets that the reader has skipped before it.
func (c *keyReader) compareWithWritten(b record.Batch, records []record.Record) {
	if c.FlipsRecords() { // no checksum covers the offsets
		return
	}
	if b.IsControl() && len(records) == 1 && c.table.written[b.BaseOffset()] == nil {
		marker := record.Record{Timestamp: b.MaxTimestamp()}
		sentAt := marker.Timestamp - c.ClockLead().Milliseconds() // its time is that of a node
		c.table.written[b.BaseOffset()] = &keyRecord{Record: marker, sentAt: sentAt, isMarker: true}
	}
	for offset := c.offset; offset < b.NextOffset(); offset++ {
		for len(records) > 0 && records[0].Offset < offset {
			records = records[1:]
		}
		switch want := c.table.written[offset]; {
		case want == nil:
		case len(records) == 0 || records[0].Offset > offset:
			c.checkRemoved(offset, want)
		case !want.isMarker && !kafka.IsSameRecord(records[0], want.Record):
			c.ReportError("the compacted topic has the record %+v, but %+v was sent", records[0], want.Record)
		case b.HasDeleteHorizon():
			c.checkHorizon(b, want)
		}
	}
}

// checkRemoved reports an error if it is too early for a record to be missing.
func (c *keyReader) checkRemoved(offset int64, r *keyRecord) {
	k, now := c.Params.Compaction, c.WallClock()
	isLastTombstone := r.Value == nil && r.isCommitted && c.table.latest[string(r.Key)] == r
	switch {
	case !c.OutvotesWrongClocks():
	case k.MinLag > 0 && now-r.Timestamp < k.MinLag.Milliseconds():
		c.ReportError("offset %d of the compacted topic is removed at the age of %d ms; min.compaction.lag.ms is %d",
			offset, now-r.Timestamp, k.MinLag.Milliseconds())
	case (r.isMarker || isLastTombstone) && now-r.sentAt < k.DeleteRetention.Milliseconds():
		c.ReportError("the tombstone or marker at offset %d was removed after %d ms, but delete.retention.ms is %d",
			offset, now-r.sentAt, k.DeleteRetention.Milliseconds())
	}
}

// checkHorizon reports an error unless the delete horizon of a batch lies delete.retention.ms after a time at which
// its record r was in the log (KIP-534).
func (c *keyReader) checkHorizon(b record.Batch, r *keyRecord) {
	cleanedAt := b.BaseTimestamp() - c.Params.Compaction.DeleteRetention.Milliseconds()
	if !c.IsStoredTime(cleanedAt, r.sentAt, c.WallClock()) {
		c.ReportError("the delete horizon at offset %d counts from %d, but the batch was sent at %d and read at %d",
			b.BaseOffset(), cleanedAt, r.sentAt, c.WallClock())
	}
}

// removable counts what one read of the compacted topic has found, and compaction has to remove.
type removable struct {
	aborted    int // records
	tombstones int
	markers    int // whose transactions have no batch, and whose producers have a later epoch

	hasBatch    map[int64]bool  // by producer id: since its last marker
	emptyMarker map[int64]int16 // by producer id: epoch of its last marker without a batch
}

func newRemovable() removable {
	return removable{hasBatch: map[int64]bool{}, emptyMarker: map[int64]int16{}}
}

// add counts the next batch.
func (x *removable) add(b record.Batch, records []record.Record, isAborted bool) {
	id := b.ProducerID()
	if epoch, found := x.emptyMarker[id]; found && epoch < b.ProducerEpoch() {
		x.markers++
		delete(x.emptyMarker, id)
	}
	if b.IsControl() && !x.hasBatch[id] {
		x.emptyMarker[id] = b.ProducerEpoch()
	}
	x.hasBatch[id] = !b.IsControl()
	for _, r := range records {
		if isAborted {
			x.aborted++
		} else if r.Value == nil {
			x.tombstones++
		}
	}
}

// overdue describes what the last read has found although compaction has to remove it soon, or returns "". A leader
// keeps tombstones and markers for replica.lag.time.max.ms after a follower has read compacted records.
func (c *keyReader) overdue() string {
	k := c.Params.Compaction
	purgesSoon := k.DeleteRetention < time.Second && c.Conditions.Cluster.MaxReplicaLag <= time.Second
	switch {
	case k.MaxLag > time.Second || !c.ExpiresOnTime():
		return ""
	case c.records != len(c.values) || c.rest.aborted > 0:
		return fmt.Sprintf("it has %d replaced and %d aborted records", c.records-len(c.values), c.rest.aborted)
	case purgesSoon && c.rest.tombstones+c.rest.markers > 0:
		return fmt.Sprintf("it has %d expired tombstones and %d expired markers", c.rest.tombstones, c.rest.markers)
	}
	return ""
}
