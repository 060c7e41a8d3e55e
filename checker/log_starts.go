package checker

import "math"

// checkLogStarts checks the start of the log: only DeleteRecords and retention move it, and
// never back.
func (p *partitionLog) checkLogStarts() {
	s := startChecker{partitionLog: p, reportedStarts: p.collectBindingStarts()}
	if p.opts.RetentionMs > 0 {
		s.timestamps = p.timestampIndex()
	}
	for _, id := range p.fetches {
		if r := p.row(id); r.outcome == OK {
			s.checkReportedStart(id, r)
			s.checkFetch(id, r)
		}
	}
	for _, id := range p.offsetOps {
		if r := p.row(id); r.outcome == OK {
			s.checkReportedStart(id, r)
		}
	}
}

// startChecker checks the log start that each response reports.
type startChecker struct {
	*partitionLog
	reportedStarts *runningMax // the largest binding log start reported by any time
	timestamps     *maxTree    // of the records, by offset; nil: retention.ms is unknown
}

// reportedStart returns the log start that a response states, or Unknown.
func reportedStart(r *row) int64 {
	switch {
	case r.kind == DeleteRecordsOp:
		return r.logStart()
	case r.kind == FetchOp && !r.has(OutOfRange):
		return r.logStart()
	case r.kind == ListOffsetsOp && r.requestedTimestamp() == Earliest:
		return r.offset
	}
	return Unknown
}

// collectBindingStarts returns the log starts below which no later response may go, by the time
// when they were reported.
func (p *partitionLog) collectBindingStarts() *runningMax {
	l := &runningMax{}
	for _, ids := range [][]ID{p.fetches, p.offsetOps} {
		for _, id := range ids {
			if r := p.row(id); r.outcome == OK && p.bindingStart(r) > 0 {
				l.add(r.ret, p.bindingStart(r), id)
			}
		}
	}
	l.build()
	return l
}

// bindingStart returns the log start below which no later response may go. If replicas may lag,
// only a DeleteRecords sets one, and only up to the offset that it requested: the start in its
// response is the smallest among the replicas that were alive, and another one may have returned
// since.
func (p *partitionLog) bindingStart(r *row) int64 {
	switch {
	case !p.opts.EndMayLag:
		return reportedStart(r)
	case r.kind == DeleteRecordsOp:
		return min(maxRequestedStart(r), reportedStart(r))
	}
	return Unknown
}

// collectRequestedStarts returns how far DeleteRecords may have moved the log start by any time.
// Requests of unknown outcome count.
func (p *partitionLog) collectRequestedStarts() *runningMax {
	l := &runningMax{}
	for _, id := range p.offsetOps {
		r := p.row(id)
		if r.kind != DeleteRecordsOp || r.outcome == Fail {
			continue
		}
		l.add(r.invoke, maxRequestedStart(r), id)
	}
	l.build()
	return l
}

// maxRequestedStart returns the largest log start that a DeleteRecords can have set. A request
// up to the high watermark, without a response, can have set any.
func maxRequestedStart(r *row) int64 {
	switch {
	case r.offset != Unknown:
		return r.offset
	case r.outcome == OK && r.logStart() != Unknown:
		return r.logStart()
	}
	return math.MaxInt64
}

// maxStart returns the largest log start that is possible when an operation returned.
func (p *partitionLog) maxStart(r *row) int64 { return p.maxStartAt(r.ret) }

// maxStartAt returns the largest log start that is possible at a time.
func (p *partitionLog) maxStartAt(at int64) int64 {
	if p.opts.Retention {
		return math.MaxInt64
	}
	requested, _ := p.requestedStarts.before(at + 1)
	return requested.value
}

// checkReportedStart checks that a reported log start neither went back nor exceeds what was
// requested.
func (s *startChecker) checkReportedStart(id ID, r *row) {
	start := reportedStart(r)
	if start == Unknown || (r.kind == DeleteRecordsOp && s.opts.EndMayLag) {
		return
	}
	if before, ok := s.startKnownTo(r); ok && start < before.value {
		s.report("log-start-went-back", []ID{before.id, id}, "reported the start %d after %d", start, before.value)
	}
	s.checkRetention(id, r, start)
	if largest := s.maxStart(r); start > largest {
		s.report("log-start-too-high", []ID{id},
			"reported the start %d, but no DeleteRecords had requested more than %d", start, largest)
	}
}

// startKnownTo returns the log start that the broker must have known when it served an
// operation. ok is false if there is none. A deposed leader need not know any: a DeleteRecords
// does not wait for replicas that count as dead.
func (s *startChecker) startKnownTo(r *row) (start timedValue, ok bool) {
	if s.mayBeDeposed(r) {
		return start, false
	}
	return s.reportedStarts.before(r.invoke)
}

// mayBeDeposed reports whether an old leader may have served an operation, without the changes
// made since another one took over.
func (s *startChecker) mayBeDeposed(r *row) bool {
	return s.opts.LeaderMayBeDeposed && r.invoke < s.finalRead
}

// checkFetch checks a fetch against the log start and end that were known when it began.
func (s *startChecker) checkFetch(id ID, r *row) {
	records := s.history.recordsOf(r)
	if before, ok := s.startKnownTo(r); ok && len(records) > 0 && records[0].Offset < before.value {
		s.report("read-below-log-start", []ID{before.id, id}, "read offset %d, but the log started at %d",
			records[0].Offset, before.value)
	}
	if !r.has(OutOfRange) || r.offset == Unknown || s.mayBeDeposed(r) {
		return
	}
	end, ok := s.reportedEnds.before(r.invoke)
	if ok && s.maxStart(r) <= r.offset && r.offset <= end.value {
		s.report("false-out-of-range", []ID{end.id, id}, "offset %d was inside [%d, %d]",
			r.offset, s.maxStart(r), end.value)
	}
}
