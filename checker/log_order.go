package checker

import (
	"math"
	"slices"
)

// checkOrder checks that the order of offsets agrees with the order of time. It passes twice
// over the claims about the log's end:
//   - checkOverlaps, by increasing offset, finds batches that overlap or are torn, and the gaps
//     between them.
//   - checkRealTimeOrder, by decreasing offset, finds operations that come too early in the log:
//     their invocation is later than the return of an operation behind them.
func (p *partitionLog) checkOrder() {
	p.collectClaims()
	p.checkOverlaps()
	p.checkRealTimeOrder()
}

// checkOverlaps passes over the claims by increasing offset. cover is the batch, or the reported
// end, that reaches furthest so far.
func (p *partitionLog) checkOverlaps() {
	cover := endClaim{id: -1}
	release := int64(math.MinInt64)
	lowerBounds := []endClaim(nil)
	for i := range p.claims {
		s := &p.claims[i]
		switch {
		case s.isLowerBound():
			if s.start > cover.end {
				lowerBounds = append(lowerBounds, *s)
			}
			p.alignLowerBound(s, &cover)
			continue
		case s.start < 0: // negative offsets are reported by checkRealTimeOrder
		case s.start < cover.end:
			p.reportOverlap(s, &cover)
		case s.start > cover.end:
			p.gaps = append(p.gaps, gap{from: cover.end, to: s.start, nextClaim: i, evidence: s.id, release: release})
			p.inconclusive = p.inconclusive || len(lowerBounds) > 0
		}
		if s.end > cover.end {
			cover = *s
		}
		release = max(release, s.invoke)
		lowerBounds = lowerBounds[:0]
	}
	p.addOpenGap(lowerBounds, &cover, release)
}

// addOpenGap adds the gap between the last known batch and an end that is known only as a lower
// bound. Such a gap may hold more records than its size.
func (p *partitionLog) addOpenGap(lowerBounds []endClaim, cover *endClaim, release int64) {
	p.lastRelease = release
	if len(lowerBounds) == 0 {
		return
	}
	p.inconclusive = true
	last := lowerBounds[len(lowerBounds)-1]
	i := slices.IndexFunc(p.claims, func(s endClaim) bool { return s.start == last.start && s.isLowerBound() })
	p.gaps = append(p.gaps,
		gap{from: cover.end, to: last.start, nextClaim: i, evidence: last.id, release: release, open: true})
}

// alignLowerBound moves a lower bound of the end to a batch boundary: up if it is inside a
// batch, because batches are appended whole, and down if it is in a gap.
func (p *partitionLog) alignLowerBound(s, cover *endClaim) {
	s.end = cover.end
	if s.kind == staleEnd && s.start < cover.end && cover.start < s.start {
		p.report("torn-batch", []ID{cover.id, s.id}, "reported the end %d inside the batch [%d, %d)",
			s.start, cover.start, cover.end)
	}
}

// reportOverlap reports a claim that starts inside the batch cover.
func (p *partitionLog) reportOverlap(s, cover *endClaim) {
	switch {
	case s.kind == exactEnd:
		p.reportIllegal("torn-batch", []ID{cover.id, s.id}, "reported the end %d inside the batch [%d, %d)",
			s.start, cover.start, cover.end)
	case !p.hasConflict:
		p.hasConflict = true
		p.reportIllegal("inconsistent-offsets", []ID{cover.id, s.id}, "the batches [%d, %d) and [%d, %d) overlap",
			cover.start, cover.end, s.start, s.end)
	default:
		p.illegal = true
	}
}

// checkRealTimeOrder passes over the claims by decreasing offset, and keeps the one that
// returned first. Every claim below it that was invoked after that return is an error. Claims of
// equal rank may be in any order, so they are compared with the ranks above only.
func (p *partitionLog) checkRealTimeOrder() {
	first := endClaim{ret: never, id: -1} // the claim with the earliest return above
	gap := len(p.gaps)
	for hi := len(p.claims); hi > 0; {
		lo := hi - 1
		for lo > 0 && p.claims[lo-1].compare(&p.claims[lo]) == 0 {
			lo--
		}
		for i := lo; i < hi; i++ {
			if s := &p.claims[i]; !s.isLowerBound() && s.invoke > first.ret {
				p.reportOutOfOrder(s, &first)
			}
		}
		for i := lo; i < hi; i++ {
			if s := &p.claims[i]; s.ret < first.ret {
				first = *s
			}
		}
		for gap > 0 && p.gaps[gap-1].nextClaim >= lo {
			gap--
			p.gaps[gap].deadline = first.ret
		}
		hi = lo
	}
}

// reportOutOfOrder reports that late is before early in the log, although late was invoked after
// early had returned. The anomaly's name depends on the two kinds of claims.
func (p *partitionLog) reportOutOfOrder(late, early *endClaim) {
	ops := []ID{early.id, late.id}
	switch {
	case late.kind == appendedBatch && early.kind == appendedBatch:
		p.reportIllegal("nonmonotonic-append", ops, "appended at %d, below the earlier batch at %d",
			late.start, early.start)
	case late.kind == appendedBatch && p.fetchReturned(early.id, late):
		p.illegal = true // read before it was sent: reported as a phantom
	case late.kind == appendedBatch:
		p.reportIllegal("append-below-end", ops, "appended at %d, below the end %d reported before",
			late.start, early.start)
	default:
		p.reportOldEnd(late, early)
	}
}

// fetchReturned reports whether a fetch returned a record of the batch.
func (p *partitionLog) fetchReturned(id ID, batch *endClaim) bool {
	return id >= 0 && p.row(id).kind == FetchOp &&
		slices.ContainsFunc(p.history.recordsOf(p.row(id)), func(rec Record) bool {
			return batch.start <= rec.Offset && rec.Offset < batch.end
		})
}

// reportOldEnd reports that late states an end of the log that was out of date when it was
// requested.
func (p *partitionLog) reportOldEnd(late, early *endClaim) {
	if p.reportLostWrite(late.start, early.minEnd(), late.id) {
		p.illegal = true
		return
	}
	name := "end-went-back"
	if early.kind == appendedBatch {
		name = "stale-read"
	}
	p.reportIllegal(name, []ID{early.id, late.id}, "reported the end %d when it was at least %d",
		late.start, early.minEnd())
}

// maxLostWriteScan limits how many offsets are searched for one lost record.
const maxLostWriteScan = 64

// reportLostWrite looks in [from, to) for a record that was known before the operation reader
// began, and that no later fetch returned. It reports the first one as lost. The result is false
// if there is none.
func (p *partitionLog) reportLostWrite(from, to int64, reader ID) bool {
	r := p.row(reader)
	for o := from; o < to && o-from < maxLostWriteScan; o++ {
		c := p.known.get(uint64(o))
		if c != nil && c.set && c.firstKnown < r.invoke && c.lastRead < r.invoke {
			c.reportedLost = true
			p.report("lost-write", []ID{c.source, reader}, "value %s at offset %d was known before, and is missing",
				p.history.valueText(c.value), o)
			return true
		}
	}
	return false
}
