package storage

import (
	"cmp"

	"odradek/node/record"
	"odradek/node/storage/producers"
	"odradek/node/storage/segment"
)

// AbortedTransactions returns the aborted transactions that have records in a slice, which begins at
// an offset and was read below limit. They are in the order of their first offsets.
func (r *Reader) AbortedTransactions(from, limit int64, slice *Slice) []producers.EndedTransaction {
	if len(slice.Parts) == 0 || r.state.transactions.AbortedCount() == 0 {
		return nil
	}
	limit = min(limit, cmp.Or(slice.endBound, r.segments.At(from).End))
	return r.state.transactions.AbortedOverlapping(record.Range{From: from, To: limit}, r.offsets.end)
}

// CommittedLimit returns the offset up to which a consumer with read_committed may read, if it begins at from:
// limit, or the next records of which it is unknown whether they are aborted. It returns a segment.DamagedError if from
// is among these.
func (r *Reader) CommittedLimit(from, limit int64) (int64, error) {
	for _, x := range r.state.transactions.Uncertain() {
		switch {
		case x.To <= from || from < r.segments.Start || from >= limit:
		case x.From <= from:
			return 0, &segment.DamagedError{Range: x}
		default:
			limit = min(limit, x.From)
		}
	}
	return limit, nil
}
