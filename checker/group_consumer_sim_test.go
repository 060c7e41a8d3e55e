package checker

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

// consumerGroupSim simulates a correct group of KIP-848. Each member moves to the newest epoch
// by itself, first gives up the partitions that are no longer its own, and then gets those that
// others have given up. All changes are written to the log before a response shows them.
type consumerGroupSim struct {
	*History
	rng          *rand.Rand
	now          int64
	epoch        int32
	target       []string // by partition: the member that shall own it
	groupMembers map[string]*groupMemberState
	clients      []*consumerClient
	memberCount  int
	assignsEarly bool // the injected fault: a partition gets a new owner before the old one has given it up
}

// groupMemberState is the state of a member in the coordinator.
type groupMemberState struct {
	epoch        int32
	assigned     []TP
	revoking     []TP
	lastResponse string
}

// consumerClient is the state of a member in the client.
type consumerClient struct {
	process    int32
	membership Membership
	owned      []TP
	toRevoke   []TP // partitions that it must give up
	busyUntil  int64
}

func newConsumerGroupHistory(rng *rand.Rand, clients, steps int, assignsEarly bool) *History {
	w := &consumerGroupSim{
		History:      NewHistory(),
		rng:          rng,
		groupMembers: map[string]*groupMemberState{},
		target:       make([]string, len(simPartitions)),
		assignsEarly: assignsEarly,
	}
	for i := range clients {
		w.clients = append(w.clients, &consumerClient{process: int32(i)})
	}
	for range steps {
		w.now += 1 + rng.Int64N(20)
		c := w.clients[rng.IntN(len(w.clients))]
		if k := rng.IntN(20); k == 0 && c.membership.MemberID != "" { // its session expires, and it does not know yet
			w.remove(c.membership.MemberID)
		} else if c.busyUntil <= w.now {
			w.step(c, k)
		}
	}
	return Merge(w.History) // in order of invocation
}

func (w *consumerGroupSim) step(c *consumerClient, k int) {
	switch {
	case c.membership.MemberID == "":
		w.join(c)
	case k < 13:
		w.heartbeat(c)
	case k < 18:
		w.commit(c)
	case k < 19:
		w.leave(c)
	}
}

func (w *consumerGroupSim) operationTimes(c *consumerClient) (from, to int64) {
	from = c.busyUntil + w.rng.Int64N(w.now-c.busyUntil+1)
	c.busyUntil = w.now + w.rng.Int64N(30)
	return from, c.busyUntil
}

// newTarget draws a new target assignment in which every partition has an owner.
func (w *consumerGroupSim) newTarget() {
	w.epoch++
	var ids []string
	for id := range w.groupMembers {
		ids = append(ids, id)
	}
	slices.Sort(ids)
	for p := range w.target {
		w.target[p] = ""
		if len(ids) > 0 {
			w.target[p] = ids[w.rng.IntN(len(ids))]
		}
	}
}

func (w *consumerGroupSim) remove(id string) {
	if w.groupMembers[id] != nil {
		delete(w.groupMembers, id)
		w.newTarget()
	}
}

func (w *consumerGroupSim) join(c *consumerClient) {
	from, to := w.operationTimes(c)
	w.memberCount++
	c.membership = consumerMember(fmt.Sprint("m", w.memberCount, "-", c.process), 0)
	w.groupMembers[c.membership.MemberID] = &groupMemberState{}
	w.newTarget()
	w.respond(c, w.InvokeAssign(c.process, from, c.membership, 1), to)
}

// heartbeat reports what the client owns, and may return a new assignment.
func (w *consumerGroupSim) heartbeat(c *consumerClient) {
	m := w.groupMembers[c.membership.MemberID]
	from, to := w.operationTimes(c)
	if m == nil || m.epoch != c.membership.Generation {
		w.Fail(w.InvokeHeartbeat(c.process, from, c.membership, 1), to, "FENCED_MEMBER_EPOCH")
		if w.rng.IntN(2) == 0 { // otherwise it continues as a zombie
			w.Revoked(c.process, to, c.membership)
			*c = consumerClient{process: c.process, busyUntil: to}
		}
		return
	}
	if len(c.toRevoke) > 0 && w.rng.IntN(2) == 0 {
		w.Revoked(c.process, from, c.membership, c.toRevoke...)
		c.toRevoke = nil
	}
	if len(c.toRevoke) == 0 {
		m.revoking = nil
	}
	if before := m.lastResponse; len(m.revoking) == 0 && w.reconcile(c.membership.MemberID, m) != before {
		w.respond(c, w.InvokeAssign(c.process, from, c.membership, 1), to)
		return
	}
	w.OK(w.InvokeHeartbeat(c.process, from, c.membership, 1), to)
}

// reconcile moves a member closer to its target.
func (w *consumerGroupSim) reconcile(id string, m *groupMemberState) string {
	keep := func(tp TP) bool { return w.target[tp.Partition] == id }
	for _, tp := range m.assigned {
		if !keep(tp) {
			m.revoking = append(m.revoking, tp)
		}
	}
	m.assigned = slices.DeleteFunc(slices.Clone(m.assigned), func(tp TP) bool { return !keep(tp) })
	if len(m.revoking) == 0 {
		m.epoch = w.epoch
		for _, tp := range simPartitions {
			if keep(tp) && !slices.Contains(m.assigned, tp) && w.isFree(tp) {
				m.assigned = append(m.assigned, tp)
			}
		}
	}
	return fmt.Sprint(m.epoch, m.assigned)
}

func (w *consumerGroupSim) isFree(tp TP) bool {
	for _, m := range w.groupMembers {
		if slices.Contains(m.assigned, tp) || (slices.Contains(m.revoking, tp) && !w.assignsEarly) {
			return false
		}
	}
	return true
}

func (w *consumerGroupSim) respond(c *consumerClient, id ID, to int64) {
	m := w.groupMembers[c.membership.MemberID]
	m.lastResponse = w.reconcileNew(c.membership.MemberID, m)
	c.membership.Generation = m.epoch
	for _, tp := range c.owned {
		if !slices.Contains(m.assigned, tp) {
			c.toRevoke = append(c.toRevoke, tp)
		}
	}
	c.owned = slices.Clone(m.assigned)
	w.OKAssign(id, to, Assignment{c.membership.MemberID, m.epoch, c.owned})
}

// reconcileNew is reconcile for a member that has just joined, and changes nothing for others.
func (w *consumerGroupSim) reconcileNew(id string, m *groupMemberState) string {
	if m.epoch == 0 {
		return w.reconcile(id, m)
	}
	return fmt.Sprint(m.epoch, m.assigned)
}

// commit is accepted in the member's current epoch, and in an older one for partitions that the
// member has owned since then (KIP-1251).
func (w *consumerGroupSim) commit(c *consumerClient) {
	from, to := w.operationTimes(c)
	id := w.InvokeOffsetCommit(c.process, from, tp, Commit{c.membership, 1, w.now, fmt.Sprint("c", w.Len())})
	m := w.groupMembers[c.membership.MemberID]
	if m != nil &&
		(m.epoch == c.membership.Generation || (slices.Contains(m.assigned, tp) && slices.Contains(c.owned, tp))) {
		w.OK(id, to)
	} else {
		w.Fail(id, to, "STALE_MEMBER_EPOCH")
	}
}

func (w *consumerGroupSim) leave(c *consumerClient) {
	from, to := w.operationTimes(c)
	id := w.InvokeLeave(c.process, from, c.membership, 1)
	if w.groupMembers[c.membership.MemberID] == nil {
		w.Fail(id, to, "UNKNOWN_MEMBER_ID")
	} else {
		w.remove(c.membership.MemberID)
		w.OK(id, to)
	}
	*c = consumerClient{process: c.process, busyUntil: to}
}

func TestHistoriesOfConsumerProtocolMembersAreValid(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		h := newConsumerGroupHistory(rngOf(t), rapid.IntRange(1, 5).Draw(t, "clients"),
			rapid.IntRange(1, 150).Draw(t, "steps"), false)
		if r := CheckWithPorcupine(h, Options{}); !r.Valid() {
			t.Fatalf("%v\n%s", r, dump(h))
		}
	})
}

func TestAPartitionThatIsGivenAwayTooSoonIsFound(t *testing.T) {
	found := 0
	for seed := range uint64(100) {
		h := newConsumerGroupHistory(rand.New(rand.NewPCG(seed, 1)), 4, 150, true)
		if r := CheckWithPorcupine(h, Options{}); r.Count("two-owners") > 0 {
			found++
		}
	}
	if found < 10 {
		t.Errorf("found in %d of 100 histories", found)
	}
}
