package storage

import (
	"odradek/node/env"
	"odradek/node/storage/journal"
)

// usesJournal reports whether the journal may make the log's records durable.
func (f *flusher) usesJournal() bool { return f.opts.Journal != nil && !f.opts.Config.acksBeforeSync() }

// journaledEnd returns the offset up to which segments and journal together hold all records
// durably. Records in a segment whose creation is not durable do not count: after a power cut
// there would be no file to replay them into.
func (f *flusher) journaledEnd() int64 {
	end := f.journal.DurableEnd(f.offsets.synced)
	if s := f.segments.FirstCreating(); s != nil {
		return min(end, max(s.Base, f.offsets.synced))
	}
	return end
}

// State implements journal.Log.
func (f *flusher) State() journal.LogState {
	return journal.LogState{
		Start:          f.segments.Start,
		Synced:         f.offsets.synced,
		Durable:        f.offsets.durable,
		End:            f.offsets.end,
		Generation:     f.status.Generation,
		StopError:      f.status.StopErr,
		IsTruncating:   f.status.Truncations > 0,
		AcksBeforeSync: f.opts.Config.acksBeforeSync(),
	}
}

// SegmentsEnd implements journal.Log.
func (f *flusher) SegmentsEnd() int64 {
	return f.segments.DurableEnd(f.offsets.synced)
}

// SyncSegments implements journal.Log.
func (f *flusher) SyncSegments(now env.Time, out *env.Outbox) bool {
	f.startSync(now, out)
	for _, s := range f.segments.Tail(f.offsets.synced) {
		if s.Synced != s.End && (!s.Syncing || s.SyncingEnd != s.End) {
			return false // no sync covers its last writes
		}
	}
	return true
}

// SegmentSyncs implements journal.Log.
func (f *flusher) SegmentSyncs(below int64) (syncs []journal.SegmentSync) {
	for _, s := range f.segments.Tail(f.offsets.synced) {
		if s.Synced >= s.End || s.Base >= below {
			continue
		}
		end, generation := s.End, f.status.Generation
		syncs = append(syncs, journal.SegmentSync{File: s.File, Done: func(now env.Time, err error, out *env.Outbox) {
			switch {
			case generation != f.status.Generation:
				f.jobs.checkStaleSync(now, s, err, out)
			case err != nil:
				f.jobs.fail(now, err, out)
			default:
				s.Synced = max(s.Synced, min(end, s.End)) // the segment may be shorter now
			}
		}})
	}
	return syncs
}

// Journaled implements journal.Log.
func (f *flusher) Journaled(now env.Time) { f.unsyncedRecords, f.lastFlush = 0, now.Mono }

// Advance implements journal.Log.
func (f *flusher) Advance(now env.Time, out *env.Outbox) { f.advance(now, out) }

// Fail implements journal.Log.
func (f *flusher) Fail(now env.Time, err error, out *env.Outbox) { f.jobs.fail(now, err, out) }
