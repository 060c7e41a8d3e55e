package checker

import "math"

// knownRecord is the record at one offset, as responses have shown it.
type knownRecord struct {
	value        Value
	timestamp    int64
	firstKnown   int64 // return time of the first response that shows it
	lastRead     int64 // invocation time of the last fetch that returned it
	source       ID    // the first operation that shows it
	set          bool  // false: no response shows a record here
	wasRead      bool  // some fetch returned it
	reportedLost bool  // its loss is reported already
}

// placement says that count records of a produce begin at offset base.
type placement struct {
	op    ID
	base  int64
	count int
}

// locateBatches finds the offset of every batch, from its acknowledgement or from any of its
// records that a fetch returned. It reports contradictions between the two.
//
//	produce 7: a b c       fetched: offset 41 holds b       =>  7 is at [40, 43)
func (p *partitionLog) locateBatches() {
	p.known = newDenseMapFor[knownRecord](p.offsetRange())
	for _, id := range p.produces {
		r := p.row(id)
		if !p.mustPersist(r) || r.offset == Unknown {
			continue
		}
		p.baseOffset[id] = subtractOffset(r.offset, 0)
		for i, rec := range p.history.recordsOf(r) {
			rec.Offset = addOffset(r.offset, i)
			p.noteRecord(id, r, rec)
		}
	}
	g := attributor{partitionLog: p}
	for _, id := range p.fetches {
		r := p.row(id)
		if !fetchSucceeded(r) {
			continue
		}
		for _, rec := range p.history.recordsOf(r) {
			g.addRecord(id, r, rec)
		}
	}
	g.resolveAmbiguous()
}

// offsetRange returns the range of the offsets that responses mention.
func (p *partitionLog) offsetRange() valueRange {
	var e valueRange
	for _, id := range p.produces {
		if r := p.row(id); r.outcome == OK && r.offset != Unknown && r.count > 0 {
			e.add(uint64(r.offset))
			e.add(uint64(addOffset(r.offset, int(r.count))))
			e.count += int(r.count)
		}
	}
	for _, id := range p.fetches {
		records := p.history.recordsOf(p.row(id))
		if n := len(records); n > 0 {
			e.add(uint64(records[0].Offset))
			e.add(uint64(records[n-1].Offset))
		}
	}
	return e
}

// noteRecord notes that the response of an operation shows a record. It reports whether this is
// the first response to show that offset.
func (p *partitionLog) noteRecord(id ID, r *row, rec Record) (isFirst bool) {
	c := p.known.getOrAdd(uint64(rec.Offset))
	isFirst = !c.set
	if isFirst {
		*c = knownRecord{
			value:      rec.Value,
			timestamp:  rec.Timestamp,
			firstKnown: r.ret,
			lastRead:   math.MinInt64,
			source:     id,
			set:        true,
		}
	}
	if c.value != rec.Value {
		p.reportConflict(c, id, r, rec)
		return false
	}
	if c.timestamp != rec.Timestamp {
		p.compareTimestamps(c, id, rec)
	}
	c.firstKnown = min(c.firstKnown, r.ret)
	if r.kind == FetchOp {
		c.wasRead, c.lastRead = true, max(c.lastRead, r.invoke)
	}
	return isFirst
}

// reportConflict reports that an offset holds two different values.
func (p *partitionLog) reportConflict(c *knownRecord, id ID, r *row, rec Record) {
	p.hasConflict = true
	p.reportIllegal("inconsistent-offsets", []ID{c.source, id}, "offset %d holds %s and %s",
		rec.Offset, p.history.valueText(c.value), p.history.valueText(rec.Value))
	if r.kind == FetchOp {
		p.reportLostWrite(rec.Offset, rec.Offset+1, id)
	}
}

// compareTimestamps reports a record that was returned with two different timestamps.
func (p *partitionLog) compareTimestamps(c *knownRecord, id ID, rec Record) {
	switch {
	case c.timestamp == Unknown:
		c.timestamp = rec.Timestamp
	case rec.Timestamp != Unknown:
		p.report("inconsistent-timestamp", []ID{c.source, id}, "offset %d was returned with the timestamps %d and %d",
			rec.Offset, c.timestamp, rec.Timestamp)
	}
}
