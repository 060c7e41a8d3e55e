package producers

import (
	"cmp"
	"math"
	"slices"
	"sort"

	"odradek/node/record"
)

// EndedTransaction is a transaction whose marker is in the log.
type EndedTransaction struct {
	ProducerID  int64
	FirstOffset int64
	Marker      int64 // offset of the marker
	LastStable  int64 // all transactions that end later begin at or after this offset
	aborted     bool
}

// Transactions is what a log knows about its transactions that have ended (KIP-98). A transaction
// begins with the first batch of its producer, and ends with a marker:
//
//	first batch ............ marker ............ high watermark reaches the marker
//	   open: in State        |  undecided        |  decided; remembered only if aborted
//
// Consumers with read_committed read below the last stable offset: the first offset of the oldest
// transaction that is open or undecided. They skip the records of aborted transactions.
//
// If transactions are derived from records of which some are damaged, markers may be missing:
//
//	first batch ... | damaged: its marker? whole transactions? | ... next marker of the producer
//	`----------------------- uncertain -----------------------'
//
// Such consumers get no records of an uncertain range.
//
// Invariant: aborted and undecided are in the order of their markers. The zero value is empty.
type Transactions struct {
	aborted   []EndedTransaction
	undecided []EndedTransaction // whose markers may be uncommitted or unsynced
	uncertain []record.Range     // offsets for which aborted may be wrong

	// When a log is opened, transactions that ended before knownFrom are not in undecided. Until the
	// high watermark has reached that offset, the last stable offset is savedLastStable.
	knownFrom, savedLastStable int64
}

// endingFrom returns the transactions whose markers are at or above an offset.
func endingFrom(all []EndedTransaction, offset int64) []EndedTransaction {
	return all[sort.Search(len(all), func(i int) bool { return all[i].Marker >= offset }):]
}

// Collect takes the transactions that have ended from a State, and returns the aborted ones.
func (x *Transactions) Collect(p *State) (aborted []EndedTransaction) {
	known := len(x.aborted)
	for _, t := range p.ended {
		x.undecided = append(x.undecided, t)
		if t.aborted {
			x.aborted = append(x.aborted, t)
		}
	}
	p.ended = nil
	return x.aborted[known:]
}

// Resume records, when a log is opened, that the transactions that ended before knownFrom were not
// collected. lastStable is the last stable offset that was saved.
func (x *Transactions) Resume(knownFrom, lastStable int64) {
	x.knownFrom, x.savedLastStable = knownFrom, lastStable
}

// FirstUnstable returns the first offset of the oldest transaction that is open in p or undecided, at
// most the high watermark. That is the last stable offset, unless the log starts later.
func (x *Transactions) FirstUnstable(p *State, highWatermark int64) int64 {
	first := highWatermark
	if highWatermark < x.knownFrom {
		first = min(first, x.savedLastStable)
	}
	for _, t := range endingFrom(x.undecided, highWatermark) {
		first = min(first, t.FirstOffset)
	}
	if len(p.open) > 0 {
		first = min(first, p.open[0].firstOffset)
	}
	return first
}

// ForgetDecided forgets the transactions whose markers are below the high watermark, and synced: a
// recovery point needs the last stable offset at the lower of the two.
func (x *Transactions) ForgetDecided(highWatermark, synced int64) {
	if len(x.undecided) > 0 {
		x.undecided = endingFrom(x.undecided, min(highWatermark, synced))
	}
}

// ForgetBefore forgets the aborted transactions that ended before the start of the log.
func (x *Transactions) ForgetBefore(start int64) {
	if len(x.aborted) > 0 && x.aborted[0].Marker < start {
		x.RemoveAborted(func(t EndedTransaction) bool { return t.Marker < start })
	}
}

// Truncate forgets the transactions that ended at or after an offset, before they are collected again.
func (x *Transactions) Truncate(end int64) {
	isLater := func(t EndedTransaction) bool { return t.Marker >= end }
	x.RemoveAborted(isLater)
	x.undecided = slices.DeleteFunc(x.undecided, isLater)
	x.knownFrom = min(x.knownFrom, end)
}

// AbortedCount returns the number of aborted transactions.
func (x *Transactions) AbortedCount() int { return len(x.aborted) }

// SetAborted replaces the aborted transactions by results of DecodeAborted.
func (x *Transactions) SetAborted(all []EndedTransaction) { x.aborted = all }

// RemoveAborted forgets the aborted transactions for which matches reports true.
func (x *Transactions) RemoveAborted(matches func(EndedTransaction) bool) {
	x.aborted = slices.DeleteFunc(x.aborted, matches)
}

// AbortedBetween returns the aborted transactions whose markers are in [from, to). The result is valid
// until x changes.
func (x *Transactions) AbortedBetween(from, to int64) []EndedTransaction {
	later := endingFrom(x.aborted, from)
	return later[:len(later)-len(endingFrom(later, to))]
}

// AbortedOverlapping returns the aborted transactions that have records in a range, and whose markers are
// below end. They are in the order of their first offsets: clients rely on that.
func (x *Transactions) AbortedOverlapping(r record.Range, end int64) (found []EndedTransaction) {
	for _, t := range x.AbortedBetween(r.From, end) {
		if t.FirstOffset < r.To {
			found = append(found, t)
		}
		if t.LastStable >= r.To {
			break
		}
	}
	slices.SortFunc(found, func(a, b EndedTransaction) int { return cmp.Compare(a.FirstOffset, b.FirstOffset) })
	return found
}

// Rebuild replaces the aborted transactions below end by those of a State that was derived from all
// batches below end, except the damaged ones.
func (x *Transactions) Rebuild(p *State, end int64, damaged []record.Range) {
	x.uncertain = slices.Clone(damaged)
	x.FlagInterrupted(p, 0, damaged)
	aborted := slices.DeleteFunc(p.ended, func(t EndedTransaction) bool { return !t.aborted })
	x.aborted = append(aborted, x.AbortedBetween(end, math.MaxInt64)...)
}

// FlagInterrupted makes the transactions uncertain that are open at a damaged range. p was derived from
// the batches at or after an offset, and is not collected yet.
func (x *Transactions) FlagInterrupted(p *State, from int64, damaged []record.Range) {
	for _, d := range damaged {
		r := record.Range{From: p.firstOpenAt(d.From), To: d.To}
		if d.To > from && r.From < d.From && !slices.Contains(x.uncertain, r) {
			x.uncertain = append(x.uncertain, r)
		}
	}
}

// HasUncertain reports whether the aborted transactions may be wrong for records at or after an offset.
func (x *Transactions) HasUncertain(from int64) bool {
	return slices.ContainsFunc(x.uncertain, func(r record.Range) bool { return r.To > from })
}

// Uncertain returns the ranges in which it is unknown which records are aborted, in any order.
func (x *Transactions) Uncertain() []record.Range { return x.uncertain }
