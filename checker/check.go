package checker

import (
	"cmp"
	"fmt"
	"math"
	"slices"
)

// Check judges a history with the sweep checker. Every partition's log must have grown only at
// its end, one whole batch at a time, and every response must match the state of the log at some
// moment between its request and itself (linearizability). It takes O(n log n) time.
func Check(h *History, o Options) *Result {
	c := newCheckRun(h, o)
	for _, p := range c.logs {
		p.sweep()
	}
	for _, g := range c.collectGroups() {
		g.check()
	}
	for _, p := range c.collectShares() {
		p.check()
	}
	c.finish()
	return c.result
}

// checkRun is one check of a history, with what all its parts share.
type checkRun struct {
	history        *History
	opts           Options
	result         *Result
	sent           *sentRecords // finds the produce that sent a value
	txns           txnTable
	baseOffset     []int64 // of each produce, by ID; unknownBase if no response shows it
	finalRead      int64   // start of the final read; never: there was none
	groupsCaughtUp int64   // time of the annotation GroupsCaughtUp; never: there is none
	logs           []*partitionLog
}

// unknownBase is the base offset of a produce whose place in the log is not known.
const unknownBase = int64(math.MinInt64)

// partitionLog holds the operations on one partition, in order of invocation, and what the sweep
// has concluded from them.
type partitionLog struct {
	*checkRun
	tp        TP
	produces  []ID
	fetches   []ID
	offsetOps []ID // ListOffsets and DeleteRecords

	known   *denseMap[knownRecord] // the record at each offset, as far as a response shows it
	copies  []placement            // further places of batches that are in the log more than once
	guesses []placement            // single records that one of several produces sent
	claims  []endClaim             // what the operations say about the end of the log, sorted by offset
	// with Options.HasTxnMarkers: offsets of the records that every reader must get
	visibleOffsets  []int64
	gaps            []gap       // offset ranges of which no record is known
	reportedEnds    *runningMax // the largest log end reported by any time
	requestedStarts *runningMax // the largest log start that a DeleteRecords may have set by any time

	lastRelease  int64 // the latest invocation among all batches of known place
	illegal      bool  // the log has no linearization
	inconclusive bool  // the log may have no linearization, but the sweep cannot tell
	hasConflict  bool  // two records or batches share an offset
}

// newCheckRun prepares a check: it finds the annotations, indexes the sent records and the
// transactions, and groups the operations by partition.
func newCheckRun(h *History, o Options) *checkRun {
	o.KeepPerName = cmp.Or(o.KeepPerName, 20)
	o.WindowSize = cmp.Or(o.WindowSize, 64)
	o.WindowSeconds = cmp.Or(o.WindowSeconds, 10)
	c := &checkRun{
		history: h, opts: o, result: &Result{history: h, opts: o}, sent: h.indexSentRecords(),
		finalRead: never, groupsCaughtUp: never,
	}
	for _, m := range h.annotations {
		if m.Kind == FinalRead {
			c.finalRead = m.At
		}
		if m.Kind == GroupsCaughtUp {
			c.groupsCaughtUp = m.At
		}
	}
	c.baseOffset = make([]int64, len(h.rows))
	for i := range c.baseOffset {
		c.baseOffset[i] = unknownBase
	}
	c.collectTxns()
	c.groupByPartition()
	return c
}

// groupByPartition sorts the operations on logs into checkRun.logs.
func (c *checkRun) groupByPartition() {
	byTP := make([]*partitionLog, len(c.history.tps.values))
	for i := range c.history.rows {
		row := &c.history.rows[i]
		if row.kind == CreateTopicOp || row.kind == DeleteTopicOp || row.kind == MetadataOp ||
			row.kind > DeleteRecordsOp {
			continue
		}
		p := byTP[row.tp]
		if p == nil {
			p = &partitionLog{checkRun: c, tp: c.history.tps.values[row.tp]}
			byTP[row.tp] = p
			c.logs = append(c.logs, p)
		}
		p.add(ID(i), row.kind)
	}
	for _, p := range c.logs {
		p.sortByInvoke(p.produces)
		p.sortByInvoke(p.fetches)
		p.sortByInvoke(p.offsetOps)
	}
}

func (p *partitionLog) add(id ID, kind Kind) {
	switch kind {
	case ProduceOp:
		p.produces = append(p.produces, id)
	case FetchOp:
		p.fetches = append(p.fetches, id)
	case ListOffsetsOp, DeleteRecordsOp:
		p.offsetOps = append(p.offsetOps, id)
	}
}

func (p *partitionLog) sortByInvoke(ids []ID) {
	earlier := func(a, b ID) int { return compare(p.row(a).invoke, p.row(b).invoke) }
	if !slices.IsSortedFunc(ids, earlier) {
		slices.SortStableFunc(ids, earlier)
	}
}

// sweep runs every check that concerns the partition alone. The order matters: each step uses
// what the steps before it have found.
func (p *partitionLog) sweep() {
	p.locateBatches()
	p.collectVisibleOffsets()
	p.checkFetches()
	p.checkOrder()
	p.checkGaps()
	p.checkConsumers()
	p.checkSendOrder()
	p.checkTxnSendSkips()
	p.reportedEnds, p.requestedStarts = p.collectReportedEnds(), p.collectRequestedStarts()
	p.checkLogStarts()
	p.checkTimestampLookups()
	p.checkFinalRead()
}

// finish runs the checks that concern several partitions, and collects the statistics.
func (c *checkRun) finish() {
	c.checkTopics()
	c.checkCycles()
	c.collectStats()
	share := c.result.Stats.IndeterminateShare()
	if c.opts.MaxIndeterminateShare > 0 && share > c.opts.MaxIndeterminateShare {
		c.result.Add(Anomaly{
			Name: "too-many-maybes", Detail: fmt.Sprintf("%.1f %% of %d produces", 100*share, c.result.Stats.Produces),
		})
	}
}

func (c *checkRun) row(id ID) *row { return &c.history.rows[id] }

// report adds an anomaly to the result. IDs below 0 stand for "before all operations" and are
// left out.
func (p *partitionLog) report(name string, ops []ID, format string, args ...any) {
	p.reportAt(name, p.tp, ops, format, args...)
}

func (c *checkRun) reportAt(name string, at TP, ops []ID, format string, args ...any) {
	ops = slices.DeleteFunc(ops, func(id ID) bool { return id < 0 })
	c.result.Add(Anomaly{Name: name, TP: at, Ops: slices.Compact(ops), Detail: fmt.Sprintf(format, args...)})
}

// reportIllegal adds an anomaly that by itself leaves the log without a linearization.
func (p *partitionLog) reportIllegal(name string, ops []ID, format string, args ...any) {
	p.illegal = true
	p.report(name, ops, format, args...)
}

func (p *partitionLog) gapsAllowed() bool { return p.opts.mayHaveGaps(p.tp.Topic) }

// mustPersist reports whether the acknowledgement of a produce guarantees that its records stay
// in the log.
func (c *checkRun) mustPersist(r *row) bool {
	return r.outcome == OK && r.acks != 0 && (r.acks == -1 || !c.opts.AcksOneMayBeLost) && c.isCommitted(r)
}

// mayDuplicate reports whether a batch may be in the log more than once without an error: its
// client retries without idempotence.
func mayDuplicate(r *row) bool { return r.has(Resends) && r.producer == Unknown }

// fetchSucceeded reports whether a fetch returned a part of the log, possibly an empty one.
func fetchSucceeded(r *row) bool { return r.outcome == OK && !r.has(OutOfRange) }

// addOffset returns base + n, or math.MaxInt64 on overflow.
func addOffset(base int64, n int) int64 {
	if base > math.MaxInt64-int64(n) {
		return math.MaxInt64
	}
	return base + int64(n)
}

// subtractOffset returns offset - n, or the smallest offset that differs from unknownBase on
// overflow.
func subtractOffset(offset int64, n int32) int64 {
	if offset <= math.MinInt64+int64(n) {
		return unknownBase + 1
	}
	return offset - int64(n)
}
