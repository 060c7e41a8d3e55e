package storage

import (
	"cmp"
	"slices"
	"sort"

	"odradek/node/mutant"
	"odradek/node/record"
)

// The transactions of a log (KIP-98). A transaction begins with the first batch of its producer, and
// ends with a marker:
//
//	first batch ............ marker ............ high watermark reaches the marker
//	   open: Producers.open  |  undecided        |  decided; if aborted, the index of the segment has it
//
// Consumers with read_committed read below the last stable offset: the first offset of the oldest
// transaction that is open or undecided. They skip the records of aborted transactions.

// EndedTransaction is a transaction whose marker is in the log.
type EndedTransaction struct {
	ProducerID  int64
	FirstOffset int64
	Marker      int64 // offset of the marker
	LastStable  int64 // all transactions that end later begin at or after this offset
	aborted     bool
}

// transactions is what a log knows about its transactions that have ended.
type transactions struct {
	aborted   []EndedTransaction // in the order of their markers
	undecided []EndedTransaction // whose markers may be uncommitted or unsynced, in the same order
	uncertain []record.Range     // offsets for which aborted may be wrong, see transactions_damaged.go

	// When a log is opened, transactions that ended before knownFrom are not in undecided. Until the
	// high watermark has reached that offset, the last stable offset is savedLastStable.
	knownFrom, savedLastStable int64
}

// LastStable returns the last stable offset (LSO): read_committed consumers may read below it.
func (l *Log) LastStable(highWatermark int64) int64 {
	if l.producers == nil { // the log is closed, so that it has no open transaction
		return highWatermark
	}
	first := highWatermark
	if x := &l.transactions; highWatermark < x.knownFrom && !mutant.On("E28") { // E28 (Redpanda 7458): a restart forgets undecided transactions
		first = min(first, x.savedLastStable)
	}
	for _, x := range l.transactions.undecidedAt(highWatermark) {
		if !mutant.On("E32") { // E32: a marker counts before it is committed
			first = min(first, x.FirstOffset)
		}
	}
	if len(l.producers.open) > 0 {
		first = min(first, l.producers.open[0].firstOffset)
		if mutant.On("E1") { // Redpanda 3036: off by one
			first++
		}
	}
	return min(max(first, l.segments.Start), highWatermark)
}

// OldestTransaction returns the producer and the first offset of the oldest open transaction, or -1 and the
// end of the log if none is open.
func (l *Log) OldestTransaction() (producerID, firstOffset int64) {
	if l.producers == nil || len(l.producers.open) == 0 {
		return -1, l.End()
	}
	x := l.producers.open[0]
	return x.producerID, x.firstOffset
}

// undecidedAt returns the transactions whose markers are at or above an offset.
func (x *transactions) undecidedAt(offset int64) []EndedTransaction {
	return x.undecided[sort.Search(len(x.undecided), func(i int) bool { return x.undecided[i].Marker >= offset }):]
}

// forgetDecided forgets the transactions whose markers are below the high watermark, and synced: a recovery
// point needs the last stable offset at the lower of the two.
func (l *Log) forgetDecided() {
	if x := &l.transactions; len(x.undecided) > 0 {
		x.undecided = x.undecidedAt(min(l.highWatermark, l.synced))
	}
}

// truncate forgets the transactions that ended at or after an offset.
func (x *transactions) truncate(end int64) {
	after := func(t EndedTransaction) bool { return t.Marker >= end }
	x.aborted, x.undecided = slices.DeleteFunc(x.aborted, after), slices.DeleteFunc(x.undecided, after)
}

// forgetBefore forgets the aborted transactions that ended before the start of the log.
func (x *transactions) forgetBefore(start int64) {
	if len(x.aborted) > 0 && x.aborted[0].Marker < start {
		x.aborted = slices.DeleteFunc(x.aborted, func(t EndedTransaction) bool { return t.Marker < start })
	}
}

// setProducers replaces the producer state by one that was derived from the batches at or after an
// offset. So the transactions that ended there are derived again, too.
func (l *Log) setProducers(p *Producers, from int64) {
	for s := range l.segments.All() {
		s.AbortedChanged = s.AbortedChanged || s.End > from && l.countAborted(max(s.Base, from), s.End) > 0
	}
	l.transactions.truncate(from)
	l.transactions.knownFrom = min(l.transactions.knownFrom, from)
	l.producers = p
	l.segments.FlagMissingFromState(from)
	l.markInterrupted(p, from)
	l.collectEnded()
}

// collectEnded takes the transactions that have ended from the producer state.
func (l *Log) collectEnded() {
	x := &l.transactions
	for _, t := range l.producers.ended {
		x.undecided = append(x.undecided, t)
		if t.aborted {
			x.aborted = append(x.aborted, t)
			l.segments.At(t.Marker).AbortedChanged = true
		}
	}
	l.producers.ended = nil
	l.forgetDecided()
}

// countAborted returns the number of aborted transactions whose markers are in [from, to).
func (l *Log) countAborted(from, to int64) int { return len(l.abortedBetween(from, to)) }

// abortedBetween returns the aborted transactions whose markers are in [from, to).
func (l *Log) abortedBetween(from, to int64) []EndedTransaction {
	all := l.transactions.aborted
	index := func(offset int64) int {
		return sort.Search(len(all), func(i int) bool { return all[i].Marker >= offset })
	}
	first := index(from)
	return all[first:max(first, index(to))]
}

// AbortedTransactions returns the aborted transactions that have records in a slice, which begins at
// an offset and was read below limit. They are in the order of their first offsets: clients rely on
// that.
func (l *Log) AbortedTransactions(from, limit int64, slice *Slice) (found []EndedTransaction) {
	if len(slice.Parts) == 0 || len(l.transactions.aborted) == 0 {
		return nil
	}
	limit = min(limit, cmp.Or(slice.endBound, l.segments.At(from).End))
	for _, t := range l.abortedBetween(from, l.end) {
		if t.FirstOffset < limit {
			found = append(found, t)
		}
		if t.LastStable >= limit {
			break
		}
	}
	if mutant.On("E29") { // Redpanda: they are in the order of their markers
		return found
	}
	slices.SortFunc(found, func(a, b EndedTransaction) int { return cmp.Compare(a.FirstOffset, b.FirstOffset) })
	return found
}
