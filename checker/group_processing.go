package checker

import "math"

// checkProcessing checks that a group leaves no record out. Its members have fetched the
// partition up to some offset. None may start, or commit, beyond it:
//
//	owner 1   [0 1 2 3)  commits 4
//	owner 2                        [4 5)     [7 8)   5 and 6 were skipped
func (p *groupPartition) checkProcessing() {
	p.checkNonOwners()
	if p.hasNonMembers || p.opts.GroupsMaySkip || p.gapsAllowed() {
		return
	}
	commits := p.commits
	progress := &groupProgress{groupPartition: p, nextOffset: math.MinInt64}
	for _, id := range p.fetches {
		for len(commits) > 0 && p.row(commits[0]).invoke < p.row(id).invoke {
			progress.commit(commits[0])
			commits = commits[1:]
		}
		progress.fetch(id)
	}
	for _, id := range commits {
		progress.commit(id)
	}
}

func (p *groupPartition) gapsAllowed() bool { return p.opts.mayHaveGaps(p.tp.Topic) }

// groupProgress follows how far a group has processed a partition.
type groupProgress struct {
	*groupPartition
	nextOffset int64 // the first offset that no member has fetched; math.MinInt64 before the first fetch
	lastFetch  ID    // the fetch that got there
}

// fetch checks that the records of a fetch leave none out that no member has read, and moves
// nextOffset behind them.
func (w *groupProgress) fetch(id ID) {
	r := w.row(id)
	records := w.history.recordsOf(r)
	if len(records) == 0 {
		return
	}
	from := firstOffset(w.history, r)
	switch {
	case w.nextOffset == math.MinInt64:
		w.nextOffset = from
	case from > w.nextOffset && from > w.maxLogStart(r):
		w.report("skipped-records", w.tp, []ID{w.lastFetch, id},
			"%s begins at %d, but no member has read the records from %d on",
			w.membership(id).MemberID, from, w.nextOffset)
	}
	if next := addOffset(records[len(records)-1].Offset, 1); next > w.nextOffset {
		w.nextOffset, w.lastFetch = next, id
	}
}

func (w *groupProgress) commit(id ID) {
	r := w.row(id)
	if w.nextOffset != math.MinInt64 && r.offset > w.nextOffset && r.offset > w.maxLogStart(r) {
		w.report("skipped-records", w.tp, []ID{w.lastFetch, id},
			"%s commits %d, but no member has read the records from %d on",
			w.membership(id).MemberID, r.offset, w.nextOffset)
		w.nextOffset = r.offset
	}
}

// maxLogStart returns how far the start of the log may have moved when an operation returned.
func (p *groupPartition) maxLogStart(r *row) int64 {
	if part := p.log(); part != nil {
		return part.maxStart(r)
	}
	return math.MinInt64
}

// log returns the log of this partition, or nil if the history has no operation on it.
func (p *groupPartition) log() *partitionLog {
	for _, part := range p.logs {
		if part.tp == p.tp {
			return part
		}
	}
	return nil
}

// checkNonOwners looks for members that processed a partition which they did not own.
func (p *groupPartition) checkNonOwners() {
	assignedAt := map[Membership]int64{}
	for _, id := range p.assignments {
		if by := p.membership(id); p.isAssigned(id, p.tp) {
			if ret, ok := assignedAt[*by]; !ok || p.row(id).ret < ret {
				assignedAt[*by] = p.row(id).ret
			}
		}
	}
	for _, id := range p.fetches {
		by, r := p.membership(id), p.row(id)
		if ret, ok := assignedAt[*by]; by.MemberID != "" && (!ok || ret > r.invoke) {
			p.report("consumed-by-stranger", p.tp, []ID{id}, "%s does not own it in generation %d",
				by.MemberID, by.Generation)
		}
	}
}

// checkCommittedWithinLog looks for committed offsets beyond the end of the log.
func (p *groupPartition) checkCommittedWithinLog() {
	part := p.log()
	if part == nil || p.hasNonMembers {
		return
	}
	l := &runningMax{}
	for _, id := range p.commits {
		if r := p.row(id); r.outcome == OK {
			l.add(r.ret, r.offset, id)
		}
	}
	for _, id := range p.offsetFetches {
		l.add(p.row(id).ret, p.row(id).offset, id)
	}
	l.build()
	furthest, by := int64(math.MinInt64), ID(-1)
	for _, ids := range [][]ID{part.fetches, part.offsetOps} {
		for _, id := range ids {
			end := p.reportedEnd(p.row(id))
			if !p.opts.EndMayLag {
				p.checkWithinEnd(l, id, end)
			} else if end != Unknown && end >= furthest {
				furthest, by = end, id // a new leader may still report an old end
			}
		}
	}
	if by >= 0 {
		p.checkWithinEnd(l, by, furthest)
	}
}

// reportedEnd returns the end of the log in a response, or Unknown if that end may be older than
// the committed offsets.
func (p *groupPartition) reportedEnd(r *row) int64 {
	switch {
	case r.kind == FetchOp && fetchSucceeded(r) && (!p.opts.EndMayLag || r.invoke >= p.finalRead):
		return r.highWatermark()
	case r.kind == ListOffsetsOp && r.outcome == OK && r.requestedTimestamp() == Latest &&
		((!p.opts.EndMayLag && !p.opts.LeaderMayBeDeposed) || r.invoke >= p.finalRead):
		return r.offset
	}
	return Unknown
}

// checkWithinEnd compares the end of the log that an operation reported with the offsets
// committed before.
func (p *groupPartition) checkWithinEnd(committed *runningMax, id ID, end int64) {
	if at, ok := committed.before(p.row(id).invoke); ok && end != Unknown && at.value > end {
		p.report("committed-beyond-end", p.tp, []ID{at.id, id}, "%d is committed, but the log ends at %d",
			at.value, end)
	}
}
