package checker

// checkFinalRead checks that every record that was known before is in the final read. From the
// annotation FinalRead on, every partition is read from its start to its end.
func (p *partitionLog) checkFinalRead() {
	if p.finalRead == never || (p.gapsAllowed() && !p.opts.hasOnlyTxnGaps(p.tp.Topic)) {
		return
	}
	f := finalReadChecker{
		partitionLog: p, start: p.maxKnownStart(), end: p.finalReadEnd(), lastOffset: p.finalReadLastOffset(),
	}
	for i := range p.claims {
		if s := &p.claims[i]; s.kind == appendedBatch && p.isCommitted(p.row(s.id)) {
			f.checkBatch(s)
		}
	}
	if f.start > 0 {
		return // batches of unknown offset may have been deleted
	}
	for _, id := range p.produces {
		if r := p.row(id); p.baseOffset[id] == unknownBase && p.mustPersist(r) && r.count > 0 {
			p.report("unseen", []ID{id},
				"the batch was acknowledged without an offset, and none of its records was ever read")
		}
	}
}

// finalReadChecker compares the batches of a log with its final read.
type finalReadChecker struct {
	*partitionLog
	start      int64 // records below it may have been deleted
	end        int64 // the largest high watermark of the final read; Unknown: none
	lastOffset int64 // with transaction markers: the largest offset that the final read returned; Unknown: none
}

// maxKnownStart returns the largest log start that was ever reported or requested. If retention
// may delete records at any time, the place where the final read began counts as well.
func (p *partitionLog) maxKnownStart() int64 {
	start := int64(0)
	for _, ids := range [][]ID{p.fetches, p.offsetOps} {
		for _, id := range ids {
			r := p.row(id)
			start = max(start, reportedStart(r))
			if p.opts.Retention && r.kind == FetchOp && r.invoke >= p.finalRead &&
				(r.has(Seek) || r.offset == Unknown) {
				start = max(start, firstOffset(p.history, r))
			}
		}
	}
	if n := len(p.requestedStarts.values); n > 0 {
		start = max(start, p.requestedStarts.values[n-1].value)
	}
	return start
}

// finalReadEnd returns the largest high watermark of the final read, or Unknown.
func (p *partitionLog) finalReadEnd() int64 {
	end := Unknown
	for _, id := range p.fetches {
		if r := p.row(id); r.invoke >= p.finalRead && fetchSucceeded(r) {
			end = max(end, r.highWatermark())
		}
	}
	return end
}

// finalReadLastOffset returns how far the final read got in a log with transaction markers,
// whose end may be unknown.
func (p *partitionLog) finalReadLastOffset() int64 {
	last := Unknown
	for _, id := range p.fetches {
		records := p.history.recordsOf(p.row(id))
		if p.row(id).invoke >= p.finalRead && len(records) > 0 && p.opts.hasOnlyTxnGaps(p.tp.Topic) {
			last = max(last, records[len(records)-1].Offset)
		}
	}
	return last
}

// checkBatch reports the first record of a batch that was known and is missing from the final
// read.
func (f *finalReadChecker) checkBatch(s *endClaim) {
	for o := max(s.start, f.start); o < s.end; o++ {
		c := f.known.get(uint64(o))
		if c == nil || !c.set || (c.wasRead && c.lastRead >= f.finalRead) {
			continue
		}
		switch isBeyondEnd := f.end != Unknown && o >= f.end; {
		case c.reportedLost: // reported already
		case isBeyondEnd && f.opts.EndMayLag:
			f.report("lost-write", []ID{c.source, s.id},
				"value %s at offset %d is missing from the final read, which ends at %d",
				f.history.valueText(c.value), o, f.end)
		case isBeyondEnd: // reported already by checkOrder
		case o < f.lastOffset:
			f.report("lost-write", []ID{c.source, s.id},
				"value %s at offset %d is missing from the final read, which reached %d",
				f.history.valueText(c.value), o, f.lastOffset)
		default:
			f.report("unseen", []ID{c.source, s.id}, "value %s at offset %d is missing from the final read",
				f.history.valueText(c.value), o)
		}
		return
	}
}
