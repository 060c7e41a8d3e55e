package journal

import (
	"slices"

	"odradek/node/env"
	"odradek/node/record"
)

// Log is what a journal needs from a log.
type Log interface {
	// State returns the offsets and the condition of the log.
	State() LogState
	// SegmentsEnd returns the offset below which the segments alone hold all records durably. Unlike
	// LogState.Synced it includes syncs that have ended since the last Advance.
	SegmentsEnd() int64
	// SyncSegments starts to sync the segments. It reports whether the syncs in flight cover all records.
	SyncSegments(now env.Time, out *env.Outbox) bool
	// SegmentSyncs returns the syncs that make the records below an offset durable in the segments.
	SegmentSyncs(end int64) []SegmentSync

	// Journaled is called when the new records of the log were added to a frame.
	Journaled(now env.Time)
	// Advance is called when more records may be durable.
	Advance(now env.Time, out *env.Outbox)
	// Fail is called when records of the log cannot become durable.
	Fail(now env.Time, err error, out *env.Outbox)
}

// LogState is the state of a log at one moment.
type LogState struct {
	Start, Synced, Durable, End int64
	Generation                  int   // changes with each failure and truncation: older frames then do not count
	StopError                   error // the log has stopped for good
	IsTruncating                bool
	AcksBeforeSync              bool // the log does not use the journal now
}

func (s LogState) isRunning() bool { return s.StopError == nil && !s.IsTruncating }

// SegmentSync is a sync of a segment that the journal carries out, and whose result it passes to Done.
type SegmentSync struct {
	File env.FileID
	Done func(now env.Time, err error, out *env.Outbox)
}

// run carries out the sync. The log gets the result at once, without waiting for other syncs: it must learn of a
// failure before it trusts a later sync of the same file.
func (s SegmentSync) run(t *env.Task) error {
	done := t.Do(env.Disk{Kind: env.Sync, File: s.File})
	s.Done(t.Now(), done.Err, t.Out())
	return nil
}

// Member says how far the records of one log have come in a journal:
//
//	........ synced | durable | gap | durable | syncRequested: in a frame or a sync in flight | pending
//	   in segments      in journal
//
// The log is durable up to the first gap. A Member must not be copied once it is used. Add and Enqueue
// need a journal; the other methods do not.
type Member struct {
	pending       []record.Batch // appended batches for the next frame
	pendingBytes  int64          // size of pending
	syncRequested int64          // below: durable or being synced, in the journal or in the segments
	durable       []record.Range // ranges that are durable in the journal, ascending
	halfEnds      [2]int64       // end of the log's records in each half of the journal; 0: none
	queued        bool           // the log is enqueued for the next frame
	syncBlocked   bool           // see SetSyncBlocked

	reopened bool
	journal  *Journal
	log      Log
	name     string
	topicID  env.UUID
	oldEnd   func() int64
}

// MemberOptions describe a log to its journal.
type MemberOptions struct {
	Log     Log
	Name    string // of the log's directory
	TopicID env.UUID

	// Reopened says that the log had another Member in this journal before, whose records may still
	// be there.
	Reopened bool

	// OldEnd returns the offset below which journals of an earlier process may still be replayed
	// into the log; 0 if none may. nil: there are no such journals.
	OldEnd func() int64
}

// NewMember returns the Member of a log without records in the journal. j may be nil.
func NewMember(j *Journal, o MemberOptions) Member {
	return Member{journal: j, log: o.Log, name: o.Name, topicID: o.TopicID, reopened: o.Reopened, oldEnd: o.OldEnd}
}

// Add adds a batch that was just appended. If too much is pending for the journal, it drops all: the
// segments will be synced directly.
func (m *Member) Add(b record.Batch) {
	m.pending = append(m.pending, b)
	m.pendingBytes += int64(len(b))
	if m.pendingBytes >= m.journal.opts.DirectSyncBytes {
		m.ClearPending()
	}
}

// Enqueue makes the next Journal.Drained start to make the log's new records durable.
func (m *Member) Enqueue() {
	if !m.queued {
		m.queued = true
		m.journal.waiting = append(m.journal.waiting, m)
	}
}

// needsSync reports whether the log has records that are neither durable nor being synced.
func (m *Member) needsSync() bool {
	log := m.log.State()
	return log.isRunning() && max(log.Durable, m.syncRequested) < log.End
}

// fitsJournal reports whether all records without a requested sync are pending, and so small
// enough for the journal.
func (m *Member) fitsJournal() bool {
	return len(m.pending) > 0 && m.pending[0].BaseOffset() <= m.syncRequested
}

// frameSize returns how many bytes the log's new records take in a frame.
func (m *Member) frameSize() int64 { return entryHeader + int64(len(m.name)) + m.pendingBytes }

// syncDirectly syncs the log's segments instead of writing its records to the journal.
func (m *Member) syncDirectly(now env.Time, out *env.Outbox) {
	if isCovered := m.log.SyncSegments(now, out); isCovered {
		m.syncRequested = m.log.State().End
		m.ClearPending()
	}
}

// DropSynced removes pending batches that a sync of the segments has made durable.
func (m *Member) DropSynced(synced int64) {
	n := 0
	for ; n < len(m.pending) && m.pending[n].NextOffset() <= synced; n++ {
		m.pendingBytes -= int64(len(m.pending[n]))
	}
	m.pending = slices.Delete(m.pending, 0, n)
	m.syncRequested = max(m.syncRequested, synced)
}

// maxPendingCapacity is how many batches a log keeps room for while none is pending.
const maxPendingCapacity = 16

// ClearPending removes all pending batches.
func (m *Member) ClearPending() {
	if cap(m.pending) > maxPendingCapacity {
		m.pending = nil
	}
	clear(m.pending)
	m.pending, m.pendingBytes = m.pending[:0], 0
}

// addDurable adds a range that the journal has made durable. It usually continues the last one, so
// that the list stays short.
func (m *Member) addDurable(r record.Range) {
	if n := len(m.durable); n > 0 && m.durable[n-1].To == r.From {
		m.durable[n-1].To = r.To
		return
	}
	m.durable = append(m.durable, r)
}

// DurableEnd returns the offset up to which the journal durably continues, without a gap, segments
// that are synced below an offset. It forgets the ranges below that offset.
func (m *Member) DurableEnd(synced int64) int64 {
	m.durable = slices.DeleteFunc(m.durable, func(r record.Range) bool { return r.To <= synced })
	end := synced
	for _, r := range m.durable {
		if r.From > end {
			break
		}
		end = max(end, r.To)
	}
	return end
}

// LowerEnd forgets everything at or after a new end of the log. It changes no file; Truncate does.
func (m *Member) LowerEnd(end int64) {
	m.ClearPending()
	m.syncRequested = min(m.syncRequested, end)
	m.durable = slices.DeleteFunc(m.durable, func(r record.Range) bool { return r.From >= end })
	for i := range m.durable {
		m.durable[i].To = min(m.durable[i].To, end)
	}
}

// ResumeAt records that the records below an offset are durable, and that no later one is being
// synced. The log calls it after a recovery or a truncation.
func (m *Member) ResumeAt(durable int64) { m.syncRequested = durable }

// SetSyncBlocked records whether a write to the segments has failed on a full disk. No sync of them
// can succeed until the log is truncated.
func (m *Member) SetSyncBlocked(blocked bool) { m.syncBlocked = blocked }

// CanSync reports whether a sync of the segments can succeed, or the log has stopped.
func (m *Member) CanSync() bool { return !m.syncBlocked || m.log.State().StopError != nil }

// isReleased reports whether the segments hold all of the log's records in a half.
func (m *Member) isReleased(half int) bool { return m.halfEnds[half] <= m.log.SegmentsEnd() }

// Discard gives up the records that the journal has of a stopped log, so that its half can be
// released for the other logs.
func (m *Member) Discard(now env.Time, out *env.Outbox) {
	j := m.journal
	if j == nil {
		return
	}
	m.halfEnds = [2]int64{}
	for i := range j.halves {
		if j.halves[i].phase == phaseBlocked && j.state == stateReady {
			j.startRelease(now, i, out)
		}
	}
}
