package storage

import (
	"time"

	"odradek/node/assert"
	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/journal"
	"odradek/node/storage/segment"
)

// offsets say how far the records of a log have come.
//
// Invariant, except while a truncation is running:
//
//	recovery point <= synced <= durable <= written <= end
//	start <= durable; start <= end if records are acknowledged before they are synced
//
// The high watermark is the partition's. On a follower it may be above durable; the recovery point
// records min(highWatermark, synced).
type offsets struct {
	end           int64 // of the next record
	written       int64 // below: in the page cache
	durable       int64 // below: survives a power cut, in the segments or the journal
	synced        int64 // below: survives a power cut, in the segments alone
	highWatermark int64 // for the next recovery point; 0: unknown
}

// allAt returns the offsets of a log whose records are all synced and committed.
func allAt(end int64) offsets { return offsets{end, end, end, end, end} }

// flusher writes the batches of a log and makes them durable. It advances written, durable and synced.
type flusher struct {
	opts         *Options
	segments     *segment.List
	status       *segment.Status
	offsets      *offsets
	jobs         *jobs
	afterAdvance func(env.Time, *env.Outbox) // called after each write or sync that has succeeded

	unsyncedRecords int64         // records appended since the last sync was started
	lastFlush       time.Duration // when the last sync was started
	journal         journal.Member
}

// write emits the write of a batch at a position of its segment.
func (f *flusher) write(s *segment.Segment, position int64, b record.Batch, out *env.Outbox) {
	f.unsyncedRecords += int64(b.Count())
	if f.usesJournal() {
		f.journal.Add(b)
	}
	w := f.opts.Allocator.newBatchWrite()
	w.flusher, w.segment, w.end, w.generation = f, s, b.NextOffset(), f.status.Generation
	isLazy := f.usesJournal()
	w.op = env.Disk{Kind: env.Write, File: s.File, Off: position, Data: b, Lazy: isLazy, OnDone: w}
	out.DiskPtr(&w.op)
}

// batchWrite completes the write of a batch.
type batchWrite struct {
	flusher    *flusher
	segment    *segment.Segment
	end        int64
	generation int
	op         env.Disk // kept here to save an allocation
}

// Allocator allocates the state of writes in groups. The logs of a shard share one. The zero value is ready for use.
type Allocator struct{ writes env.Slab[batchWrite] }

// newBatchWrite returns an empty batchWrite.
func (a *Allocator) newBatchWrite() *batchWrite {
	if a == nil {
		return new(batchWrite)
	}
	return a.writes.New()
}

// Completed advances Written.
func (w *batchWrite) Completed(now env.Time, done *env.DiskDone, out *env.Outbox) {
	w.op = env.Disk{} // release the batch: the struct's memory block may live longer
	if w.generation != w.flusher.status.Generation {
		return
	}
	if done.Err != nil {
		w.flusher.jobs.fail(now, done.Err, out)
		return
	}
	w.segment.Written = w.end
	w.flusher.advance(now, out)
}

// advance recomputes Written and Durable, up to the first gap, and notifies the owner if one has
// grown.
func (f *flusher) advance(now env.Time, out *env.Outbox) {
	if f.status.StopErr != nil { // results after a failure prove nothing
		return
	}
	f.opts.noteChange()
	w := max(f.offsets.written, f.segments.WrittenEnd(f.offsets.written))
	f.offsets.synced = f.segments.DurableEnd(f.offsets.synced)
	f.journal.DropSynced(f.offsets.synced)
	d := max(f.offsets.durable, f.offsets.synced, min(f.journaledEnd(), w))
	if w > f.offsets.written || d > f.offsets.durable {
		f.offsets.written, f.offsets.durable = w, d
		f.assertOffsets()
		f.opts.Owner.LogAdvanced(now, out)
	}
	f.afterAdvance(now, out)
}

// assertOffsets is called before the owner learns of new offsets, on which it acknowledges records.
func (f *flusher) assertOffsets() {
	o := f.offsets
	ascends := o.synced <= o.durable && o.durable <= o.written && o.written <= o.end && f.segments.Start <= o.end
	if !ascends && f.status.Truncations == 0 {
		assert.Failf("%s: the offsets do not ascend: start %d, synced %d, durable %d, written %d, end %d",
			f.opts.Dir, f.segments.Start, o.synced, o.durable, o.written, o.end)
	}
}

// isAllWritten reports whether no write of a batch and no creation of a segment is in flight.
func (f *flusher) isAllWritten() bool {
	return f.offsets.written == f.offsets.end && !f.segments.IsCreating()
}

// lowerEnd makes an offset the end of the log for readers. Running operations become stale.
func (f *flusher) lowerEnd(end int64) {
	f.opts.noteChange()
	f.status.Generation++
	o := f.offsets
	o.end, o.written = end, end
	o.durable, o.synced = min(o.durable, end), min(o.synced, end)
	f.journal.LowerEnd(end)
	f.segments.ForgetRecent()
}

// resumeAt makes an offset the end of the log, after the files were truncated there.
func (f *flusher) resumeAt(end int64) {
	f.opts.noteChange()
	for s := range f.segments.All() {
		s.Syncing = false // the result of a running sync will be ignored
	}
	o := f.offsets
	o.end, o.written, f.unsyncedRecords = end, end, 0
	f.journal.LowerEnd(end)
	o.synced = f.segments.DurableEnd(min(o.synced, end))
	o.durable = max(o.synced, f.journaledEnd())
	f.journal.ResumeAt(o.durable)
	f.segments.ForgetRecent()
}

// endTruncation lets records be appended again. Operations that ended meanwhile, such as the
// creation of a segment, have not advanced the offsets yet.
func (f *flusher) endTruncation(now env.Time, out *env.Outbox) {
	f.status.Truncations--
	if f.status.StopErr != nil {
		return
	}
	if f.status.Truncations == 0 {
		f.advance(now, out)
	}
	f.opts.Owner.LogAdvanced(now, out) // the owner may have records to append or to sync
}
