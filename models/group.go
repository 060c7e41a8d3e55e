package models

import (
	"fmt"
	"maps"
	"slices"
)

// Group is the specification of one group with the classic protocol and of its committed
// offsets. Its methods take the responses that members get, in order, and return an error for a
// response that is not allowed:
//
//	CheckJoin (generation, leader) --> AddAssignment (from the leader) --> CheckSync --> CheckCommit
//
// Generations only grow. All members of a generation get the same leader and protocol; only the
// leader gets the list of members. Each member gets an assignment that the leader has sent for
// it. Offsets change only by accepted commits, which may come from members of the latest
// generation, or from clients without a member id while the group has no members.
type Group struct {
	newest   *generation // the newest that a member joined
	assigned *generation // the newest in which a member got an assignment
	offsets  map[Partition]int64
}

// generation is a generation of a group.
type generation struct {
	number           int32
	leader, protocol string
	members          map[string]bool     // that got a response to JoinGroup
	assignments      []map[string]string // that the leader sent and that agree with all responses so far
	assigned         bool
	ended            bool // the group had no members afterwards
}

// Partition is a partition of a topic.
type Partition struct {
	Topic string
	Index int32
}

// JoinResponse is the response to a member's JoinGroup request. Members is the number of
// members in it, which only the leader gets. Static members are identified by their instance
// id, because their member ids change.
type JoinResponse struct {
	Member, Leader, Protocol string
	Generation               int32
	Members                  int
}

// Commit is an accepted offset commit. Member is empty if the client is not a member.
type Commit struct {
	Member     string
	Generation int32
	Partition  Partition
	Offset     int64
}

// NewGroup returns the model of a group without members and offsets.
func NewGroup() *Group {
	return &Group{offsets: map[Partition]int64{}}
}

// CheckJoin returns an error if the group cannot give this response to JoinGroup.
func (g *Group) CheckJoin(j JoinResponse) error {
	if g.newest == nil || j.Generation > g.newest.number {
		g.newest = &generation{number: j.Generation, leader: j.Leader, protocol: j.Protocol, members: map[string]bool{}}
	}
	now := g.newest
	switch {
	case j.Generation < now.number:
		return fmt.Errorf("%s got generation %d after %d", j.Member, j.Generation, now.number)
	case j.Leader != now.leader || j.Protocol != now.protocol:
		return fmt.Errorf("generation %d has leader %s and protocol %s, but also leader %s and protocol %s",
			now.number, now.leader, now.protocol, j.Leader, j.Protocol)
	case now.ended:
		return fmt.Errorf("%s got generation %d, which has ended", j.Member, now.number)
	case j.Members > 0 && j.Member != j.Leader:
		return fmt.Errorf("%s got the list of members, but is not the leader", j.Member)
	}
	now.members[j.Member] = true
	return nil
}

// CoordinatorChanged notes that another coordinator has loaded the group. It does not know a
// generation without an assignment, and may use its number again.
func (g *Group) CoordinatorChanged() {
	if g.newest != nil && !g.newest.assigned && !g.newest.ended {
		g.newest = g.assigned
	}
}

// AddAssignment notes that the leader of a generation has sent its assignments. The coordinator
// may refuse them, or may have assignments already.
func (g *Group) AddAssignment(by string, number int32, to map[string]string) {
	if g.newest != nil && g.newest.number == number && g.newest.leader == by && !g.newest.assigned {
		g.newest.assignments = append(g.newest.assignments, maps.Clone(to))
	}
}

// CheckSync returns an error if a member cannot get this assignment.
func (g *Group) CheckSync(member string, number int32, assignment string) error {
	now := g.newest
	if now == nil || now.number != number || !now.members[member] {
		return fmt.Errorf("%s got an assignment in generation %d, which it has not joined", member, number)
	}
	now.assignments = slices.DeleteFunc(now.assignments, func(to map[string]string) bool {
		return to[member] != assignment
	})
	if len(now.assignments) == 0 {
		return fmt.Errorf("%s got assignment %q in generation %d, which the leader has not sent",
			member, assignment, number)
	}
	now.assigned, g.assigned = true, now
	return nil
}

// CheckCommit returns an error if the group cannot accept this commit.
func (g *Group) CheckCommit(c Commit) error {
	now := g.newest
	switch {
	case c.Generation < 0:
		if now != nil {
			now.ended = true
		}
	case now == nil || now.number != c.Generation || now.ended:
		return fmt.Errorf("%s committed in generation %d, which has ended", c.Member, c.Generation)
	case !now.members[c.Member]:
		return fmt.Errorf("%s committed in generation %d, which it has not joined", c.Member, c.Generation)
	}
	g.offsets[c.Partition] = c.Offset
	return nil
}

// Delete notes that the group was deleted with all its offsets.
func (g *Group) Delete() { *g = *NewGroup() }

// ExpireOffset notes that the committed offset of a partition has expired.
func (g *Group) ExpireOffset(of Partition) { delete(g.offsets, of) }

// CheckExpired notes that the group no longer exists although no client deleted it. It returns
// an error if the group had offsets, because only an empty group expires.
func (g *Group) CheckExpired() error {
	if len(g.offsets) > 0 {
		return fmt.Errorf("the group expired although it had committed %v", g.offsets)
	}
	g.Delete()
	return nil
}

// CheckFetch returns an error if this offset cannot be the committed one; -1 means none.
func (g *Group) CheckFetch(of Partition, offset int64) error {
	want, there := g.offsets[of]
	if !there {
		want = -1
	}
	if offset != want {
		return fmt.Errorf("%v: fetched offset %d, but %d is committed", of, offset, want)
	}
	return nil
}
