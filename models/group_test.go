package models

import "testing"

// testGroup returns a group in generation 1 with the members a (the leader) and b. Member a has
// its assignment.
func testGroup(t *testing.T) *Group {
	g := NewGroup()
	for _, j := range []JoinResponse{
		{Member: "a", Leader: "a", Protocol: "p", Generation: 1, Members: 2},
		{Member: "b", Leader: "a", Protocol: "p", Generation: 1},
	} {
		mustAllow(t, g.CheckJoin(j))
	}
	g.AddAssignment("a", 1, map[string]string{"a": "x", "b": "y"})
	g.AddAssignment("a", 1, map[string]string{"a": "x", "b": "z"})
	mustAllow(t, g.CheckSync("a", 1, "x"))
	return g
}

func mustAllow(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func mustRefuse(t *testing.T, err error) {
	t.Helper()
	if err == nil {
		t.Error("it was accepted")
	}
}

func TestGenerationsAreEqualForAllMembersAndNeverDecrease(t *testing.T) {
	for _, j := range []JoinResponse{
		{Member: "b", Leader: "b", Protocol: "p", Generation: 1},
		{Member: "b", Leader: "a", Protocol: "q", Generation: 1},
		{Member: "b", Leader: "a", Protocol: "p", Generation: 1, Members: 2},
		{Member: "b", Leader: "a", Protocol: "p", Generation: 0},
	} {
		mustRefuse(t, testGroup(t).CheckJoin(j))
	}
	g := testGroup(t)
	mustAllow(t, g.CheckJoin(JoinResponse{Member: "b", Leader: "b", Protocol: "p", Generation: 2}))
	mustRefuse(t, g.CheckJoin(JoinResponse{Member: "a", Leader: "a", Protocol: "p", Generation: 1}))
}

func TestMembersGetTheAssignmentOfOneLeader(t *testing.T) {
	g := testGroup(t)
	mustRefuse(t, g.CheckSync("c", 1, "x"))
	mustAllow(t, g.CheckSync("b", 1, "z"))
	mustRefuse(t, g.CheckSync("b", 1, "y"))
}

func TestOnlyMembersOfTheLastGenerationMoveOffsets(t *testing.T) {
	of := Partition{"t", 0}
	g := testGroup(t)
	mustAllow(t, g.CheckFetch(of, -1))
	mustAllow(t, g.CheckCommit(Commit{"b", 1, of, 5}))
	mustAllow(t, g.CheckFetch(of, 5))
	mustRefuse(t, g.CheckFetch(of, 0))
	mustRefuse(t, g.CheckCommit(Commit{"c", 1, of, 6}))
	mustAllow(t, g.CheckJoin(JoinResponse{Member: "b", Leader: "b", Protocol: "p", Generation: 2}))
	mustRefuse(t, g.CheckCommit(Commit{"b", 1, of, 6}))
	mustAllow(t, g.CheckCommit(Commit{"", -1, of, 7}))
	mustRefuse(t, g.CheckCommit(Commit{"b", 2, of, 6}))
	mustAllow(t, g.CheckFetch(of, 7))
}

func TestAGenerationThatWasNotAssignedMayBeLost(t *testing.T) {
	g := testGroup(t)
	g.CoordinatorChanged()
	mustRefuse(t, g.CheckJoin(JoinResponse{Member: "c", Leader: "c", Protocol: "p", Generation: 1}))
	mustAllow(t, g.CheckJoin(JoinResponse{Member: "b", Leader: "b", Protocol: "p", Generation: 2}))
	g.CoordinatorChanged()
	mustAllow(t, g.CheckJoin(JoinResponse{Member: "c", Leader: "c", Protocol: "p", Generation: 2}))
}

func TestOnlyAGroupWithoutOffsetsIsSwept(t *testing.T) {
	g := testGroup(t)
	mustAllow(t, g.CheckExpired())
	mustAllow(t, g.CheckJoin(JoinResponse{Member: "b", Leader: "b", Protocol: "p", Generation: 1}))
	mustAllow(t, g.CheckCommit(Commit{"b", 1, Partition{"t", 0}, 5}))
	mustRefuse(t, g.CheckExpired())
}
