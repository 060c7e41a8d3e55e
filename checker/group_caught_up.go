package checker

import "slices"

// checkCaughtUp checks the group at the annotation GroupsCaughtUp, when it has had enough time without
// faults: every partition has an owner, and the members have reached the end.
func (g *group) checkCaughtUp() {
	if g.groupsCaughtUp == never {
		return
	}
	owned := g.ownedAt(g.groupsCaughtUp)
	var topics []string
	for _, tp := range owned {
		topics = append(topics, tp.Topic)
	}
	for _, tp := range g.history.tps.values {
		if tp.Partition < 0 || !slices.Contains(topics, tp.Topic) {
			continue
		}
		if !slices.Contains(owned, tp) {
			g.report("assignment-incomplete", tp, nil, "no owner at time %d", g.groupsCaughtUp)
		}
	}
	for _, p := range g.partitions {
		if slices.Contains(topics, p.tp.Topic) && !p.gapsAllowed() {
			p.checkAtEnd()
		}
	}
}

// ownedAt returns the partitions that the members own at a time: those of the newest generation
// or, with member epochs, all members.
func (g *group) ownedAt(at int64) (owned []TP) {
	last := map[string]ID{}
	newest := int32(-1)
	for _, id := range g.assignments {
		if by := g.membership(id); g.row(id).ret <= at {
			last[by.MemberID] = id
			if by.Generation > newest || g.opts.OffsetsExpire { // generations begin again after an expiry
				newest = by.Generation
			}
		}
	}
	for _, id := range g.leaves {
		assignment, ok := last[g.membership(id).MemberID]
		if ok && g.row(assignment).invoke < g.row(id).invoke && g.row(id).invoke <= at {
			delete(last, g.membership(id).MemberID)
		}
	}
	for _, id := range g.assignments {
		by := g.membership(id)
		if last[by.MemberID] != id || g.row(id).ret > at || (by.hasGroupGeneration() && by.Generation < newest) {
			continue
		}
		for _, tp := range g.history.ownedOf(g.row(id)) {
			if !g.hasRevoked(id, tp, at) {
				owned = append(owned, tp)
			}
		}
	}
	return owned
}

// hasRevoked reports whether a member has given up a partition of its assignment by a time.
func (g *group) hasRevoked(assignment ID, tp TP, at int64) bool {
	for _, id := range g.revocations {
		r := g.row(id)
		if g.membership(id).MemberID == g.membership(assignment).MemberID && r.invoke >= g.row(assignment).ret &&
			r.invoke <= at && (r.count == 0 || g.isAssigned(id, tp)) {
			return true
		}
	}
	return false
}

// checkAtEnd checks that the group has processed and committed the partition up to the end of
// the log.
func (p *groupPartition) checkAtEnd() {
	part := p.log()
	if part == nil {
		return
	}
	end, by := part.maxReportedEnd(p.groupsCaughtUp)
	reached, last := int64(0), ID(-1)
	for _, id := range p.fetches {
		records := p.history.recordsOf(p.row(id))
		if n := len(records); n > 0 && p.row(id).invoke <= p.groupsCaughtUp && records[n-1].Offset >= reached {
			reached, last = addOffset(records[n-1].Offset, 1), id
		}
	}
	if by >= 0 && len(p.fetches) > 0 && reached < end && part.maxStartAt(p.groupsCaughtUp) < end {
		p.report("unprocessed-records", p.tp, []ID{last, by}, "the log ended at %d, but the group reached only %d",
			end, reached)
	}
	for _, id := range p.offsetFetches {
		if r := p.row(id); r.invoke > p.groupsCaughtUp && by >= 0 && r.offset < end && end > 0 {
			p.report("uncommitted-records", p.tp, []ID{by, id}, "the log ended at %d, but %s is committed",
				end, numberText(r.offset))
			return
		}
	}
}

// maxReportedEnd returns the largest end of the log that was reported by a time, and the
// operation that reported it, or -1.
func (p *partitionLog) maxReportedEnd(at int64) (end int64, by ID) {
	by = -1
	for i := range p.claims {
		if s := &p.claims[i]; s.id >= 0 && s.ret <= at && s.minEnd() > end {
			end, by = s.minEnd(), s.id
		}
	}
	return end, by
}
