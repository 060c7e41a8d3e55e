package checker

import "slices"

// attributor finds, for every record that was fetched, the produce that sent it. A value that
// was sent several times is ambiguous, and is resolved after all others.
type attributor struct {
	*partitionLog
	copySet         map[placement]bool          // the placements that partitionLog.copies has already
	ambiguous       map[Value][]readObservation // where the ambiguous values were read
	ambiguousValues []Value                     // the keys of ambiguous, in the order in which they were met
}

// readObservation says that a fetch returned a value at an offset.
type readObservation struct {
	offset int64
	fetch  ID
}

// addRecord takes one record of the response of fetch id.
func (g *attributor) addRecord(id ID, r *row, rec Record) {
	isFirst := g.noteRecord(id, r, rec)
	from, ok := g.sent.unique(rec.Value)
	if ok {
		g.checkPrecommitted(id, r, rec, from)
		if g.checkWasSent(id, r, rec, from) {
			g.attribute(id, rec, from, isFirst)
		}
		return
	}
	if g.checkWasSent(id, r, rec, g.sent.repeated[rec.Value]...) && isFirst {
		if g.ambiguous == nil {
			g.ambiguous = map[Value][]readObservation{}
		}
		if g.ambiguous[rec.Value] == nil {
			g.ambiguousValues = append(g.ambiguousValues, rec.Value)
		}
		g.ambiguous[rec.Value] = append(g.ambiguous[rec.Value], readObservation{rec.Offset, id})
	}
}

// checkWasSent reports whether one of the sends can be the source of a fetched record: to this
// partition, invoked in time, and not failed. If none can, that is reported as an anomaly.
func (g *attributor) checkWasSent(id ID, r *row, rec Record, sends ...sentRecord) bool {
	failed := ID(-1)
	for _, s := range sends {
		switch from := g.row(s.produce); {
		case from.tp != r.tp || from.invoke > r.ret:
		case g.mustNotRead(from, r):
			failed = s.produce
		default:
			return true
		}
	}
	if failed >= 0 {
		g.reportIllegal("failed-read", []ID{failed, id},
			"value %s at offset %d was read, but its produce or transaction had failed",
			g.history.valueText(rec.Value), rec.Offset)
	} else {
		g.reportIllegal("phantom", []ID{id}, "value %s at offset %d had not been sent to this partition",
			g.history.valueText(rec.Value), rec.Offset)
	}
	return false
}

// checkPrecommitted checks that a transaction did not read a record of its own: until the
// transaction ends, no reader of committed records may get it.
func (g *attributor) checkPrecommitted(id ID, r *row, rec Record, from sentRecord) {
	if r.txn != 0 && r.txn == g.row(from.produce).txn && r.has(ReadCommitted) {
		g.report("precommitted-read", []ID{from.produce, id},
			"value %s at offset %d was read in the transaction that sent it",
			g.history.valueText(rec.Value), rec.Offset)
	}
}

// attribute derives from a fetched record where its batch is in the log.
func (g *attributor) attribute(id ID, rec Record, from sentRecord, isFirst bool) {
	if isFirst {
		g.compareSentTimestamp(id, rec, from)
	}
	base, known := subtractOffset(rec.Offset, from.index), g.baseOffset[from.produce]
	if known == base {
		return
	}
	r := g.row(from.produce)
	switch {
	case known == unknownBase:
		g.baseOffset[from.produce] = base
	case mayDuplicate(r):
		g.addCopy(placement{from.produce, base, int(r.count)})
	case isFirst:
		g.reportMisplaced(id, rec, from, known)
	}
}

// compareSentTimestamp compares the timestamp of a fetched record with the one sent. It is
// needed only where no acknowledgement has already given the offset and the timestamp.
func (g *attributor) compareSentTimestamp(id ID, rec Record, from sentRecord) {
	sent := g.history.recordsOf(g.row(from.produce))[from.index].Timestamp
	if sent != Unknown && rec.Timestamp != Unknown && sent != rec.Timestamp {
		g.report("inconsistent-timestamp", []ID{from.produce, id},
			"offset %d was sent with the timestamp %d and read with %d", rec.Offset, sent, rec.Timestamp)
	}
}

// addCopy notes another place of a batch that may be in the log several times.
func (g *attributor) addCopy(s placement) {
	if g.copySet == nil {
		g.copySet = map[placement]bool{}
	}
	if !g.copySet[s] {
		g.copySet[s] = true
		g.copies = append(g.copies, s)
	}
}

// reportMisplaced reports a record that is not where the known offset of its batch puts it.
func (g *attributor) reportMisplaced(id ID, rec Record, from sentRecord, base int64) {
	expected := addOffset(base, int(from.index))
	if c := g.known.get(uint64(expected)); c != nil && c.set && c.value == rec.Value {
		g.reportIllegal("duplicate", []ID{c.source, id}, "value %s is at the offsets %d and %d",
			g.history.valueText(rec.Value), expected, rec.Offset)
		return
	}
	g.reportIllegal("split-batch", []ID{from.produce, id}, "record %d of the batch at %d is at offset %d",
		from.index, base, rec.Offset)
}

// resolveAmbiguous attributes the values that were sent several times. It first resolves those
// that only one send can explain, which may make others unique. For the rest it guesses.
func (g *attributor) resolveAmbiguous() {
	for progress := true; progress; {
		progress = false
		for _, v := range g.ambiguousValues {
			progress = g.resolveUnique(v) || progress
		}
	}
	for _, v := range g.ambiguousValues {
		unplaced, mayRepeat := g.unplacedSends(v)
		switch rest := g.unexplained(v); {
		case len(rest) == 0:
		case len(rest) > len(unplaced) && !mayRepeat:
			g.reportIllegal("duplicate", []ID{g.sent.repeated[v][0].produce, rest[len(rest)-1].fetch},
				"value %s was sent %d times, and is at %d offsets too many",
				g.history.valueText(v), len(g.sent.repeated[v]), len(rest)-len(unplaced))
		default:
			g.guessPlacements(v, rest)
		}
	}
}

// resolveUnique attributes a value if exactly one send and one offset are left for it. Otherwise it
// returns false.
func (g *attributor) resolveUnique(v Value) bool {
	unplaced, mayRepeat := g.unplacedSends(v)
	rest := g.unexplained(v)
	if len(unplaced) != 1 || len(rest) != 1 || mayRepeat {
		return false
	}
	g.baseOffset[unplaced[0].produce] = subtractOffset(rest[0].offset, unplaced[0].index)
	return true
}

// unexplained returns the observations of a value that no batch of known place explains.
func (g *attributor) unexplained(v Value) []readObservation {
	g.ambiguous[v] = slices.DeleteFunc(g.ambiguous[v], func(s readObservation) bool {
		return g.isExplained(v, s.offset)
	})
	return g.ambiguous[v]
}

// unplacedSends returns the sends of a value whose place in this log is unknown. mayRepeat is
// true if one of all its sends may be in the log several times.
func (g *attributor) unplacedSends(v Value) (unplaced []sentRecord, mayRepeat bool) {
	for _, s := range g.sent.repeated[v] {
		r := g.row(s.produce)
		if g.history.tps.values[r.tp] != g.tp || r.outcome == Fail {
			continue
		}
		mayRepeat = mayRepeat || mayDuplicate(r)
		if g.baseOffset[s.produce] == unknownBase {
			unplaced = append(unplaced, s)
		}
	}
	return unplaced, mayRepeat
}

// isExplained reports whether a batch of known place has the value at the offset.
func (g *attributor) isExplained(v Value, offset int64) bool {
	return slices.ContainsFunc(g.sent.repeated[v], func(s sentRecord) bool {
		r, base := g.row(s.produce), subtractOffset(offset, s.index)
		samePartition := g.history.tps.values[r.tp] == g.tp
		return samePartition && (g.baseOffset[s.produce] == base || g.copySet[placement{s.produce, base, int(r.count)}])
	})
}

// guessPlacements places the observed records one by one, each as if the earliest of the
// possible produces had sent it. That is the weakest assumption, so no false anomaly can follow
// from it.
func (g *attributor) guessPlacements(v Value, observations []readObservation) {
	g.inconclusive = true
	first := ID(-1)
	for _, s := range g.sent.repeated[v] {
		r := g.row(s.produce)
		if g.history.tps.values[r.tp] == g.tp && r.outcome != Fail && (first < 0 || r.invoke < g.row(first).invoke) {
			first = s.produce
		}
	}
	for _, s := range observations {
		g.guesses = append(g.guesses, placement{first, s.offset, 1})
	}
}
