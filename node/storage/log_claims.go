package storage

import (
	"odradek/node/env"
	"odradek/node/storage/producers"
)

// The methods in this file let the simulator compare what a log assumes with its files.

// Synced returns the offset below which the log takes all records to be synced in their segments. A recovery point
// says the same about the records below it, also while it is being written.
func (l *Log) Synced() int64 { return max(l.offsets.synced, l.checkpoints.points.Next.Offset) }

// SegmentFiles calls visit for each segment whose file is open. The log takes its records below synced to be synced.
func (l *Log) SegmentFiles(visit func(file env.FileID, synced int64)) {
	for s := range l.segments.All() {
		if s.File != 0 && !s.Replacing {
			visit(s.File, max(s.Synced, l.Synced()))
		}
	}
}

// AbortedCount returns the number of aborted transactions that the log remembers.
func (r *Reader) AbortedCount() int { return r.state.transactions.AbortedCount() }

// AbortedAt returns the aborted transactions that a fetch of the record at an offset lists.
func (r *Reader) AbortedAt(offset int64) []producers.EndedTransaction {
	return r.AbortedTransactions(offset, r.offsets.end, &Slice{Parts: make([]env.Part, 1), endBound: offset + 1})
}

// noteChange calls OnChange.
func (o *Options) noteChange() {
	if o.OnChange != nil {
		o.OnChange()
	}
}
