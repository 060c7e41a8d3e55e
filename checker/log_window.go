package checker

import (
	"math"
	"slices"

	"github.com/anishathalye/porcupine"

	"odradek/models"
)

// windowBuilder divides the history of a partition into windows for Porcupine. An append that
// spans a cut, or has an unknown outcome, belongs to the window in which an end beyond it is
// first reported; any fetch of its records shows its offset. An append that was never observed
// is optional in every window that has room for it.
//
//	      cut            cut
//	|--a--| |  |--b--|    |     a, b   each is entirely in one window
//	   |------x-----------|--|  x      in the second window, where the end of b shows it
//	        |      |---r--|--|  r      a read that spans a cut: left out
//	|--m--------------------    m      never observed: optional, or nowhere
type windowBuilder struct {
	*partitionLog
	porcupineWindow // the current one
	cuts            []int64
	begin           int64      // start time of the current window
	placedAppends   []endClaim // claims of all appends with a known offset
	endsByTime      runningMax
	reads           []endClaim  // remaining reads, by invocation
	upcoming        []placement // appends that begin after the current window, by invocation
	pending         []placement // appends with a known offset that a later window may need
	unplacedPending []placement // appends without a known offset that have begun

	lengthBefore int64 // least length of the log at the beginning of the window
	lengthAfter  int64 // and at its end
	notInWindows int   // number of operations that no window contains
	isComplete   bool  // the windows show Porcupine everything that the sweep uses
}

// maxOptionalAppends limits the appends in a window of which nothing is known, because each of
// them multiplies the work.
const maxOptionalAppends = 4

func newWindowBuilder(p *partitionLog) *windowBuilder {
	w := &windowBuilder{partitionLog: p, begin: math.MinInt64}
	w.cuts, w.isComplete = p.windowCuts()
	w.isComplete = w.isComplete &&
		(len(w.cuts) == 1 || (len(p.gaps) == 0 && !p.inconclusive && !p.hasConflict && !p.hasUnplacedAppend()))
	for _, s := range p.claims {
		if s.ret != never {
			w.endsByTime.add(s.ret, s.end, s.id)
		}
		if s.kind == appendedBatch {
			w.placedAppends = append(w.placedAppends, s)
		}
	}
	w.endsByTime.build()
	w.reads = p.endObservations()
	w.upcoming = p.possibleAppends()
	if p.hasUnboundedDuplicates() || (len(p.guesses) > 0 && len(w.cuts) > 1) {
		w.isComplete, w.notInWindows, w.cuts = false, len(w.reads)+len(w.upcoming), nil
	}
	return w
}

// hasUnboundedDuplicates reports whether a batch may be in the log any number of times, at
// offsets that no response shows.
func (p *partitionLog) hasUnboundedDuplicates() bool {
	return len(p.gaps)+len(p.guesses) > 0 &&
		slices.ContainsFunc(p.produces, func(id ID) bool { return mayDuplicate(p.row(id)) })
}

// hasUnplacedAppend reports whether an append certainly happened at an unknown offset.
func (p *partitionLog) hasUnplacedAppend() bool {
	return slices.ContainsFunc(p.produces, func(id ID) bool {
		r := p.row(id)
		return p.baseOffset[id] == unknownBase && r.count > 0 && p.appendDeadline(r) != never
	})
}

// endObservations returns all operations that observe the state of the log: successful fetches,
// and the claims of ListOffsets and DeleteRecords.
func (p *partitionLog) endObservations() []endClaim {
	var all []endClaim
	for _, id := range p.fetches {
		if r := p.row(id); fetchSucceeded(r) {
			all = append(all, endClaim{invoke: r.invoke, ret: r.ret, id: id})
		}
	}
	for _, s := range p.claims {
		if s.id >= 0 && s.kind != appendedBatch && p.row(s.id).kind != FetchOp {
			all = append(all, s)
		}
	}
	slices.SortStableFunc(all, func(a, b endClaim) int { return compare(a.invoke, b.invoke) })
	return all
}

// possibleAppends returns all appends that may be in the log. Those without a known offset are
// included only if there is room for them.
func (p *partitionLog) possibleAppends() []placement {
	all := slices.Clone(p.copies)
	room := len(p.gaps) > 0 || p.inconclusive
	for _, id := range p.produces {
		r := p.row(id)
		if r.count > 0 && r.outcome != Fail &&
			(p.baseOffset[id] != unknownBase || room || p.appendDeadline(r) != never) {
			all = append(all, placement{id, p.baseOffset[id], int(r.count)})
		}
	}
	slices.SortStableFunc(all, func(a, b placement) int { return compare(p.row(a.op).invoke, p.row(b.op).invoke) })
	return all
}

// next builds the next window. The result is false if there is none.
func (w *windowBuilder) next() bool {
	if len(w.cuts) == 0 {
		return false
	}
	end := w.cuts[0]
	w.ops, w.ids = nil, nil
	w.lengthBefore, w.lengthAfter = w.minLengthAt(w.begin), w.minLengthAt(end)
	w.model = models.Log(models.KnownPrefix{End: w.lengthBefore, Value: w.valueAt})
	w.addReads(end)
	earlier := len(w.unplacedPending)
	w.addAppends(end)
	if !w.addUnplacedAppends(earlier, end) {
		w.notInWindows += len(w.ops)
		w.ops, w.isComplete = nil, false
	}
	w.closeOpenOperations()
	w.cuts, w.begin = w.cuts[1:], end
	return true
}

// minLengthAt returns the largest end of the log that was reported by a time.
func (w *windowBuilder) minLengthAt(at int64) int64 {
	if at < math.MaxInt64 {
		at++
	}
	s, _ := w.endsByTime.before(at)
	return s.value
}

func (w *windowBuilder) addReads(end int64) {
	for len(w.reads) > 0 && w.reads[0].invoke <= end {
		s := w.reads[0]
		w.reads = w.reads[1:]
		if s.ret > end {
			w.notInWindows++
			continue
		}
		in, out := w.readOperation(s)
		w.add(s.id, in, out, s.ret)
	}
}

// readOperation returns the input and output of a read for models.Log.
func (w *windowBuilder) readOperation(s endClaim) (models.Read, models.ReadResult) {
	r := w.row(s.id)
	if r.kind != FetchOp {
		return models.Read{From: models.UnknownOffset, Lagging: s.isLowerBound()}, models.ReadResult{End: s.start}
	}
	out := models.ReadResult{End: r.highWatermark()}
	for _, rec := range w.history.recordsOf(r) {
		out.Records = append(out.Records, models.Record{Offset: rec.Offset, Value: uint64(rec.Value)})
	}
	return models.Read{From: r.offset, Lagging: w.opts.EndMayLag}, out
}

func (w *windowBuilder) add(id ID, in, out any, ret int64) {
	r := w.row(id)
	w.ops = append(w.ops,
		porcupine.Operation{ClientId: int(r.process), Input: in, Output: out, Call: r.invoke, Return: ret})
	w.ids = append(w.ids, id)
}

// addAppends adds the appends that belong to the window ending at end. Those that a later window
// may need stay pending.
func (w *windowBuilder) addAppends(end int64) {
	for ; len(w.upcoming) > 0 && w.row(w.upcoming[0].op).invoke <= end; w.upcoming = w.upcoming[1:] {
		if s := w.upcoming[0]; s.base == unknownBase {
			w.unplacedPending = append(w.unplacedPending, s)
		} else {
			w.pending = append(w.pending, s)
		}
	}
	w.pending = slices.DeleteFunc(w.pending, func(s placement) bool {
		r := w.row(s.op)
		ret := w.appendedBy(s, r)
		switch over := ret != never && ret <= end; {
		case s.base < w.lengthBefore && r.invoke <= w.begin: // it is in the log before the window
			return true
		case over:
			w.addAppend(s, r, models.AppendResult{Base: r.offset}, ret)
			return true
		case s.base < w.lengthAfter: // an end reported in the window shows that it took effect
			w.addAppend(s, r, models.AppendResult{Base: s.base}, never)
		}
		return false
	})
}

// addUnplacedAppends adds the appends without a known offset: those that certainly took effect
// before the time end, and the others as optional. The first elements of unplacedPending, earlier
// in number, began before the window. It returns false if there are too many optional ones.
func (w *windowBuilder) addUnplacedAppends(earlier int, end int64) bool {
	room, optional := w.hasRoom(), earlier
	for _, s := range w.unplacedPending[earlier:] {
		r := w.row(s.op)
		if ret := w.appendDeadline(r); ret == never || ret > end {
			optional++
		} else { // it stays pending: a later end may be the first to include it
			w.addAppend(s, r, models.AppendResult{Base: models.UnknownOffset}, ret)
		}
	}
	if room && optional > maxOptionalAppends {
		return false
	}
	for i := 0; room && i < len(w.unplacedPending); i++ {
		s, r := w.unplacedPending[i], w.row(w.unplacedPending[i].op)
		if ret := w.appendDeadline(r); i < earlier || ret == never || ret > end {
			w.addAppend(s, r, nil, never)
		}
	}
	return true
}

// appendedBy returns the time by which an append has certainly taken effect, or never.
func (w *windowBuilder) appendedBy(s placement, r *row) int64 {
	if s.base != w.baseOffset[s.op] { // a duplicate
		return never
	}
	return w.appendDeadline(r)
}

// hasRoom reports whether a batch without a known offset may be in the part of the log that the
// window covers.
func (w *windowBuilder) hasRoom() bool {
	return w.inconclusive ||
		slices.ContainsFunc(w.gaps, func(g gap) bool { return g.from < w.lengthAfter && g.to > w.lengthBefore })
}

// addAppend adds an append. If response is nil, the append is optional.
func (w *windowBuilder) addAppend(s placement, r *row, response any, ret int64) {
	in := models.Append{Optional: response == nil}
	for _, rec := range w.history.recordsOf(r) {
		in.Values = append(in.Values, uint64(rec.Value))
	}
	if response == nil {
		response = models.AppendResult{Base: models.UnknownOffset}
	}
	w.add(s.op, in, response, ret)
}

// closeOpenOperations lets operations without a return time end after all others, as Porcupine's
// picture needs a finite time.
func (w *windowBuilder) closeOpenOperations() {
	last := int64(math.MinInt64)
	for i := range w.ops {
		if ret := w.ops[i].Return; ret != never {
			last = max(last, ret)
		}
		last = max(last, w.ops[i].Call)
	}
	for i := range w.ops {
		if w.ops[i].Return == never {
			w.ops[i].Return = last + 1
		}
	}
}

// valueAt returns the value at an offset, if a batch of known place contains it.
func (w *windowBuilder) valueAt(offset int64) (value uint64, known bool) {
	i, _ := slices.BinarySearchFunc(w.placedAppends, offset, func(s endClaim, o int64) int {
		if s.start <= o {
			return -1
		}
		return 1
	})
	if i == 0 || offset >= w.placedAppends[i-1].end {
		return 0, false
	}
	s := &w.placedAppends[i-1]
	records := w.history.recordsOf(w.row(s.id))
	if s.end-s.start == int64(len(records)) {
		return uint64(records[offset-s.start].Value), true
	}
	return uint64(w.known.getOrAdd(uint64(offset)).value), true // a guessed placement has only the record that was read
}
