package storage

import (
	"odradek/node/env"
	"odradek/node/storage/segment"
)

// needsSync is Log.NeedsSync.
func (f *flusher) needsSync() bool {
	return f.hasUnsynced() && (!f.opts.Config.acksBeforeSync() || f.unsyncedRecords >= f.opts.Config.FlushMessages)
}

// hasUnsynced reports whether records wait to become durable.
func (f *flusher) hasUnsynced() bool {
	return f.status.StopErr == nil && f.status.Truncations == 0 && f.offsets.durable < f.offsets.end
}

// flushDue reports whether flush.ms has passed since the last sync.
func (f *flusher) flushDue(now env.Time) bool {
	return f.hasUnsynced() && f.unsyncedRecords > 0 && (now.Mono-f.lastFlush).Milliseconds() >= f.opts.Config.FlushMs
}

// drained is Log.Drained.
func (f *flusher) drained(now env.Time, out *env.Outbox) {
	switch {
	case !f.needsSync() && !f.flushDue(now):
	case f.usesJournal():
		f.journal.Enqueue()
	default:
		f.startSync(now, out)
	}
}

// startSync syncs the segments and resets the counters of flush.messages and flush.ms.
func (f *flusher) startSync(now env.Time, out *env.Outbox) {
	f.unsyncedRecords, f.lastFlush = 0, now.Mono
	f.emitSyncs(out)
}

// emitSyncs syncs each segment that has unsynced writes and no sync in flight.
func (f *flusher) emitSyncs(out *env.Outbox) {
	for _, s := range f.segments.Backward() {
		if s.Synced == s.End && s.End <= f.offsets.synced {
			return // older ones are synced too
		}
		if s.Synced < s.End && !s.Syncing {
			s.Syncing, s.SyncingEnd = true, s.End
			f.emitSync(s, s.End, out)
		}
	}
}

// emitSync syncs a segment, whose writes up to the offset end were emitted.
func (f *flusher) emitSync(s *segment.Segment, end int64, out *env.Outbox) {
	y := &segmentSync{flusher: f, segment: s, end: end, generation: f.status.Generation}
	y.op = env.Disk{Kind: env.Sync, File: s.File, OnDone: y}
	out.DiskPtr(&y.op)
}

// segmentSync completes a sync of a segment. It covers the writes that were emitted before it, up
// to the offset end.
type segmentSync struct {
	op         env.Disk
	flusher    *flusher
	segment    *segment.Segment
	end        int64
	generation int
}

// Completed advances Durable.
func (y *segmentSync) Completed(now env.Time, done *env.DiskDone, out *env.Outbox) {
	f := y.flusher
	if y.generation != f.status.Generation {
		f.jobs.checkStaleSync(now, y.segment, done.Err, out)
		return
	}
	y.segment.Syncing = false
	if done.Err != nil {
		f.jobs.fail(now, done.Err, out)
		return
	}
	y.segment.Synced = max(y.segment.Synced, y.end)
	f.advance(now, out)
	if f.usesJournal() && f.needsSync() {
		f.journal.Enqueue() // the journal may have waited for this sync
	}
}

// syncUpTo makes sure that the segments alone hold what is durable below an offset. A recovery
// point must not cover records that only the journal has.
func (f *flusher) syncUpTo(t *env.Task, to int64) error {
	for f.offsets.synced < min(to, f.offsets.durable) && f.status.StopErr == nil {
		if err := t.Await(f.journal.CanSync); err != nil {
			return err
		}
		generation := f.status.Generation
		if err := f.syncSegments(t); err != nil && generation == f.status.Generation {
			return err
		}
		if err := t.Yield(); err != nil {
			return err
		}
	}
	return f.status.StopErr
}

// syncSegments syncs all unsynced segments, one after the other.
func (f *flusher) syncSegments(t *env.Task) error {
	for _, s := range f.segments.Snapshot() {
		if s.Synced == s.End || s.Removed {
			continue
		}
		end, generation := s.End, f.status.Generation
		if err := f.syncSegment(t, s); err != nil {
			return err
		}
		if generation != f.status.Generation {
			return nil
		}
		s.Synced = max(s.Synced, end)
	}
	f.advance(t.Now(), t.Out())
	return nil
}

// syncSegment syncs the file of a segment. The caller handles an error, unless the log was
// truncated meanwhile.
func (f *flusher) syncSegment(t *env.Task, s *segment.Segment) error {
	generation := f.status.Generation
	err := s.Sync(t)
	if err != nil && generation != f.status.Generation {
		f.jobs.checkStaleSync(t.Now(), s, err, t.Out())
	}
	return err
}
