package checker

import (
	"math"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"

	"odradek/models"
)

// checkWithPorcupine gives the commits of a partition and the OffsetFetch responses to
// Porcupine, with the specification models.Committed and Options.WindowSize operations at a
// time. A window contains the responses that lie entirely in it, and the commits in progress. It
// may begin with any value. Commits that began before it, or whose outcome is unknown, are
// optional:
//
//	     |  window          |
//	|--a--|  |--b--|      |--c---|       a is optional; b and c take effect
//	  |--r--|   |---s---|  |---t--|      of the reads, only s is checked
//
// It checks the other checker of offsets: it reports only if the two disagree.
func (p *groupPartition) checkWithPorcupine() {
	illegal, decided := false, true
	windows := p.windows()
	for _, w := range windows {
		switch p.checkWindow(w) {
		case porcupine.Illegal:
			illegal = true
		case porcupine.Unknown:
			decided = false
		}
	}
	switch {
	case illegal && !p.illegal && !p.inconclusive:
		p.report("checkers-disagree", p.tp, nil, "Porcupine found no linearization, but the sweep did")
	case !illegal && p.illegal && decided && len(windows) <= 1 && !p.opts.CoordinatorMayBeDeposed:
		p.report("checkers-disagree", p.tp, nil, "Porcupine found a linearization, but the sweep did not")
	}
}

// windows divides the operations on the committed offset into windows. The first one starts without a
// committed offset.
func (p *groupPartition) windows() (all []porcupineWindow) {
	ops := slices.Concat(p.commits, p.deletions, p.offsetFetches)
	slices.SortStableFunc(ops, func(a, b ID) int { return compare(p.row(a).invoke, p.row(b).invoke) })
	from := int64(math.MinInt64)
	for first := 0; first < len(ops); first += p.opts.WindowSize {
		to := int64(math.MaxInt64)
		if next := first + p.opts.WindowSize; next < len(ops) {
			to = p.row(ops[next]).invoke
		}
		w := p.window(ops, from, to)
		w.model = models.Committed(first == 0)
		all = append(all, w)
		from = to
	}
	return all
}

// window returns the operations of a window between two times.
func (p *groupPartition) window(ops []ID, from, to int64) (w porcupineWindow) {
	last := int64(math.MinInt64)
	returned := map[models.OffsetAndMetadata]bool{}
	for _, id := range ops {
		r := p.row(id)
		if r.kind == OffsetFetchOp && r.invoke >= from && r.ret <= to && !p.mayBeStale(id) {
			w.ops = append(w.ops, porcupine.Operation{
				ClientId: int(r.process),
				Input:    p.fetchInput(r),
				Output:   p.positionOf(r),
				Call:     r.invoke,
				Return:   r.ret,
			})
			w.ids = append(w.ids, id)
			returned[p.positionOf(r)] = true
		}
		last = max(last, r.invoke, r.ret)
	}
	for _, id := range ops {
		r := p.row(id)
		isCertain := r.outcome == OK && r.invoke >= from
		if r.kind == OffsetFetchOp || r.invoke > to || (r.outcome == OK && r.ret < from) ||
			(!isCertain && !returned[p.positionOf(r)]) {
			continue
		}
		ret := r.ret
		if r.outcome != OK {
			ret = addOffset(last, 1)
		}
		w.ops = append(w.ops, porcupine.Operation{
			ClientId: int(r.process),
			Input:    models.CommitOffset{Position: p.positionOf(r), Optional: !isCertain},
			Call:     r.invoke,
			Return:   ret,
		})
		w.ids = append(w.ids, id)
	}
	return w
}

// fetchInput returns an OffsetFetch as an operation of the model. If offsets expire, a response
// without an offset counts as a deletion: it is always possible, but the offset must not return.
func (p *groupPartition) fetchInput(r *row) any {
	if p.opts.OffsetsExpire && p.positionOf(r) == models.Uncommitted {
		return models.CommitOffset{Position: models.Uncommitted}
	}
	return models.FetchOffset{}
}

// positionOf returns the value that an operation wrote or read.
func (p *groupPartition) positionOf(r *row) models.OffsetAndMetadata {
	if r.kind == OffsetDeleteOp {
		return models.Uncommitted
	}
	return models.OffsetAndMetadata{Offset: r.offset, Metadata: p.history.texts.values[r.metadata]}
}

// checkWindow returns Porcupine's verdict on a window, and reports it unless it is legal.
func (p *groupPartition) checkWindow(w porcupineWindow) porcupine.CheckResult {
	if len(w.ops) == 0 {
		return porcupine.Ok
	}
	p.result.Stats.Windows++
	limit := time.Duration(p.opts.WindowSeconds) * time.Second
	verdict := porcupine.CheckOperationsTimeout(w.model, w.ops, limit)
	switch verdict {
	case porcupine.Illegal:
		p.report("porcupine-illegal", p.tp, w.ids, "no order of these %d operations is possible for a committed offset",
			len(w.ops))
	case porcupine.Unknown:
		p.report("porcupine-unknown", p.tp, w.ids, "no verdict within %v", limit)
	}
	return verdict
}
