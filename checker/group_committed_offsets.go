package checker

import (
	"math"
	"slices"
)

// checkCommittedOffsets checks that commits and OffsetFetch responses have a linearization, as
// operations on a register. If the commits can be told from one another, each value has a span
// of time in which it must have been the current one:
//
//	commit a  |-----|            |-----| OffsetFetch returns a
//	                |------------|         from the first return to the last invocation
//
// Two spans contradict each other if each begins before the other ends (Gibbons and Korach,
// 1997).
func (p *groupPartition) checkCommittedOffsets() {
	r := &offsetRegister{groupPartition: p, opsByValue: map[committedValue]*valueOps{}}
	for _, id := range p.commits {
		k := r.opsOf(id)
		k.writes = append(k.writes, id)
	}
	for _, id := range p.offsetFetches {
		k := r.opsOf(id)
		k.reads = append(k.reads, id)
	}
	r.spans = append(r.spans, r.initialSpans()...)
	for _, s := range r.values {
		r.addSpan(s, r.opsByValue[s])
	}
	r.findConflicts()
	r.checkPerNode()
}

// committedValue is one value of the register.
type committedValue struct {
	offset   int64
	metadata int32
}

// valueOps lists the operations that wrote a value, and those that read it.
type valueOps struct{ writes, reads []ID }

// offsetRegister checks the committed offset of one partition as a register.
type offsetRegister struct {
	*groupPartition
	opsByValue map[committedValue]*valueOps
	values     []committedValue // the keys of opsByValue, in the order in which they were met
	spans      []valueSpan
}

// valueSpan is the time in which a value must have been the current one. The span is empty or
// reversed if the first return is later than the last invocation.
type valueSpan struct {
	firstReturn, lastInvoke int64
	firstReturnID           ID
	lastInvokeID            ID
	commitInvoke            int64 // when its commit was invoked
	isInitial               bool  // the state before the first commit
	wasRead                 bool  // an OffsetFetch returned the value
}

// opsOf returns the operations on the value that the operation id wrote or read.
func (r *offsetRegister) opsOf(id ID) *valueOps {
	row := r.row(id)
	value := committedValue{row.offset, row.metadata}
	if r.opsByValue[value] == nil {
		r.opsByValue[value] = &valueOps{}
		r.values = append(r.values, value)
	}
	return r.opsByValue[value]
}

// mayBeStale reports whether an OffsetFetch may have returned an old value, from a deposed
// coordinator.
func (p *groupPartition) mayBeStale(id ID) bool {
	return p.opts.CoordinatorMayBeDeposed && p.row(id).invoke < min(p.groupsCaughtUp, p.finalRead)
}

func newValueSpan(commitInvoke int64) valueSpan {
	return valueSpan{
		firstReturn:   math.MaxInt64,
		lastInvoke:    math.MinInt64,
		firstReturnID: -1,
		lastInvokeID:  -1,
		commitInvoke:  commitInvoke,
	}
}

// addReturn extends the span: the value was current before the operation id returned.
func (s *valueSpan) addReturn(at int64, id ID) {
	if at < s.firstReturn || (s.firstReturnID < 0 && !s.isInitial) {
		s.firstReturn, s.firstReturnID = at, id
	}
}

// addInvoke extends the span: the value was current after the operation id was invoked.
func (s *valueSpan) addInvoke(at int64, id ID) {
	if at > s.lastInvoke || s.lastInvokeID < 0 {
		s.lastInvoke, s.lastInvokeID = at, id
	}
}

func (r *offsetRegister) addRead(s *valueSpan, id ID) {
	s.addReturn(r.row(id).ret, id)
	if !r.mayBeStale(id) {
		s.addInvoke(r.row(id).invoke, id)
	}
}

// initialSpans returns the span of the time before the first commit, if it was observed. If
// offsets may be deleted, there can be several such times, which cannot be told apart.
func (r *offsetRegister) initialSpans() []valueSpan {
	none := committedValue{Unknown, 0}
	k := r.opsByValue[none]
	if k == nil {
		return r.unreadSpans(r.deletions)
	}
	delete(r.opsByValue, none)
	if len(r.deletions) > 0 || r.opts.OffsetsExpire {
		r.inconclusive = true
		return nil
	}
	s := newValueSpan(math.MinInt64)
	s.firstReturn, s.isInitial, s.wasRead = math.MinInt64, true, true
	for _, id := range k.reads {
		r.addRead(&s, id)
	}
	return []valueSpan{s}
}

// addSpan adds the span of one value.
func (r *offsetRegister) addSpan(at committedValue, k *valueOps) {
	switch {
	case k == nil: // the initial state, see initialSpans
	case len(k.writes) == 0:
		r.reportNeverCommitted(at, k.reads[0])
	case len(k.reads) == 0:
		r.spans = append(r.spans, r.unreadSpans(k.writes)...)
	case len(k.writes) > 1: // it is unclear which of them was read
		r.inconclusive = true
		r.checkReadBeforeCommit(k)
	default:
		r.checkReadBeforeCommit(k)
		w := r.row(k.writes[0])
		s := newValueSpan(w.invoke)
		s.wasRead = true
		s.addInvoke(w.invoke, k.writes[0])
		if w.outcome == OK {
			s.addReturn(w.ret, k.writes[0])
		}
		for _, id := range k.reads {
			r.addRead(&s, id)
		}
		r.readCommits[k.writes[0]] = true
		r.spans = append(r.spans, s)
	}
}

// unreadSpans returns the spans of commits that no OffsetFetch returned. Each was current at
// some moment during its operation.
func (r *offsetRegister) unreadSpans(writes []ID) (all []valueSpan) {
	for _, id := range writes {
		if w := r.row(id); w.outcome == OK {
			all = append(all, valueSpan{
				firstReturn: w.ret, lastInvoke: w.invoke, firstReturnID: id, lastInvokeID: id, commitInvoke: w.invoke,
			})
		}
	}
	return all
}

// checkReadBeforeCommit looks for an OffsetFetch that returned a value before the commit of it
// began.
func (r *offsetRegister) checkReadBeforeCommit(k *valueOps) {
	for _, id := range k.reads {
		if r.row(id).ret < r.row(k.writes[0]).invoke {
			r.reportIllegal("phantom-commit", []ID{k.writes[0], id}, "returned %d, which was committed later",
				r.row(id).offset)
		}
	}
}

// reportNeverCommitted reports an OffsetFetch that returned a value which no successful commit
// can have written.
func (r *offsetRegister) reportNeverCommitted(at committedValue, read ID) {
	for _, id := range r.failedCommits {
		if w := r.row(id); at == (committedValue{w.offset, w.metadata}) {
			r.reportIllegal("refused-commit-read", []ID{id, read}, "returned %d, whose commit was refused", at.offset)
			return
		}
	}
	r.reportIllegal("phantom-commit", []ID{read}, "returned %d %q, which no client committed",
		at.offset, r.history.texts.values[at.metadata])
}

// reportIllegal adds an anomaly that leaves the committed offsets without a linearization.
func (r *offsetRegister) reportIllegal(name string, ops []ID, format string, args ...any) {
	r.illegal = true
	r.report(name, r.tp, ops, format, args...)
}

// findConflicts looks for two spans that contradict each other. For each span it considers,
// among all that begin before it ends, the one that ends last.
func (r *offsetRegister) findConflicts() {
	slices.SortStableFunc(r.spans, func(a, b valueSpan) int { return compare(a.firstReturn, b.firstReturn) })
	// the spans that end last, and second to last, among [0, i]
	first, second := make([]int, len(r.spans)), make([]int, len(r.spans))
	last, secondLast := -1, -1
	for i := range r.spans {
		switch {
		case last < 0 || r.spans[i].lastInvoke > r.spans[last].lastInvoke:
			last, secondLast = i, last
		case secondLast < 0 || r.spans[i].lastInvoke > r.spans[secondLast].lastInvoke:
			secondLast = i
		}
		first[i], second[i] = last, secondLast
	}
	reported := map[ID]bool{}
	for i := range r.spans {
		current := &r.spans[i]
		n, _ := slices.BinarySearchFunc(r.spans, current.lastInvoke, func(s valueSpan, at int64) int {
			return compare(s.firstReturn, at)
		})
		if n == 0 {
			continue
		}
		other := first[n-1]
		if other == i {
			other = second[n-1]
		}
		if other >= 0 && r.spans[other].lastInvoke > current.firstReturn {
			r.reportConflict(current, &r.spans[other], reported)
		}
	}
}

// reportConflict reports two spans that contradict each other: the older value was returned
// while the newer one was current.
func (r *offsetRegister) reportConflict(older, newer *valueSpan, reported map[ID]bool) {
	if newer.isInitial || (!older.isInitial && newer.commitInvoke < older.commitInvoke) {
		older, newer = newer, older
	}
	if reported[older.lastInvokeID] {
		return
	}
	reported[older.lastInvokeID] = true
	name := "committed-went-back"
	switch {
	case older.isInitial:
		name = "committed-vanished"
	case newer.firstReturnID >= 0 && r.row(newer.firstReturnID).kind == OffsetCommitOp:
		name = "lost-commit"
	}
	r.reportIllegal(name, []ID{newer.firstReturnID, older.lastInvokeID},
		"returned %s after %s had been the committed offset",
		r.offsetOf(older.lastInvokeID), r.offsetOf(newer.firstReturnID))
}

// offsetOf returns the offset that an operation wrote or read, for messages.
func (r *offsetRegister) offsetOf(id ID) string {
	if row := r.row(id); row.kind != OffsetDeleteOp && row.offset != Unknown {
		return numberText(row.offset)
	}
	return "none"
}

// checkPerNode checks responses that may come from a deposed coordinator. Even such a node must
// know every commit that it has acknowledged, and every commit that was written before a
// generation which it has assigned or accepted.
func (r *offsetRegister) checkPerNode() {
	if !r.opts.CoordinatorMayBeDeposed {
		return
	}
	known, spans := r.commitsKnownByNode(), r.spansByValue()
	for _, id := range r.offsetFetches {
		row := r.row(id)
		commits, span := known[row.node()], spans[committedValue{row.offset, row.metadata}]
		if commits == nil || span == nil || !r.mayBeStale(id) {
			continue
		}
		commit, ok := commits.before(row.invoke)
		switch {
		case !ok || commit.value <= span.firstReturn:
		case span.isInitial:
			r.report("committed-vanished", r.tp, []ID{commit.id, id},
				"a node returned none, but it must have known the commit of %d", r.row(commit.id).offset)
		default:
			r.report("lost-commit", r.tp, []ID{commit.id, id},
				"a node returned %d, but it must have known the commit of %d", row.offset, r.row(commit.id).offset)
		}
	}
}

// commitsKnownByNode returns for each node, by time, the invocation time of the latest commit
// that it must know.
func (r *offsetRegister) commitsKnownByNode() map[int64]*runningMax {
	acknowledged := &runningMax{}
	for _, id := range r.commits {
		if w := r.row(id); w.outcome == OK {
			acknowledged.add(w.ret, w.invoke, id)
		}
	}
	acknowledged.build()
	known := map[int64]*runningMax{}
	addKnown := func(id ID, written int64) {
		node := r.row(id).node()
		if node == Unknown {
			return
		}
		if known[node] == nil {
			known[node] = &runningMax{}
		}
		if commit, ok := acknowledged.before(written); ok {
			known[node].add(r.row(id).ret, commit.value, commit.id)
		}
	}
	for _, id := range r.commits {
		if w := r.row(id); w.outcome == OK && w.node() != Unknown {
			addKnown(id, w.invoke)
			known[w.node()].add(w.ret, w.invoke, id)
		}
	}
	starts := r.generationStarts()
	for _, ids := range [][]ID{r.assignments, r.group.accepted} {
		for _, id := range ids {
			if at, ok := starts[r.generationOf(id)]; ok && r.row(id).kind != OffsetCommitOp {
				addKnown(id, at)
			}
		}
	}
	for _, l := range known { // in any order: each is independent
		l.build()
	}
	return known
}

// generationKey identifies a generation of the group, or an epoch of one member.
type generationKey struct {
	member     string
	generation int32
}

func (g *group) generationOf(id ID) generationKey {
	by := g.membership(id)
	if by.hasGroupGeneration() {
		return generationKey{"", by.Generation}
	}
	return generationKey{by.MemberID, by.Generation}
}

// generationStarts returns when the first assignment of each generation was requested. The
// generation was written to the log after that.
func (g *group) generationStarts() map[generationKey]int64 {
	starts := map[generationKey]int64{}
	for _, id := range g.assignments {
		t := g.generationOf(id)
		if at, ok := starts[t]; !ok || g.row(id).invoke < at {
			starts[t] = g.row(id).invoke
		}
	}
	return starts
}

// spansByValue returns the spans of all values that can be told from the others.
func (r *offsetRegister) spansByValue() map[committedValue]*valueSpan {
	spans := map[committedValue]*valueSpan{}
	for i := range r.spans {
		s := &r.spans[i]
		switch {
		case s.isInitial:
			spans[committedValue{Unknown, 0}] = s
		case s.wasRead:
			spans[committedValue{r.row(s.firstReturnID).offset, r.row(s.firstReturnID).metadata}] = s
		}
	}
	return spans
}
