package storage

import (
	"fmt"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/segment"
)

// Append appends a validated batch as the leader: it assigns the offsets and the leader epoch, and
// returns the base offset. The bytes of the batch must not change afterwards.
func (l *Log) Append(now env.Time, v *record.Validated, epoch int32, out *env.Outbox) (base int64, err error) {
	if err := l.CheckAppendable(); err != nil {
		return 0, err
	}
	base = l.offsets.end
	v.Assign(base, epoch)
	l.appendBatch(v.Batch, v.Max, out)
	return base, nil
}

// AppendFollower appends a batch that has its offsets and epoch from the leader. If the log starts
// inside the first batch, as after DeleteRecords, that batch may begin before the start.
func (l *Log) AppendFollower(now env.Time, b record.Batch, out *env.Outbox) error {
	if err := l.CheckAppendable(); err != nil {
		return err
	}
	if l.segments.Len() == 0 && b.BaseOffset() < l.offsets.end && l.offsets.end <= b.LastOffset() {
		l.offsets.end = b.BaseOffset() // its segment begins there
	}
	// The leader may have removed batches that this log has.
	if b.IsGap() && b.BaseOffset() < l.offsets.end && l.offsets.end <= b.LastOffset() {
		rest := record.GapOf(b)
		rest.From = l.offsets.end
		b = rest.Batch()
	}
	if b.BaseOffset() != l.offsets.end {
		return fmt.Errorf("%w: its base offset is %d, the log ends at %d", ErrGap, b.BaseOffset(), l.offsets.end)
	}
	l.appendBatch(b, segment.TimestampOf(b), out)
	return nil
}

// CheckAppendable returns why the log accepts no records now, or nil. While it returns an error,
// the producer state may contain batches that are about to be truncated.
func (l *Log) CheckAppendable() error { return l.jobs.checkAppendable() }

// appendBatch adds a batch that has its offsets to the log, and emits its write.
func (l *Log) appendBatch(b record.Batch, latest record.TimestampOffset, out *env.Outbox) {
	s := l.creator.segmentFor(b, latest, out)
	position := s.Size
	l.applyBatch(s, b, latest, &out.Knobs)
	l.flusher.write(s, position, b, out)
}

// applyBatch updates the segment, the end of the log and the derived state for the next batch.
func (l *Log) applyBatch(s *segment.Segment, b record.Batch, latest record.TimestampOffset, knobs *env.Knobs) {
	l.segments.ApplyBatch(s, b, latest, knobs)
	l.offsets.end = b.NextOffset()
	l.state.apply(b)
}

// NeedsSync reports whether the next Drained has something to sync.
func (l *Log) NeedsSync() bool { return l.flusher.needsSync() }

// Drained is called after each batch of events. It starts to make the new records durable: through
// the journal, or by a sync of each segment that has writes not covered by one. Each segment has
// at most one sync in flight; the next one covers all writes made meanwhile. With flush.ms it has
// to be called periodically as well.
func (l *Log) Drained(now env.Time, out *env.Outbox) { l.flusher.drained(now, out) }

// NoteSynced makes the journal note how far the segments are synced, unless it shows that already. A
// segment that is cut short later is then known to have lost records.
func (l *Log) NoteSynced() { l.flusher.journal.NoteSynced() }

// DiscardJournaled gives up the records that the journal has of a stopped log, so that the other logs
// can use their space. The manifest must already know what the log had, so that the loss is noticed.
func (l *Log) DiscardJournaled(now env.Time, out *env.Outbox) { l.flusher.journal.Discard(now, out) }

// SetReplicated records that followers read records before they are durable. From then on a full
// disk truncates nothing below Written: otherwise the leader could put other records at the same
// offsets in the same leader epoch, and the followers could not detect it.
func (l *Log) SetReplicated() { l.replicated = true }

// Loan says for how long a log refers to the bytes of batches that are appended after NewLoan.
type Loan struct {
	log        *Log
	generation int
}

// NewLoan is called before batches are appended whose memory the caller wants to reuse.
func NewLoan(l *Log) Loan { return Loan{l, l.status.Generation} }

// HasEnded reports whether all records of the log are flushed. It is never true after a truncation, a failure or a
// close: writes of removed records may then be in flight.
func (x Loan) HasEnded() bool {
	return x.generation == x.log.status.Generation && x.log.IsFlushed(x.log.End()-1)
}
