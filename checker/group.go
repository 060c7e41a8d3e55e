package checker

import (
	"slices"
	"strings"
)

// group holds the operations of one consumer group, in order of invocation.
type group struct {
	*checkRun
	name             string
	assignments      []ID // successful ones
	accepted         []ID // successful commits and heartbeats: they prove that the sender was a member
	leaves           []ID
	notFound         []ID // requests for an assignment that found no group
	revocations      []ID
	partitions       []*groupPartition
	byTP             map[int32]*groupPartition
	ownerEpochsOf    map[TP]*windowMax // cache of ownerEpochs
	classicMembers   map[string]bool   // members that sent heartbeats of the classic protocol
	firstAssignments map[string]int64  // cache of firstAssignedAt
}

// groupPartition holds the operations of one group that concern one partition.
type groupPartition struct {
	*group
	tp            TP
	commits       []ID // all that may have succeeded
	failedCommits []ID
	offsetFetches []ID        // successful ones
	deletions     []ID        // all that may have succeeded
	fetches       []ID        // successful ones
	hasNonMembers bool        // a client that is not a member commits offsets
	readCommits   map[ID]bool // commits whose offset an OffsetFetch returned

	illegal      bool // the committed offsets have no linearization
	inconclusive bool // they may have none, but the sweep cannot tell
}

// collectGroups sorts the operations of groups by group and partition.
func (c *checkRun) collectGroups() []*group {
	var all []*group
	byName := map[string]*group{}
	for _, id := range c.groupOps() {
		r := c.row(id)
		name := c.history.memberships.values[r.membership].Group
		if name == "" {
			continue
		}
		g := byName[name]
		if g == nil {
			g = &group{
				checkRun:         c,
				name:             name,
				byTP:             map[int32]*groupPartition{},
				ownerEpochsOf:    map[TP]*windowMax{},
				firstAssignments: map[string]int64{},
				classicMembers:   map[string]bool{},
			}
			byName[name] = g
			all = append(all, g)
		}
		g.add(id, r)
	}
	return all
}

// groupOps returns all operations of groups, in order of invocation.
func (c *checkRun) groupOps() []ID {
	var ids []ID
	for i := range c.history.rows {
		if r := &c.history.rows[i]; r.membership != 0 && !r.kind.isShareOp() {
			ids = append(ids, ID(i))
		}
	}
	slices.SortStableFunc(ids, func(a, b ID) int { return compare(c.row(a).invoke, c.row(b).invoke) })
	return ids
}

func (g *group) add(id ID, r *row) {
	switch r.kind {
	case AssignOp, HeartbeatOp, LeaveOp, RevokeOp:
		g.addMemberOp(id, r)
	default:
		p := g.byTP[r.tp]
		if p == nil {
			p = &groupPartition{group: g, tp: g.history.tps.values[r.tp], readCommits: map[ID]bool{}}
			g.byTP[r.tp] = p
			g.partitions = append(g.partitions, p)
		}
		p.add(id, r)
	}
}

// addMemberOp files an operation that does not concern a single partition.
func (g *group) addMemberOp(id ID, r *row) {
	if r.kind == HeartbeatOp {
		g.classicMembers[g.membership(id).MemberID] = true
	}
	switch {
	case r.kind == AssignOp && r.outcome == OK:
		g.assignments = append(g.assignments, id)
	case r.kind == AssignOp && strings.HasPrefix(g.history.texts.values[r.reason], "GROUP_ID_NOT_FOUND"):
		g.notFound = append(g.notFound, id)
	case r.kind == HeartbeatOp && r.outcome == OK && !g.opts.HeartbeatsMayBeBlind:
		g.accepted = append(g.accepted, id)
	case r.kind == LeaveOp:
		g.leaves = append(g.leaves, id)
	case r.kind == RevokeOp:
		g.revocations = append(g.revocations, id)
	}
}

// add adds an operation on the partition to the lists of its kind.
func (p *groupPartition) add(id ID, r *row) {
	switch {
	case r.kind == OffsetCommitOp && r.outcome == Fail:
		p.failedCommits = append(p.failedCommits, id)
	case r.kind == OffsetCommitOp:
		p.commits = append(p.commits, id)
		p.hasNonMembers = p.hasNonMembers || p.membership(id).MemberID == ""
		if r.outcome == OK {
			p.accepted = append(p.accepted, id)
		}
	case r.kind == OffsetFetchOp && r.outcome == OK:
		p.offsetFetches = append(p.offsetFetches, id)
	case r.kind == OffsetDeleteOp && r.outcome != Fail:
		p.deletions = append(p.deletions, id)
	case r.kind == FetchOp && fetchSucceeded(r):
		p.fetches = append(p.fetches, id)
	}
}

// check runs all checks of the group.
func (g *group) check() {
	for _, p := range g.partitions {
		p.checkCommittedOffsets()
		p.checkProcessing()
		p.checkCommittedWithinLog()
	}
	g.checkFencing()
	g.checkOwners()
	g.checkCaughtUp()
}

// membership returns the group member that sent an operation.
func (c *checkRun) membership(id ID) *Membership {
	return &c.history.memberships.values[c.row(id).membership]
}

// report adds an anomaly of the group. IDs below 0 stand for "before all operations" and are
// left out.
func (g *group) report(name string, tp TP, ops []ID, format string, args ...any) {
	g.reportAt(name, tp, ops, "group "+g.name+": "+format, args...)
}
