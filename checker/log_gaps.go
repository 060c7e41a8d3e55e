package checker

import (
	"cmp"
	"math"
	"slices"
)

// gap is a range of offsets [from, to) without any known record, although the log is known to
// reach further. Only batches of unknown place can fill it: those of unknown outcome that were
// never read, and those acknowledged without an offset. As in scheduling, a batch fits if it can
// take effect between the release time and the deadline.
type gap struct {
	from, to  int64
	nextClaim int   // index of the first claim behind the gap
	evidence  ID    // the operation that shows that the log reaches beyond it
	release   int64 // the latest invocation of all claims before it
	deadline  int64 // the earliest return of all claims behind it
	open      bool  // it may be longer than it seems
}

func (g *gap) size() int64 { return g.to - g.from }

// unplacedBatch is a batch whose place in the log is unknown. If ret is never, it need not be in
// the log at all.
type unplacedBatch struct {
	id           ID
	count        int64
	invoke, ret  int64
	mayDuplicate bool // it may be in the log several times
}

// admits reports whether a batch fits into the gap by its time and size.
func (g *gap) admits(f *unplacedBatch) bool {
	return f.invoke <= g.deadline && f.ret >= g.release && (g.open || f.count <= g.size())
}

// checkGaps checks that the batches of unknown place can fill the gaps: each gap by itself
// first, and then all together, by a search of limited length.
func (p *partitionLog) checkGaps() {
	if p.gapsAllowed() || len(p.guesses) > 0 {
		return
	}
	batches := p.unplacedBatches()
	for i := range p.gaps {
		if !p.gaps[i].canBeFilled(batches) {
			p.reportHole(&p.gaps[i])
		}
	}
	if p.illegal || p.inconclusive || len(p.gaps)+len(batches) == 0 {
		return
	}
	search := gapSearch{
		gaps:      p.gaps,
		batches:   batches,
		used:      make([]bool, len(batches)),
		stepsLeft: maxGapSearchSteps,
		release:   p.lastRelease,
	}
	switch {
	case search.fillFrom(0, math.MinInt64):
	case search.stepsLeft <= 0:
		p.inconclusive = true
	case search.deepest < len(p.gaps):
		p.reportHole(&p.gaps[search.deepest])
	default:
		p.reportIllegal("lost-write", []ID{search.unplaceable},
			"the batch was acknowledged, but the log has no room for it")
	}
}

// unplacedBatches returns the batches of unknown place, the largest first, because those are the
// hardest to place.
func (p *partitionLog) unplacedBatches() []unplacedBatch {
	var fs []unplacedBatch
	for _, id := range p.produces {
		r := p.row(id)
		switch {
		case r.count == 0 || r.outcome == Fail:
		case mayDuplicate(r):
			fs = append(fs, unplacedBatch{id, int64(r.count), r.invoke, never, true})
		case p.baseOffset[id] == unknownBase:
			fs = append(fs, unplacedBatch{id, int64(r.count), r.invoke, p.appendDeadline(r), false})
		}
	}
	slices.SortStableFunc(fs, func(a, b unplacedBatch) int { return cmp.Compare(b.count, a.count) })
	return fs
}

// canBeFilled reports whether the batches that fit by time have enough records for the gap.
func (g *gap) canBeFilled(batches []unplacedBatch) bool {
	sum := int64(0)
	for i := range batches {
		f := &batches[i]
		if !g.admits(f) {
			continue
		}
		sum += f.count
		if sum >= g.size() || f.mayDuplicate {
			return true
		}
	}
	return false
}

func (p *partitionLog) reportHole(g *gap) {
	p.reportIllegal("hole", []ID{g.evidence}, "no produce can have written [%d, %d)", g.from, g.to)
}
