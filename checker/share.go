package checker

import (
	"cmp"
	"maps"
	"slices"

	"odradek/models"
)

// sharePartition holds the operations of one share group on one partition. The README states the rules that they
// must keep.
type sharePartition struct {
	*checkRun
	ShareGroup
	tp       TP
	records  map[int64]*queuedRecord // by offset
	sessions map[int32]*shareSession // by process
	members  map[memberAtNode]bool   // that have had a session
	lost     []lostFetch
	open     int // the lost fetches from this index on may have no end yet
	drained  ID  // -1: there is no DrainedOp
}

type memberAtNode struct {
	membership int32
	node       int64
}

// shareSession is the time in which a share session has a partition.
type shareSession struct {
	isFirst   bool  // of its member at its node; a late request or close of an earlier one may end any lock
	openUntil int64 // the last invocation of a request that has succeeded
}

// lostFetch is an acquisition of unknown outcome. It may have delivered any record once, between two times.
type lostFetch struct {
	*row
	until int64
}

// queuedRecord is what a share group has done with one record.
type queuedRecord struct {
	ShareRecord
	deliveries []*delivery       // in order of invocation
	acks       []acknowledgement // that have not failed
	deadLetter ID                // -1: none was read
	isKept     bool              // neither retention nor compaction has removed it
}

// delivery is one record of a successful acquisition.
type delivery struct {
	*row
	id     ID
	record ShareRecord
	acks   []acknowledgement // of the same session, up to its next delivery of the record
}

// acknowledgement is one record of an AcknowledgeOp.
type acknowledgement struct {
	*row
	id     ID
	action models.AcknowledgeType
}

func (a acknowledgement) finishes() bool {
	return a.action != models.Release && a.action != models.Renew
}

// hasSameLeader reports whether two operations were certainly served in the same leader epoch.
func hasSameLeader(a, b *row) bool {
	return a.minEpoch() >= b.maxEpoch() && b.minEpoch() >= a.maxEpoch()
}

// mustKnow reports whether the leader that served later must know the durable effects of earlier. A deposed leader
// need not.
func mustKnow(later, earlier *row) bool {
	isCurrent := later.shareNode() == earlier.shareNode() || later.minEpoch() >= earlier.maxEpoch()
	isSameSession := later.process == earlier.process && later.invoke >= earlier.ret
	return isCurrent && (later.invoke > earlier.ret || isSameSession)
}

// collectShares sorts the operations of the groups in Options.ShareGroups by group and partition.
func (c *checkRun) collectShares() (all []*sharePartition) {
	for _, g := range c.opts.ShareGroups {
		var ids []ID
		for i := range c.history.rows {
			if r := c.row(ID(i)); r.kind.isShareOp() && c.history.memberships.values[r.membership].Group == g.Name {
				ids = append(ids, ID(i))
			}
		}
		slices.SortStableFunc(ids, func(a, b ID) int { // a request acknowledges before it acquires
			return cmp.Or(compare(c.row(a).invoke, c.row(b).invoke), cmp.Compare(c.row(b).kind, c.row(a).kind))
		})
		byTP := map[int32]*sharePartition{}
		for _, id := range ids {
			tp := c.row(id).tp
			if byTP[tp] == nil {
				byTP[tp] = &sharePartition{
					checkRun: c, ShareGroup: g, tp: c.history.tps.values[tp], drained: -1,
					records: map[int64]*queuedRecord{}, sessions: map[int32]*shareSession{},
					members: map[memberAtNode]bool{},
				}
				all = append(all, byTP[tp])
			}
			byTP[tp].add(id)
		}
	}
	return all
}

func (p *sharePartition) add(id ID) {
	r := p.row(id)
	switch r.kind {
	case AcquireOp:
		p.trackSession(r)
		p.trackLostFetches(r)
	case AcknowledgeOp:
		p.trackSession(r)
	case DrainedOp:
		p.drained = id
	}
	if r.outcome == Fail {
		return
	}
	for _, x := range p.history.sharedOf(r) {
		if p.records[x.Offset] == nil {
			p.records[x.Offset] = &queuedRecord{ShareRecord: x, deadLetter: -1}
		}
		switch q := p.records[x.Offset]; r.kind {
		case AcquireOp:
			q.deliveries = append(q.deliveries, &delivery{row: r, id: id, record: x})
		case AcknowledgeOp:
			q.addAcknowledgement(acknowledgement{r, id, x.Type})
		case DeadLettersOp:
			q.deadLetter = id
		case DrainedOp:
			q.ShareRecord, q.isKept = x, true
		}
	}
}

func (q *queuedRecord) addAcknowledgement(a acknowledgement) {
	q.acks = append(q.acks, a)
	for _, d := range slices.Backward(q.deliveries) {
		if d.process == a.process {
			d.acks = append(d.acks, a)
			return
		}
	}
}

func (p *sharePartition) trackSession(r *row) {
	if p.sessions[r.process] == nil {
		member := memberAtNode{r.membership, r.shareNode()}
		p.sessions[r.process] = &shareSession{isFirst: !p.members[member]}
		p.members[member] = true
	}
	if r.outcome == OK {
		p.sessions[r.process].openUntil = r.invoke
	}
}

// trackLostFetches notes an acquisition. A lost one can take effect until a later one has got records, and for one
// lock duration more. Without such a limit a few lost responses would explain the loss of any later record.
func (p *sharePartition) trackLostFetches(r *row) {
	if r.outcome != OK && r.outcome != Fail {
		p.lost = append(p.lost, lostFetch{r, never})
	}
	for r.count > 0 && p.open < len(p.lost) && p.lost[p.open].ret < r.invoke {
		p.lost[p.open].until = r.ret + int64(p.Lock)
		p.open++
	}
}

// byKey returns the records of each key in log order. Without key order each record is alone.
func (p *sharePartition) byKey() (all [][]*queuedRecord) {
	indexes := map[uint32]int{}
	for _, offset := range slices.Sorted(maps.Keys(p.records)) {
		q := p.records[offset]
		i, exists := indexes[q.Key]
		if !exists || q.Key == 0 || !p.KeyOrder {
			i, all = len(all), append(all, nil)
			indexes[q.Key] = i
		}
		all[i] = append(all[i], q)
	}
	return all
}

// sessionUntil returns the time from which a lock may have ended with its session.
func (p *sharePartition) sessionUntil(d *delivery) int64 {
	if s := p.sessions[d.process]; s.isFirst {
		return s.openUntil
	}
	return d.invoke
}

// lockedUntil returns the earliest time at which the leader of a delivery can have ended its lock. A late renewal
// proves nothing: it also succeeds if the record is finished by then.
func (p *sharePartition) lockedUntil(d *delivery) int64 {
	expiry, end := d.invoke+int64(p.Lock), p.sessionUntil(d)
	for _, a := range d.acks {
		if a.action != models.Renew {
			end = min(end, a.invoke)
		} else if a.outcome == OK && a.ret <= expiry && hasSameLeader(a.row, d.row) {
			expiry = a.invoke + int64(p.Lock)
		}
	}
	return min(expiry, end)
}

// exhaustedAt returns the earliest time at which a record can have been archived at the delivery limit, or never.
func (p *sharePartition) exhaustedAt(q *queuedRecord) int64 {
	at := p.exhaustedUnseenAt(q)
	for _, d := range q.deliveries {
		if d.record.Count >= p.DeliveryLimit {
			at = min(at, p.lockedUntil(d))
		}
	}
	return at
}

// exhaustedUnseenAt returns the earliest time at which a lost fetch can have got the last delivery of a record, or
// never.
func (p *sharePartition) exhaustedUnseenAt(q *queuedRecord) int64 {
	after := func(since int64, count int16) int64 {
		for _, f := range p.lost {
			if f.until < since {
				continue
			}
			count++
			if count >= p.DeliveryLimit {
				return max(since, f.invoke)
			}
		}
		return never
	}
	sentAt := int64(0)
	if from, ok := p.sent.unique(q.Value); ok {
		sentAt = p.row(from.produce).invoke
	}
	at := after(sentAt, 0)
	for _, d := range q.deliveries {
		at = min(at, after(d.invoke, d.record.Count))
	}
	return at
}

// finishedAt returns the earliest time at which a record can have been accepted or archived, or never.
func (p *sharePartition) finishedAt(q *queuedRecord) int64 {
	at := p.exhaustedAt(q)
	for _, a := range q.acks {
		if a.finishes() {
			at = min(at, a.invoke)
		}
	}
	return at
}
