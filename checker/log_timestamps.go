package checker

import "math"

// checkTimestampLookups checks the responses of ListOffsets by timestamp. They must take into
// account every record that was certainly in the log all the time: known before the request, and
// above every log start that may have been set.
func (p *partitionLog) checkTimestampLookups() {
	var k *maxTree
	for _, id := range p.offsetOps {
		r := p.row(id)
		if r.kind != ListOffsetsOp || r.outcome != OK ||
			(r.requestedTimestamp() < 0 && r.requestedTimestamp() != MaxTimestamp) {
			continue
		}
		if k == nil {
			k = p.timestampIndex()
		}
		p.checkNamedRecord(id, r)
		if p.gapsAllowed() || p.opts.Retention || p.opts.LeaderMayBeDeposed {
			continue
		}
		if r.requestedTimestamp() == MaxTimestamp {
			p.checkMaxTimestamp(id, r, k)
		} else {
			p.checkFirstAtTime(id, r, k)
		}
	}
}

// checkNamedRecord checks that the offset and the timestamp of a response belong to the same
// record, and that it is not earlier than requested.
func (p *partitionLog) checkNamedRecord(id ID, r *row) {
	if r.offset == Unknown || r.returnedTimestamp() == Unknown {
		return
	}
	if r.requestedTimestamp() >= 0 && r.returnedTimestamp() < r.requestedTimestamp() {
		p.report("wrong-timestamp", []ID{id}, "requested the timestamp %d or later, got %d at offset %d",
			r.requestedTimestamp(), r.returnedTimestamp(), r.offset)
		return
	}
	c := p.known.get(uint64(r.offset))
	if c != nil && c.set && c.timestamp != Unknown && c.timestamp != r.returnedTimestamp() {
		p.report("wrong-timestamp", []ID{c.source, id},
			"got the timestamp %d at offset %d, but the record there has %d",
			r.returnedTimestamp(), r.offset, c.timestamp)
	}
}

// checkFirstAtTime checks that no earlier offset has a timestamp that is large enough.
func (p *partitionLog) checkFirstAtTime(id ID, r *row, k *maxTree) {
	known, _ := p.reportedEnds.before(r.invoke)
	to := known.value
	if r.offset != Unknown {
		to = min(to, r.offset)
	}
	if o, t, ok := k.first(p.maxStart(r), to, r.requestedTimestamp()); ok {
		p.report("timestamp-lookup-missed", []ID{id}, "requested the timestamp %d, got offset %d, but offset %d has %d",
			r.requestedTimestamp(), r.offset, o, t)
	}
}

// checkMaxTimestamp checks that no record has a larger timestamp than the one returned as the
// largest. The response "none" is not checked: the record may have been appended, but not be
// visible yet.
func (p *partitionLog) checkMaxTimestamp(id ID, r *row, k *maxTree) {
	if r.offset == Unknown || r.returnedTimestamp() == Unknown || r.returnedTimestamp() == math.MaxInt64 {
		return
	}
	known, _ := p.reportedEnds.before(r.invoke)
	if o, t, ok := k.first(p.maxStart(r), known.value, r.returnedTimestamp()+1); ok {
		p.report("max-timestamp-wrong", []ID{id}, "got the largest timestamp %d at offset %d, but offset %d has %d",
			r.returnedTimestamp(), r.offset, o, t)
	}
}

// timestampIndex returns the timestamps of all records whose offset is known, by offset.
func (p *partitionLog) timestampIndex() *maxTree {
	k := &maxTree{}
	var times []int64
	for i := range p.claims {
		s := &p.claims[i]
		if s.kind != appendedBatch {
			continue
		}
		for j, rec := range p.history.recordsOf(p.row(s.id)) {
			o := addOffset(s.start, j)
			if o >= s.end || (len(k.keys) > 0 && o <= k.keys[len(k.keys)-1]) {
				continue
			}
			k.keys = append(k.keys, o)
			times = append(times, p.timestampAt(o, rec.Timestamp))
		}
	}
	k.build(times)
	return k
}

// timestampAt returns the timestamp that a response gave for an offset, or else the one that was
// sent.
func (p *partitionLog) timestampAt(offset, sent int64) int64 {
	if c := p.known.get(uint64(offset)); c != nil && c.set && c.timestamp != Unknown {
		return c.timestamp
	}
	return sent
}
