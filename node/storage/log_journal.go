package storage

import (
	"odradek/node/env"
	"odradek/node/storage/journal"
)

// usesJournal reports whether the journal may make the log's records durable.
func (l *Log) usesJournal() bool { return l.opts.Journal != nil && !l.AcksBeforeSync() }

// NoteSynced makes the journal note how far the segments are synced, unless it shows that already. A
// segment that is cut short later is then known to have lost records.
func (l *Log) NoteSynced() { l.journal.NoteSynced() }

// DiscardJournaled gives up the records that the journal has of a stopped log, so that the other logs
// can use their space. The manifest must already know what the log had, so that the loss is noticed.
func (l *Log) DiscardJournaled(now env.Time, out *env.Outbox) { l.journal.Discard(now, out) }

// journaledEnd returns the offset up to which segments and journal together hold all records
// durably. Records in a segment whose creation is not durable do not count: after a power cut
// there would be no file to replay them into.
func (l *Log) journaledEnd() int64 {
	end := l.journal.DurableEnd(l.synced)
	if s := l.segments.FirstCreating(); s != nil {
		return min(end, max(s.Base, l.synced))
	}
	return end
}

// journalAdapter implements journal.Log, whose methods are no part of the API of a Log.
type journalAdapter struct{ log *Log }

func (a journalAdapter) State() journal.LogState {
	l := a.log
	return journal.LogState{
		Start: l.segments.Start, Synced: l.synced, Durable: l.durable, End: l.end, Generation: l.status.Generation,
		StopError: l.status.StopErr, IsTruncating: l.status.Truncations > 0, AcksBeforeSync: l.AcksBeforeSync(),
	}
}

func (a journalAdapter) SegmentsEnd() int64 {
	return a.log.segments.DurableEnd(a.log.synced)
}

func (a journalAdapter) SyncSegments(now env.Time, out *env.Outbox) bool {
	a.log.startSync(now, out)
	for s := range a.log.segments.All() {
		if s.Synced != s.End && (!s.Syncing || s.SyncingEnd != s.End) {
			return false // no sync covers its last writes
		}
	}
	return true
}

func (a journalAdapter) SegmentSyncs(below int64) (syncs []journal.SegmentSync) {
	l := a.log
	for s := range l.segments.All() {
		if s.Synced >= s.End || s.Base >= below {
			continue
		}
		end, generation := s.End, l.status.Generation
		syncs = append(syncs, journal.SegmentSync{File: s.File, Done: func(now env.Time, err error, out *env.Outbox) {
			switch {
			case generation != l.status.Generation:
				l.checkStaleSync(now, s, err, out)
			case err != nil:
				l.fail(now, err, out)
			default:
				s.Synced = max(s.Synced, min(end, s.End)) // the segment may be shorter now
			}
		}})
	}
	return syncs
}

func (a journalAdapter) Journaled(now env.Time) { a.log.unsyncedRecords, a.log.lastFlush = 0, now.Mono }

func (a journalAdapter) Advance(now env.Time, out *env.Outbox) { a.log.advance(now, out) }

func (a journalAdapter) Fail(now env.Time, err error, out *env.Outbox) { a.log.fail(now, err, out) }
