package checker

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"pgregory.net/rapid"
)

// classicGroupSim simulates a correct group of the classic protocol, and members that may be
// slow, removed, or out of date. After a change of coordinator only the state written to the log
// survives: a member that has left is back if no generation was written since. The deposed
// coordinator continues to answer, from memory, the requests that need no write.
type classicGroupSim struct {
	*History
	rng         *rand.Rand
	now         int64
	written     *classicGroupState
	coordinator *classicGroupState
	deposed     *classicGroupState
	clients     []*classicClient
	memberCount int
	fault       string // the anomaly to cause, or ""
}

// classicGroupState is the state of the group in one coordinator.
type classicGroupState struct {
	node       int64
	generation int32
	members    map[string][]TP
	offset     int64
	metadata   string
}

func (v *classicGroupState) copy(node int64) *classicGroupState {
	c := *v
	c.node, c.members = node, map[string][]TP{}
	for id, owned := range v.members {
		c.members[id] = owned
	}
	return &c
}

type classicClient struct {
	process    int32
	membership Membership
	busyUntil  int64 // it is busy until then
}

var simPartitions = []TP{{"t", 0}, {"t", 1}, {"t", 2}}

func newClassicGroupHistory(rng *rand.Rand, clients, steps int, fault string) *History {
	w := &classicGroupSim{
		History:     NewHistory(),
		rng:         rng,
		coordinator: &classicGroupState{node: 1, members: map[string][]TP{}, offset: Unknown},
		fault:       fault,
	}
	w.written = w.coordinator.copy(0)
	for i := range clients {
		w.clients = append(w.clients, &classicClient{process: int32(i), membership: nonMember})
	}
	for range steps {
		w.now += 1 + rng.Int64N(20)
		c := w.clients[rng.IntN(len(w.clients))]
		switch k := rng.IntN(20); {
		case k < 3:
			w.rebalance()
		case k == 3:
			w.elect()
		case c.busyUntil > w.now:
		case k < 10:
			w.commit(c)
		case k < 14:
			w.heartbeat(c)
		case k < 15:
			w.leave(c)
		case k < 16:
			w.rejoin(c)
		case k < 18:
			w.fetchOffset(c)
		default:
			w.commitAsNonMember()
		}
	}
	return Merge(w.History) // in order of invocation
}

// operationTimes returns the invocation and return of an operation that takes effect now.
func (w *classicGroupSim) operationTimes(c *classicClient) (from, to int64) {
	from = c.busyUntil + w.rng.Int64N(w.now-c.busyUntil+1)
	c.busyUntil = w.now + w.rng.Int64N(30)
	return from, c.busyUntil
}

// elect starts a new coordinator, which reads the state written to the log.
func (w *classicGroupSim) elect() {
	w.deposed, w.coordinator = w.coordinator, w.written.copy(w.coordinator.node+1)
	switch w.fault {
	case "committed-vanished":
		w.coordinator.offset, w.coordinator.metadata = Unknown, ""
	case "phantom-commit":
		w.coordinator.offset, w.coordinator.metadata = 0, ""
	}
}

// rebalance starts a generation with some of the clients.
func (w *classicGroupSim) rebalance() {
	v := w.coordinator
	v.generation++
	v.members = map[string][]TP{}
	var joined []*classicClient
	for _, c := range w.clients {
		if c.busyUntil <= w.now && w.rng.IntN(3) > 0 {
			joined = append(joined, c)
		}
	}
	for i, c := range joined {
		from, to := w.operationTimes(c)
		if c.membership.MemberID != "" {
			w.Revoked(c.process, from, c.membership)
		}
		id := w.InvokeAssign(c.process, from, c.membership, v.node)
		w.memberCount++
		c.membership = classicMember(fmt.Sprint("m", w.memberCount, "-", c.process), v.generation)
		var owned []TP
		for p := i; p < len(simPartitions); p += len(joined) {
			owned = append(owned, simPartitions[p])
		}
		if w.fault == "two-owners" {
			owned = simPartitions
		}
		v.members[c.membership.MemberID] = owned
		if w.rng.IntN(8) > 0 {
			w.OKAssign(id, to, Assignment{c.membership.MemberID, c.membership.Generation, owned})
		} else {
			c.membership = nonMember // the client crashed
		}
	}
	w.written = v.copy(0)
}

func (w *classicGroupSim) isMember(v *classicGroupState, c *classicClient) bool {
	_, there := v.members[c.membership.MemberID]
	return (there && v.generation == c.membership.Generation) || w.fault == "fenced-commit"
}

func (w *classicGroupSim) commit(c *classicClient) {
	if c.membership.MemberID == "" {
		return
	}
	from, to := w.operationTimes(c)
	id := w.InvokeOffsetCommit(c.process, from, tp,
		Commit{c.membership, w.coordinator.node, w.now, fmt.Sprint("c", w.Len())})
	w.finishCommit(id, to, w.isMember(w.coordinator, c))
}

// finishCommit accepts or refuses a commit. Sometimes the client gets no response.
func (w *classicGroupSim) finishCommit(id ID, to int64, accepted bool) {
	op := w.Op(id)
	if (accepted && (w.fault != "lost-commit" || w.rng.IntN(10) > 0)) ||
		(!accepted && w.fault == "refused-commit-read") {
		for _, v := range []*classicGroupState{w.coordinator, w.written} {
			v.offset, v.metadata = op.Offset, op.Metadata
		}
	}
	switch {
	case w.rng.IntN(5) == 0:
		w.Indeterminate(id, to, "timeout")
	case accepted:
		w.OK(id, to)
	default:
		w.Fail(id, to, "ILLEGAL_GENERATION")
	}
}

// anyCoordinator returns the coordinator, or the deposed one, for a request that needs no write.
func (w *classicGroupSim) anyCoordinator() *classicGroupState {
	if w.deposed != nil && w.rng.IntN(3) == 0 {
		return w.deposed
	}
	return w.coordinator
}

func (w *classicGroupSim) heartbeat(c *classicClient) {
	if c.membership.MemberID == "" {
		return
	}
	v := w.anyCoordinator()
	from, to := w.operationTimes(c)
	id := w.InvokeHeartbeat(c.process, from, c.membership, v.node)
	if w.isMember(v, c) {
		w.OK(id, to)
		return
	}
	w.Fail(id, to, "UNKNOWN_MEMBER_ID")
	if w.rng.IntN(2) == 0 { // otherwise it continues
		w.Revoked(c.process, to, c.membership)
		c.membership = nonMember
	}
}

func (w *classicGroupSim) leave(c *classicClient) {
	if !w.isMember(w.coordinator, c) {
		return
	}
	from, to := w.operationTimes(c)
	w.OK(w.InvokeLeave(c.process, from, c.membership, w.coordinator.node), to)
	delete(w.coordinator.members, c.membership.MemberID)
	if len(w.coordinator.members) == 0 { // an empty group is written to the log
		w.coordinator.generation++
		w.written = w.coordinator.copy(0)
	}
	if w.rng.IntN(2) == 0 { // otherwise it continues as a zombie
		c.membership = nonMember
	}
}

// rejoin lets a member join again and get its old assignment from memory.
func (w *classicGroupSim) rejoin(c *classicClient) {
	v := w.anyCoordinator()
	if !w.isMember(v, c) {
		return
	}
	from, to := w.operationTimes(c)
	w.OKAssign(w.InvokeAssign(c.process, from, c.membership, v.node), to,
		Assignment{c.membership.MemberID, c.membership.Generation, v.members[c.membership.MemberID]})
}

func (w *classicGroupSim) fetchOffset(c *classicClient) {
	v := w.anyCoordinator()
	from, to := w.operationTimes(c)
	w.OKOffsetFetch(w.InvokeOffsetFetch(c.process, from, tp, c.membership, v.node), to, v.offset, v.metadata)
}

func (w *classicGroupSim) commitAsNonMember() {
	id := w.InvokeOffsetCommit(99, w.now, tp, Commit{nonMember, w.coordinator.node, w.now, fmt.Sprint("c", w.Len())})
	w.finishCommit(id, w.now+w.rng.Int64N(30), len(w.coordinator.members) == 0 || w.fault == "outsider-commit")
}

func TestHistoriesOfClassicMembersAreValid(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		h := newClassicGroupHistory(rngOf(t), rapid.IntRange(1, 5).Draw(t, "clients"),
			rapid.IntRange(1, 150).Draw(t, "steps"), "")
		if r := CheckWithPorcupine(h, Options{CoordinatorMayBeDeposed: true}); !r.Valid() {
			t.Fatalf("%v\n%s", r, dump(h))
		}
	})
}

func TestGroupAnomaliesAreFound(t *testing.T) {
	for _, name := range []string{
		"committed-vanished", "phantom-commit", "lost-commit", "refused-commit-read", "two-owners", "fenced-commit",
		"outsider-commit",
	} {
		found := 0
		for seed := range uint64(100) {
			h := newClassicGroupHistory(rand.New(rand.NewPCG(seed, 1)), 4, 150, name)
			if r := CheckWithPorcupine(h, Options{CoordinatorMayBeDeposed: true, WindowSeconds: 1}); r.Count(name) > 0 {
				found++
			}
		}
		t.Logf("%s: in %d of 100", name, found)
		if found < 10 {
			t.Errorf("%s was found in %d of 100 histories", name, found)
		}
	}
}
