package storage

import (
	"slices"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/record"
)

// journalProgress says how far the records of a log have come in the journal.
//
//	........ synced | durable | gap | durable | syncRequested: in a frame or a sync in flight | pending
//	   in segments      in journal
//
// Log.Durable reaches up to the first gap.
type journalProgress struct {
	pending       []record.Batch // appended batches for the next frame; emptied at DirectSyncBytes, because the segment is then synced instead
	pendingBytes  int64          // size of pending
	syncRequested int64          // offset below which all records are durable or being synced, in the journal or in the segment
	durable       []record.Range // ranges that are durable in the journal, ascending
	halfEnds      [2]int64       // end of the log's records in each half of the journal; 0: none
	queued        bool           // the log is enqueued for the next frame

	syncBlocked bool // a write has failed on a full disk: no sync until the log is truncated
}

// usesJournal reports whether the journal may make the log's records durable.
func (l *Log) usesJournal() bool { return l.opts.Journal != nil && !l.AcksBeforeSync() }

// addPending adds a batch that was just appended. If too much is pending for the journal, it drops
// all: the segment will be synced directly.
func (j *journalProgress) addPending(b record.Batch, directSyncBytes int64) {
	j.pending = append(j.pending, b)
	if j.pendingBytes += int64(len(b)); j.pendingBytes >= directSyncBytes {
		j.clearPending()
	}
}

// dropSynced removes pending batches that a sync of the segments has made durable.
func (j *journalProgress) dropSynced(synced int64) {
	n := 0
	for ; n < len(j.pending) && j.pending[n].NextOffset() <= synced; n++ {
		j.pendingBytes -= int64(len(j.pending[n]))
	}
	j.pending = slices.Delete(j.pending, 0, n)
	j.syncRequested = max(j.syncRequested, synced)
}

// maxPendingCapacity is how many batches a log keeps room for while none is pending.
const maxPendingCapacity = 16

// clearPending removes all pending batches.
func (j *journalProgress) clearPending() {
	if j.pendingBytes = 0; cap(j.pending) > maxPendingCapacity {
		j.pending = nil
	}
	clear(j.pending)
	j.pending = j.pending[:0]
}

// fitsJournal reports whether all records without a requested sync are pending, and so small
// enough for the journal.
func (j *journalProgress) fitsJournal() bool {
	return len(j.pending) > 0 && j.pending[0].BaseOffset() <= j.syncRequested
}

// addDurable adds a range that the journal has made durable. It usually continues the last one, so
// that the list stays short.
func (j *journalProgress) addDurable(r record.Range) {
	if n := len(j.durable); n > 0 && j.durable[n-1].To == r.From {
		j.durable[n-1].To = r.To
		return
	}
	j.durable = append(j.durable, r)
}

// truncate removes everything at or after an offset.
func (j *journalProgress) truncate(end int64) {
	j.clearPending()
	j.syncRequested = min(j.syncRequested, end)
	j.durable = slices.DeleteFunc(j.durable, func(r record.Range) bool { return r.From >= end })
	for i := range j.durable {
		j.durable[i].To = min(j.durable[i].To, end)
	}
}

// journaledEnd returns the offset up to which segments and journal together hold all records
// durably. Records in a segment whose creation is not durable do not count: after a power cut
// there would be no file to replay them into.
func (l *Log) journaledEnd() int64 {
	j := &l.journal
	j.durable = slices.DeleteFunc(j.durable, func(r record.Range) bool { return r.To <= l.synced })
	at := l.synced
	for _, r := range j.durable {
		if r.From > at && !mutant.On("B32") { // B32: journaled records count although earlier ones are not durable
			break
		}
		at = max(at, r.To)
	}
	if s := l.segments.FirstCreating(); s != nil {
		return min(at, max(s.Base, l.synced))
	}
	return at
}

// syncWithoutJournal syncs the log's segments instead of writing its records to the journal.
func (l *Log) syncWithoutJournal(now env.Time, out *env.Outbox) {
	l.startSync(now, out)
	for s := range l.segments.All() {
		if s.Synced != s.End && (!s.Syncing || s.SyncingEnd != s.End) {
			return // no sync covers its last writes
		}
	}
	l.journal.syncRequested = l.end
	l.journal.clearPending()
}

// truncateJournals makes sure that no journal, of this or an earlier process, is replayed at or
// after an offset.
func (l *Log) truncateJournals(t *env.Task, end int64) error {
	replayPending := func() bool {
		return l.opts.OldJournalEnd != nil && l.opts.OldJournalEnd() > max(end, 0) && !mutant.On("B34")
	} // B34: does not wait for the replay
	if err := t.Await(func() bool { return !replayPending() }); err != nil {
		return err
	}
	return l.opts.Journal.truncateLog(t, l, end)
}

// syncUpTo makes sure that the segments alone hold what is durable below an offset. A recovery
// point must not cover records that only the journal has.
func (l *Log) syncUpTo(t *env.Task, to int64) error {
	for l.synced < min(to, l.durable) && l.status.StopErr == nil {
		if err := t.Await(func() bool { return l.canSync() }); err != nil {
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
