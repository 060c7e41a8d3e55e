package storage

import (
	"slices"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/record"
	"odradek/node/storage/segment"
)

// If aborted transactions are derived from records of which some are damaged, markers may be missing:
//
//	first batch ... | damaged: its marker? whole transactions? | ... next marker of the producer
//	`----------------------- uncertain -----------------------'
//
// Consumers with read_committed get no records of an uncertain range, and the log is not compacted. The
// recovery point has a checksum that matches no files, so that the next start derives the transactions
// again. The running process does that when the last damaged range is repaired.

// CommittedLimit returns the offset up to which a consumer with read_committed may read, if it begins at from:
// limit, or the next records of which it is unknown whether they are aborted. It returns a segment.DamagedError if from is
// among these.
func (l *Log) CommittedLimit(from, limit int64) (int64, error) {
	for _, r := range l.transactions.uncertain {
		switch {
		case r.To <= from || from < l.segments.Start || from >= limit:
		case r.From <= from:
			return 0, &segment.DamagedError{Range: r}
		default:
			limit = min(limit, r.From)
		}
	}
	return limit, nil
}

// hasUncertainTransactions reports whether the aborted transactions may be wrong for records of the log.
func (l *Log) hasUncertainTransactions() bool {
	return slices.ContainsFunc(l.transactions.uncertain, func(r record.Range) bool { return r.To > l.segments.Start })
}

// markInterrupted marks the transactions as uncertain that are open at a damaged range. p was derived from the
// batches at or after an offset.
func (l *Log) markInterrupted(p *Producers, from int64) {
	for _, d := range l.DamagedRanges() {
		r := record.Range{From: p.firstOpenAt(d.From), To: d.To}
		if d.To > from && r.From < d.From && !slices.Contains(l.transactions.uncertain, r) {
			l.transactions.uncertain = append(l.transactions.uncertain, r)
		}
	}
}

// firstOpenAt returns the first offset of the oldest transaction that is open at an offset, or that offset. It
// knows only the ended transactions that were not collected yet.
func (p *Producers) firstOpenAt(offset int64) int64 {
	first := offset
	if len(p.open) > 0 {
		first = min(first, p.open[0].firstOffset)
	}
	for _, t := range p.ended {
		if t.Marker >= offset {
			first = min(first, t.FirstOffset)
		}
	}
	return first
}

// resolveUncertain derives the aborted transactions again if some are uncertain and no damage is left.
func (l *Log) resolveUncertain(t *env.Task) error {
	// E36: the transactions of repaired records stay unknown, and count as committed.
	if mutant.On("E36") {
		l.transactions.uncertain = nil
	}
	if !l.hasUncertainTransactions() || len(l.DamagedRanges()) > 0 {
		return nil
	}
	return l.rebuildAborted(t)
}
