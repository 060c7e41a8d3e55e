package checker

import "slices"

// checkOwners checks assignments: a partition has one owner in each generation, and gets a new
// one only after the old one has given it up. Generations can be compared only within one life
// of the group: while it must be remembered (see persistentSince), or while one of the two
// members remains in it.
func (g *group) checkOwners() {
	persistentSince := g.persistentSince()
	g.checkOneOwner(persistentSince)
	g.checkHeldPartitions()
	g.checkEarlyReassignment()
	g.checkGenerationOrder(persistentSince)
}

// partitionGeneration identifies a partition in one generation.
type partitionGeneration struct {
	tp         TP
	generation int32
}

// checkOneOwner looks for partitions that two members own in the same generation. Before
// persistentSince both assignments may be from different lives of the group, unless one of the
// members remained in it.
func (g *group) checkOneOwner(persistentSince int64) {
	last := map[partitionGeneration]ID{}
	for _, id := range g.assignments {
		by := g.membership(id)
		for _, tp := range g.history.ownedOf(g.row(id)) {
			key := partitionGeneration{tp, by.Generation}
			other, ok := last[key]
			last[key] = id
			if !ok || g.membership(other).owner() == by.owner() {
				continue
			}
			bothPersist := g.row(other).isAfter(persistentSince) && g.row(id).isAfter(persistentSince)
			isSameIncarnation := (by.hasGroupGeneration() && bothPersist) ||
				g.remainsMember(other, id) || g.remainsMember(id, other) ||
				(g.commitsAfter(other, id) && g.commitsAfter(id, other))
			if isSameIncarnation {
				g.report("two-owners", tp, []ID{other, id}, "%s and %s both own it in generation %d",
					g.membership(other).MemberID, by.MemberID, by.Generation)
				last[key] = other
			}
		}
	}
}

// remainsMember reports whether the member with the assignment assigned stayed in the group
// during the whole time in which the assignment other can have been made. Both then belong to
// the same life of the group.
func (g *group) remainsMember(assigned, other ID) bool {
	return g.row(assigned).ret <= g.row(other).invoke && g.lastAcceptedAt(assigned) > g.row(other).ret
}

// commitsAfter reports whether the member with the assignment assigned was still in the group when the assignment
// other had returned, as a commit shows. If that holds in both directions, both were members at the same time. A
// heartbeat would not suffice, because a deposed coordinator may accept it.
func (g *group) commitsAfter(assigned, other ID) bool {
	from, to := max(g.row(assigned).ret, g.row(other).ret), g.lastAcceptedAt(assigned)
	return slices.ContainsFunc(g.accepted, func(id ID) bool {
		r := g.row(id)
		return r.kind == OffsetCommitOp && r.membership == g.row(assigned).membership && from < r.invoke &&
			r.invoke <= to
	})
}

// lastAcceptedAt returns when a member, after an assignment, last sent a request that was
// accepted from it as a member. Requests after it gave up all partitions, or joined again with
// the classic protocol, do not count: a consumer group accepts an unknown member id in a
// JoinGroup as a new member, and may be another group by then.
func (g *group) lastAcceptedAt(assigned ID) int64 {
	member, from := g.membership(assigned).MemberID, g.row(assigned).ret
	until := int64(never)
	for _, ids := range [][]ID{g.revocations, g.assignments} {
		for _, id := range ids {
			r := g.row(id)
			if (g.isClassicJoin(id) || (r.kind == RevokeOp && r.count == 0)) && r.invoke >= from &&
				g.membership(id).MemberID == member {
				until = min(until, r.invoke)
			}
		}
	}
	last := g.row(assigned).invoke
	for _, ids := range [][]ID{g.assignments, g.accepted} {
		for _, id := range ids {
			at := g.row(id).invoke
			if g.membership(id).MemberID == member && !g.isClassicJoin(id) && at >= from && at <= until {
				last = max(last, at)
			}
		}
	}
	return last
}

// isClassicJoin reports whether a member obtained an assignment with the classic protocol.
func (g *group) isClassicJoin(id ID) bool {
	by := g.membership(id)
	return g.row(id).kind == AssignOp && (by.hasGroupGeneration() || g.classicMembers[by.MemberID])
}

// checkHeldPartitions looks for partitions that were assigned to another member in a later
// epoch, although the heartbeats of the old owner are still accepted.
func (g *group) checkHeldPartitions() {
	current := map[string]ID{} // the last assignment of each member
	next := g.assignments
	for _, heartbeat := range g.accepted {
		r, by := g.row(heartbeat), g.membership(heartbeat)
		for len(next) > 0 && g.row(next[0]).invoke <= r.invoke {
			current[g.membership(next[0]).MemberID] = next[0]
			next = next[1:]
		}
		assignment, ok := current[by.MemberID]
		if !ok || r.kind != HeartbeatOp || g.row(assignment).ret > r.invoke ||
			g.membership(assignment).Generation != by.Generation {
			continue
		}
		for _, tp := range g.history.ownedOf(g.row(assignment)) {
			g.checkHeldPartition(assignment, heartbeat, tp)
		}
	}
}

// checkHeldPartition checks one partition of an assignment, at an accepted heartbeat.
func (g *group) checkHeldPartition(assignment, heartbeat ID, tp TP) {
	by := g.membership(heartbeat)
	newOwner, ok := g.laterOwner(tp, by, g.row(heartbeat).invoke)
	if ok && g.mustKnow(heartbeat, newOwner.id) && !g.hasRevoked(assignment, tp, g.row(heartbeat).ret) {
		g.report("two-owners", tp, []ID{newOwner.id, heartbeat},
			"%s still owns it in generation %d, but %s got it in %d",
			by.MemberID, by.Generation, g.membership(newOwner.id).MemberID, newOwner.value)
	}
}

// checkEarlyReassignment looks for partitions that were assigned to another member before the
// old owner had given them up and told the group so:
//
//	member a   gets t-0 ... gets nothing ... gives up t-0   heartbeat |---| ok
//	member b                          gets t-0
func (g *group) checkEarlyReassignment() {
	for _, id := range g.revocations {
		if g.row(id).count == 0 {
			continue
		}
		nextOp := g.nextAccepted(id)
		if nextOp < 0 {
			continue
		}
		for _, tp := range g.history.ownedOf(g.row(id)) {
			assignment := g.lastAssignmentWith(id, tp)
			if assignment < 0 {
				continue
			}
			newOwner, ok := g.laterOwner(tp, g.membership(assignment), g.row(id).invoke)
			if ok && g.mustKnow(nextOp, newOwner.id) {
				g.report("two-owners", tp, []ID{assignment, newOwner.id, id, nextOp},
					"%s gave it up after %s had got it", g.membership(id).MemberID, g.membership(newOwner.id).MemberID)
			}
		}
	}
}

// nextAccepted returns the next operation after a revocation that the group accepted from the
// member, or -1 if the member learned before that it had been removed. A JoinGroup of the
// classic protocol does not count: a static member may have missed a generation, and a consumer
// group accepts an unknown member id as a new member.
func (g *group) nextAccepted(revocation ID) ID {
	member, at := g.membership(revocation).MemberID, g.row(revocation).invoke
	next := ID(-1)
	for _, ids := range [][]ID{g.assignments, g.accepted} {
		for _, id := range ids {
			r := g.row(id)
			if !g.isClassicJoin(id) && r.kind != OffsetCommitOp && r.invoke >= at &&
				g.membership(id).MemberID == member && (next < 0 || r.invoke < g.row(next).invoke) {
				next = id
			}
		}
	}
	for _, id := range g.revocations {
		r := g.row(id)
		if next >= 0 && r.count == 0 && g.membership(id).MemberID == member && r.invoke >= at &&
			r.invoke <= g.row(next).ret {
			return -1
		}
	}
	return next
}

// lastAssignmentWith returns the last assignment of a partition to a member before it gave the
// partition up, or -1.
func (g *group) lastAssignmentWith(revocation ID, tp TP) ID {
	last := ID(-1)
	for _, id := range g.assignments {
		r := g.row(id)
		if r.ret <= g.row(revocation).invoke && g.membership(id).MemberID == g.membership(revocation).MemberID &&
			g.isAssigned(id, tp) {
			last = id
		}
	}
	return last
}

// checkGenerationOrder looks for a generation that was assigned after a later one of the same
// life of the group. With member epochs it compares those of each member.
func (g *group) checkGenerationOrder(persistentSince int64) {
	groupWide, byMember := &windowMax{}, map[string]*windowMax{}
	generationsOf := func(by *Membership) *windowMax {
		if by.hasGroupGeneration() {
			return groupWide
		}
		if byMember[by.MemberID] == nil {
			byMember[by.MemberID] = &windowMax{}
		}
		return byMember[by.MemberID]
	}
	for _, id := range g.assignments {
		generationsOf(g.membership(id)).add(g.row(id).ret, int64(g.membership(id).Generation), id)
	}
	groupWide.build()
	for _, l := range byMember {
		l.build()
	}
	for _, id := range g.assignments {
		by := g.membership(id)
		if by.PerMember && g.isClassicJoin(id) {
			continue // it may be a new life of the group
		}
		since := g.firstAssignedAt(by.MemberID)
		if by.hasGroupGeneration() { // an empty consumer group may be deleted even if it has committed offsets
			since = min(persistentSince, since)
		}
		before, ok := g.firstLater(generationsOf(by), since, g.row(id).invoke, by, anyMember)
		if ok && g.mustKnow(id, before.id) {
			g.report("generation-went-back", noPartition, []ID{before.id, id},
				"%s got generation %d after %d had been assigned", by.MemberID, by.Generation, before.value)
		}
	}
}

// persistentSince returns since when the coordinator must remember the group, because it has
// committed offsets and members that were there before. It returns never if there is no such
// time, or if offsets expire: an empty group is then deleted, and begins again with generation 1.
func (g *group) persistentSince() int64 {
	since := int64(never)
	for _, p := range g.partitions {
		if len(p.deletions) > 0 || g.opts.OffsetsExpire {
			return never
		}
		for _, id := range p.commits {
			if r := g.row(id); r.outcome == OK {
				since = min(since, r.ret, g.firstAssignedAt(g.membership(id).MemberID))
			}
		}
	}
	return since
}
