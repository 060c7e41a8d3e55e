package checker

// checkFetches checks every fetch by itself: its records must be contiguous, start at the
// requested offset, and lie below the high watermark of the same response.
func (p *partitionLog) checkFetches() {
	for _, id := range p.fetches {
		if r := p.row(id); fetchSucceeded(r) {
			p.checkContiguous(id, r)
			p.checkHighWatermark(id, r)
		}
	}
}

// checkContiguous checks that the records of a fetch leave no offset out and do not go back.
func (p *partitionLog) checkContiguous(id ID, r *row) {
	next, first := r.offset, true
	for _, rec := range p.history.recordsOf(r) {
		if next != Unknown && rec.Offset != next {
			p.reportJump(id, first, next, rec.Offset)
		}
		next, first = addOffset(rec.Offset, 1), false
	}
}

// reportJump reports a record whose offset is not the expected one. If first is true, it is the
// first record of the fetch, and want is the requested offset.
func (p *partitionLog) reportJump(id ID, first bool, want, got int64) {
	ops := []ID{id}
	lost, skips := p.firstSkipped(want, got)
	switch {
	case got < want && first:
		p.reportIllegal("nonmonotonic-poll", ops, "requested offset %d, got %d", want, got)
	case got < want:
		p.reportIllegal("int-nonmonotonic-poll", ops, "offset %d follows %d", got, want-1)
	case !skips:
	case first:
		p.reportIllegal("poll-skip", ops, "requested offset %d, got %d", want, got)
		p.reportLostWrite(lost, got, id)
	default:
		p.reportIllegal("int-poll-skip", ops, "offset %d follows %d", got, want-1)
		p.reportLostWrite(lost, got, id)
	}
}

func (p *partitionLog) checkHighWatermark(id ID, r *row) {
	if r.highWatermark() == Unknown {
		return
	}
	for _, rec := range p.history.recordsOf(r) {
		if rec.Offset >= r.highWatermark() {
			p.reportIllegal("past-high-watermark", []ID{id}, "returned offset %d, but the high watermark is %d",
				rec.Offset, r.highWatermark())
			return
		}
	}
}
