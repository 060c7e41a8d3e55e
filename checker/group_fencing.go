package checker

import "slices"

// checkFencing checks whose requests the group accepted. A generation is written to the log
// before it is assigned. Whatever begins later must therefore come from one of its members:
//
//	member 1    joins 5 |----| ok          commits in 5 |-----| ok: wrong
//	member 2             joins 6 |------| ok
//
// Member epochs (KIP-848) belong to each member. There a commit is wrong if another member got
// the partition in a later epoch, and this member has not given it up: it must have been
// removed. (A member that gave up a partition may still commit for it in the epoch that it had
// then. The group does not check that.)
func (g *group) checkFencing() {
	f := &fencingChecker{
		group: g, generations: &windowMax{}, byMember: map[string][]ID{}, byInstance: map[string][]ID{},
	}
	f.collectAssignments()
	for _, p := range g.partitions {
		for _, id := range p.commits {
			if p.row(id).outcome == OK || p.readCommits[id] {
				f.checkCommit(p, id)
			}
		}
	}
	for _, id := range g.accepted {
		if by := g.membership(id); g.row(id).kind == HeartbeatOp && by.hasGroupGeneration() {
			f.checkGeneration("fenced-heartbeat", noPartition, id, true)
		}
	}
	f.checkNonMembers()
}

// noPartition is the partition of anomalies that concern a whole group.
var noPartition = TP{"", -1}

// fencingChecker holds the assignments of a group, indexed for checkFencing.
type fencingChecker struct {
	*group
	generations *windowMax      // generations of the classic protocol, by the time when they were assigned
	byMember    map[string][]ID // assignments of each member
	byInstance  map[string][]ID // assignments of each static member
}

func (f *fencingChecker) collectAssignments() {
	for _, id := range f.assignments {
		by := f.membership(id)
		if by.hasGroupGeneration() {
			f.generations.add(f.row(id).ret, int64(by.Generation), id)
		}
		f.byMember[by.MemberID] = append(f.byMember[by.MemberID], id)
		if by.InstanceID != "" {
			f.byInstance[by.InstanceID] = append(f.byInstance[by.InstanceID], id)
		}
	}
	f.generations.build()
}

// laterOwner returns the first time before until at which another member got the partition in a
// later epoch than by, while by was a member; false if there is none.
func (g *group) laterOwner(tp TP, by *Membership, until int64) (timedValue, bool) {
	return g.firstLater(g.ownerEpochs(tp), g.memberSince(by, until), until, by, func(other *Membership) bool {
		return other.owner() != by.owner()
	})
}

// memberSince returns since when, as seen at a time, a client has certainly been a member of
// this life of the group. A consumer group accepts an unknown member id in a JoinGroup of the
// classic protocol as a new member. If such a member gets an earlier epoch than before, or the
// group did not exist in between, it has been created anew.
func (g *group) memberSince(by *Membership, at int64) int64 {
	since, last, lastAt := g.firstAssignedAt(by.MemberID), int32(0), int64(never)
	if !by.PerMember || !g.classicMembers[by.MemberID] {
		return since
	}
	for _, id := range g.assignments {
		r, assigned := g.row(id), g.membership(id)
		if assigned.MemberID != by.MemberID || r.ret > at {
			continue
		}
		wasMissing := slices.ContainsFunc(g.notFound, func(x ID) bool {
			return lastAt < g.row(x).ret && g.row(x).invoke < r.ret
		})
		if (assigned.Generation < last || wasMissing) && g.isClassicJoin(id) {
			since = max(since, r.ret)
		}
		last, lastAt = assigned.Generation, r.invoke
	}
	return since
}

// firstLater returns the first assignment of a later generation than by in the time range
// [since, until), if fits accepts its member. The request must have been sent after since as
// well: an earlier one may belong to a previous life of the group.
func (g *group) firstLater(
	generations *windowMax, since, until int64, by *Membership, fits func(*Membership) bool,
) (timedValue, bool) {
	for from := since; ; {
		s, ok := generations.firstAbove(from, until, int64(by.Generation))
		if !ok || (g.row(s.id).isAfter(since) && fits(g.membership(s.id))) {
			return s, ok
		}
		from = s.at + 1
	}
}

func anyMember(*Membership) bool { return true }

// ownerEpochs returns the epochs in which a partition was assigned to any member.
func (g *group) ownerEpochs(tp TP) *windowMax {
	if l := g.ownerEpochsOf[tp]; l != nil {
		return l
	}
	l := &windowMax{}
	for _, id := range g.assignments {
		if g.isAssigned(id, tp) {
			l.add(g.row(id).ret, int64(g.membership(id).Generation), id)
		}
	}
	l.build()
	g.ownerEpochsOf[tp] = l
	return l
}

// firstAssignedAt returns when a member got its first assignment, or never. While it remains a
// member, the group is the same.
func (g *group) firstAssignedAt(member string) int64 {
	if len(g.firstAssignments) == 0 {
		for _, id := range g.assignments {
			name := g.membership(id).MemberID
			if at, known := g.firstAssignments[name]; !known || g.row(id).ret < at {
				g.firstAssignments[name] = g.row(id).ret
			}
		}
	}
	if at, known := g.firstAssignments[member]; known {
		return at
	}
	return never
}

// isAssigned reports whether the operation id, an assignment or a revocation, contains a
// partition.
func (g *group) isAssigned(id ID, tp TP) bool {
	r := g.row(id)
	for _, o := range g.history.owned[r.first : r.first+int(r.count)] {
		if g.history.tps.values[o] == tp {
			return true
		}
	}
	return false
}

// checkCommit checks that the sender of an accepted commit was a member and owned the partition.
func (f *fencingChecker) checkCommit(p *groupPartition, id ID) {
	by, r := f.membership(id), f.row(id)
	switch {
	case by.MemberID == "":
		return
	case by.hasGroupGeneration() && f.checkGeneration("fenced-commit", p.tp, id, false):
		return
	case f.checkReplacedMember(p.tp, id):
		return
	}
	if f.checkRevokedPartition(p.tp, id) || !f.ownsAt(by.MemberID, p.tp, r.invoke) {
		return
	}
	if newOwner, ok := f.laterOwner(p.tp, by, r.invoke); ok {
		f.report("fenced-commit", p.tp, []ID{newOwner.id, id},
			"accepted from %s in epoch %d, but %s owned the partition in %d",
			by.MemberID, by.Generation, f.membership(newOwner.id).MemberID, newOwner.value)
	}
}

// checkRevokedPartition looks for a commit in an old member epoch for a partition that the
// member no longer had in a newer one. It reports whether it found that.
func (f *fencingChecker) checkRevokedPartition(tp TP, id ID) bool {
	by, r := f.membership(id), f.row(id)
	last := f.lastAssignment(by.MemberID, r.invoke)
	if last < 0 || f.membership(last).Generation <= by.Generation || f.isAssigned(last, tp) {
		return false
	}
	f.report("fenced-commit", tp, []ID{last, id},
		"accepted from %s in epoch %d, but it does not own the partition since %d",
		by.MemberID, by.Generation, f.membership(last).Generation)
	return true
}

// lastAssignment returns the last assignment that a member got before a time, or -1.
func (f *fencingChecker) lastAssignment(member string, before int64) ID {
	last := ID(-1)
	for _, id := range f.byMember[member] {
		if f.row(id).ret < before {
			last = id
		}
	}
	return last
}

// ownsAt reports whether a member owns a partition, as far as it knows itself, at a time.
func (f *fencingChecker) ownsAt(member string, tp TP, at int64) bool {
	last := f.lastAssignment(member, addOffset(at, 1))
	return last >= 0 && f.isAssigned(last, tp) && !f.hasRevoked(last, tp, at)
}

// checkGeneration reports an operation that was accepted although a later generation had been
// assigned. The result is false if there is none. A deposed coordinator may accept operations
// that write nothing (readOnly).
func (f *fencingChecker) checkGeneration(name string, tp TP, id ID, readOnly bool) bool {
	by, r := f.membership(id), f.row(id)
	newer, ok := f.firstLater(f.generations, f.firstAssignedAt(by.MemberID), r.invoke, by, anyMember)
	if !ok || (readOnly && !f.mustKnow(id, newer.id)) {
		return false
	}
	f.report(name, tp, []ID{newer.id, id}, "accepted from %s in generation %d after %d had been assigned",
		by.MemberID, by.Generation, newer.value)
	return true
}

// mustKnow reports whether the coordinator that answered the operation id must have known what
// another response had reported before. With Options.CoordinatorMayBeDeposed that holds only if
// the same node gave both.
func (g *group) mustKnow(id, before ID) bool {
	a, b := g.row(id), g.row(before)
	return !g.opts.CoordinatorMayBeDeposed || (a.node() != Unknown && a.node() == b.node())
}

// checkReplacedMember looks for a commit of a static member that has been replaced: another
// process got an assignment with the same instance id. It reports whether it found that.
func (f *fencingChecker) checkReplacedMember(tp TP, id ID) bool {
	by, r := f.membership(id), f.row(id)
	ownAssignment := int64(never)
	for _, other := range f.byInstance[by.InstanceID] {
		l := f.row(other)
		switch {
		case f.membership(other).MemberID == by.MemberID:
			ownAssignment = l.ret
		case ownAssignment < l.invoke && l.ret < r.invoke:
			f.report("fenced-commit", tp, []ID{other, id}, "accepted from %s, but %s had replaced it as %s",
				by.MemberID, f.membership(other).MemberID, by.InstanceID)
			return true
		}
	}
	return false
}

// checkNonMembers checks the commits of clients that are not members: a group with members must
// refuse them. A client counts as a member from its assignment to the last commit that was
// accepted from it in the same generation.
func (f *fencingChecker) checkNonMembers() {
	until := map[Membership]ID{}
	for _, id := range f.accepted {
		if f.row(id).kind == OffsetCommitOp {
			until[*f.membership(id)] = id
		}
	}
	in := &runningMax{}
	for _, id := range f.assignments {
		if last, ok := until[*f.membership(id)]; ok {
			in.add(f.row(id).ret, f.row(last).invoke, last)
		}
	}
	in.build()
	for _, p := range f.partitions {
		for _, id := range p.commits {
			r := f.row(id)
			member, ok := in.before(r.invoke)
			if r.outcome == OK && f.membership(id).MemberID == "" && ok && member.value > r.ret {
				f.report("outsider-commit", p.tp, []ID{member.id, id},
					"accepted from a client that is not a member, although %s was one",
					f.membership(member.id).MemberID)
			}
		}
	}
}
