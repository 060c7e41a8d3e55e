package storage

import (
	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/storage/diskio"
	"odradek/node/storage/segment"
)

// NeedsSync reports whether the next Drained has something to sync.
func (l *Log) NeedsSync() bool {
	return l.hasUnsynced() && (!l.AcksBeforeSync() || l.unsyncedRecords >= l.opts.Config.FlushMessages)
}

// hasUnsynced reports whether records wait to become durable.
func (l *Log) hasUnsynced() bool {
	return l.status.StopErr == nil && l.status.Truncations == 0 && l.durable < l.end
}

// flushDue reports whether flush.ms has passed since the last sync.
func (l *Log) flushDue(now env.Time) bool {
	return l.hasUnsynced() && l.unsyncedRecords > 0 && (now.Mono-l.lastFlush).Milliseconds() >= l.opts.Config.FlushMs
}

// Drained is called after each batch of events. It starts to make the new records durable: through
// the journal, or by a sync of each segment that has writes not covered by one. Each segment has
// at most one sync in flight; the next one covers all writes made meanwhile. With flush.ms it has
// to be called periodically as well.
func (l *Log) Drained(now env.Time, out *env.Outbox) {
	switch {
	case !l.NeedsSync() && !l.flushDue(now):
	case l.usesJournal():
		l.journal.Enqueue()
	default:
		l.startSync(now, out)
	}
}

// startSync syncs the segments and resets the counters of flush.messages and flush.ms.
func (l *Log) startSync(now env.Time, out *env.Outbox) {
	l.unsyncedRecords, l.lastFlush = 0, now.Mono
	l.emitSyncs(out)
}

// emitSyncs syncs each segment that has unsynced writes and no sync in flight.
func (l *Log) emitSyncs(out *env.Outbox) {
	for _, s := range l.segments.Backward() {
		if s.Synced == s.End && s.End <= l.synced {
			return // older ones are synced too
		}
		if s.Synced < s.End && !s.Syncing {
			s.Syncing, s.SyncingEnd = true, s.End
			l.emitSync(s, s.End, out)
		}
	}
}

// emitSync syncs a segment, whose writes up to the offset end were emitted.
func (l *Log) emitSync(s *segment.Segment, end int64, out *env.Outbox) {
	y := &segmentSync{log: l, segment: s, end: end, generation: l.status.Generation}
	y.op = env.Disk{Kind: env.Sync, File: s.File, OnDone: y}
	out.DiskPtr(&y.op)
}

// segmentSync completes a sync of a segment. It covers the writes that were emitted before it, up
// to the offset end.
type segmentSync struct {
	op         env.Disk
	log        *Log
	segment    *segment.Segment
	end        int64
	generation int
}

// Completed advances Durable.
func (y *segmentSync) Completed(now env.Time, done *env.DiskDone, out *env.Outbox) {
	if y.generation != y.log.status.Generation && !mutant.On("A24") { // Redpanda 16105: a sync started before a truncation counts after it
		y.log.checkStaleSync(now, y.segment, done.Err, out)
		return
	}
	y.segment.Syncing = false
	if done.Err != nil && mutant.On("B9") { // "fsyncgate", 2018: a failed sync is repeated and trusted
		out.Disk(env.Disk{Kind: env.Reset, File: y.segment.File, OnDone: diskio.IgnoreResult{}})
		y.log.emitSync(y.segment, y.end, out)
		y.segment.Syncing = true
		return
	}
	if done.Err != nil {
		y.log.fail(now, done.Err, out)
		return
	}
	y.segment.Synced = max(y.segment.Synced, y.end)
	y.log.advance(now, out)
	if y.log.usesJournal() && y.log.NeedsSync() {
		y.log.journal.Enqueue() // the journal may have waited for this sync
	}
}

// advance recomputes Written and Durable, up to the first gap, and tells the owner if one has
// grown.
func (l *Log) advance(now env.Time, out *env.Outbox) {
	if l.status.StopErr != nil { // results after a failure prove nothing
		return
	}
	w := max(l.written, l.segments.WrittenEnd(l.written))
	l.synced = l.segments.DurableEnd(l.synced)
	l.journal.DropSynced(l.synced)
	d := max(l.durable, l.synced, min(l.journaledEnd(), w))
	if w > l.written || d > l.durable {
		l.written, l.durable = w, d
		l.assertOffsets()
		l.opts.Owner.LogAdvanced(now, out)
	}
	l.checkpointAfterRoll(now, out)
}

// syncUpTo makes sure that the segments alone hold what is durable below an offset. A recovery
// point must not cover records that only the journal has.
func (l *Log) syncUpTo(t *env.Task, to int64) error {
	for l.synced < min(to, l.durable) && l.status.StopErr == nil {
		if err := t.Await(l.journal.CanSync); err != nil {
			return err
		}
		generation := l.status.Generation
		if err := l.syncSegments(t); err != nil && generation == l.status.Generation {
			return err
		}
		if err := t.Yield(); err != nil {
			return err
		}
	}
	return l.status.StopErr
}

// syncSegments syncs all unsynced segments, one after the other.
func (l *Log) syncSegments(t *env.Task) error {
	for _, s := range l.segments.Snapshot() {
		if s.Synced == s.End || s.Removed {
			continue
		}
		end, generation := s.End, l.status.Generation
		if err := l.syncSegment(t, s); err != nil {
			return err
		}
		if generation != l.status.Generation {
			return nil
		}
		s.Synced = max(s.Synced, end)
	}
	l.advance(t.Now(), t.Out())
	return nil
}
