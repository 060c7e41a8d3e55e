package checker

import (
	"cmp"
	"math"
	"slices"
)

// An endClaim is what one operation says about the end of the log. At some moment between invoke
// and ret it was as claimed:
//
//	appendedBatch  one batch moved it from start to end
//	exactEnd       it was exactly start (a high watermark, the response to Latest)
//	staleEnd       it was start or more (a high watermark that may be out of date)
//	minimumEnd     it was start or more (a fetched record, a log start)
//
// Sorted by (start, kind), all appendedBatch and exactEnd claims are in the only order that the
// log can have had. Therefore no search is needed:
//
//	append [0,3)  exact 3  exact 3  append [3,4)  append [4,9)  exact 9 ...
type endClaim struct {
	start, end  int64
	invoke, ret int64
	id          ID
	kind        claimKind
}

type claimKind uint8

const (
	staleEnd claimKind = iota
	minimumEnd
	exactEnd
	appendedBatch
)

// isLowerBound reports whether the end may also have been larger than claimed. Such a claim may
// come at any later place in the order.
func (s *endClaim) isLowerBound() bool { return s.kind == staleEnd || s.kind == minimumEnd }

// minEnd returns the smallest end that the log had after the claim.
func (s *endClaim) minEnd() int64 { return max(s.start, s.end) }

// compare orders claims by offset. At equal offsets an append comes after the claims that the
// log ended there.
func (s *endClaim) compare(t *endClaim) int {
	if c := cmp.Compare(s.start, t.start); c != 0 {
		return c
	}
	return cmp.Compare(boolToInt(s.kind == appendedBatch), boolToInt(t.kind == appendedBatch))
}

func boolToInt(b bool) int {
	if b {
		return 1
	}
	return 0
}

// collectClaims derives the claims from all operations of the partition, and sorts them.
func (p *partitionLog) collectClaims() {
	p.claims = make([]endClaim, 0, 1+len(p.produces)+len(p.fetches)+len(p.offsetOps))
	// every log is empty at the beginning
	p.claims = append(p.claims, endClaim{invoke: math.MinInt64, ret: math.MinInt64, id: -1, kind: exactEnd})
	p.addAppendClaims()
	for _, id := range p.fetches {
		if r := p.row(id); fetchSucceeded(r) {
			p.addFetchClaims(id, r)
		}
	}
	for _, id := range p.offsetOps {
		if r := p.row(id); r.outcome == OK {
			p.addOffsetClaim(id, r)
		}
	}
	slices.SortStableFunc(p.claims, func(a, b endClaim) int { return a.compare(&b) })
}

func (p *partitionLog) addAppendClaims() {
	for _, id := range p.produces {
		if r := p.row(id); p.baseOffset[id] != unknownBase && r.count > 0 {
			p.addAppendClaim(placement{id, p.baseOffset[id], int(r.count)}, p.appendDeadline(r))
		}
	}
	for _, s := range p.copies {
		p.addAppendClaim(s, never)
	}
	for _, s := range p.guesses {
		p.addAppendClaim(s, never)
	}
}

// appendDeadline returns the time by which a produce is certainly in the log, or never if it
// need not be there at all.
func (p *partitionLog) appendDeadline(r *row) int64 {
	if p.mustPersist(r) && (r.offset != Unknown || !mayDuplicate(r)) {
		return r.ret
	}
	return never
}

func (p *partitionLog) addAppendClaim(s placement, ret int64) {
	p.claims = append(p.claims,
		endClaim{s.base, addOffset(s.base, s.count), p.row(s.op).invoke, ret, s.op, appendedBatch})
}

func (p *partitionLog) addClaim(kind claimKind, at int64, id ID, r *row) {
	p.claims = append(p.claims, endClaim{at, at, r.invoke, r.ret, id, kind})
}

// addFetchClaims adds the claims of a fetch: its high watermark, and the end of the records that
// it returned.
func (p *partitionLog) addFetchClaims(id ID, r *row) {
	if r.highWatermark() != Unknown {
		switch {
		case !p.opts.EndMayLag:
			p.addClaim(exactEnd, r.highWatermark(), id, r)
		case r.highWatermark() != r.logStart(): // a high watermark equal to the log start may be inside a batch
			p.addClaim(staleEnd, r.highWatermark(), id, r)
		}
	}
	if end := p.endAfterRecords(r); end > r.highWatermark() || (p.opts.EndMayLag && end > 0) {
		p.addClaim(minimumEnd, end, id, r)
	}
}

// endAfterRecords returns the offset after the last record of a fetch. It returns 0 if there is
// none, or if that record contradicts others and is therefore reported already.
func (p *partitionLog) endAfterRecords(r *row) int64 {
	records := p.history.recordsOf(r)
	if len(records) == 0 {
		return 0
	}
	last := records[len(records)-1]
	from, ok := p.sent.unique(last.Value)
	if ok && p.baseOffset[from.produce] != subtractOffset(last.Offset, from.index) {
		return 0 // reported already
	}
	if s := p.sent.mapFor(last.Value).get(uint64(last.Value)); s == nil || !s.set {
		return 0
	}
	return addOffset(last.Offset, 1)
}

// addOffsetClaim adds what a ListOffsets or DeleteRecords says about the end of the log.
func (p *partitionLog) addOffsetClaim(id ID, r *row) {
	switch {
	case r.kind == ListOffsetsOp && r.offset == Unknown:
	case r.kind == ListOffsetsOp && r.requestedTimestamp() == Latest && p.opts.LeaderMayBeDeposed:
		p.addClaim(staleEnd, r.offset, id, r)
	case r.kind == ListOffsetsOp && r.requestedTimestamp() == Latest:
		p.addClaim(exactEnd, r.offset, id, r)
	case r.kind == ListOffsetsOp && r.requestedTimestamp() == Earliest:
		p.addClaim(minimumEnd, r.offset, id, r)
	case r.kind == ListOffsetsOp: // the response shows a record at that offset
		p.addClaim(minimumEnd, addOffset(r.offset, 1), id, r)
	case r.kind == DeleteRecordsOp:
		p.addClaim(minimumEnd, max(r.offset, r.logStart()), id, r)
	}
}

// collectReportedEnds returns the ends of the log, by the time when a response reported them.
func (p *partitionLog) collectReportedEnds() *runningMax {
	l := &runningMax{}
	if !p.needsReportedEnds() {
		return l
	}
	for i := range p.claims {
		if s := &p.claims[i]; s.ret != never {
			l.add(s.ret, s.minEnd(), s.id)
		}
	}
	l.build()
	return l
}

// needsReportedEnds reports whether any operation has to be compared with the reported ends.
func (p *partitionLog) needsReportedEnds() bool {
	for _, id := range p.offsetOps {
		r := p.row(id)
		if r.kind == ListOffsetsOp && r.requestedTimestamp() != Latest && r.requestedTimestamp() != Earliest {
			return true
		}
	}
	for _, id := range p.fetches {
		if p.row(id).has(OutOfRange) {
			return true
		}
	}
	return false
}
