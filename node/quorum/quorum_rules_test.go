package quorum_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"odradek/faults"
	"odradek/node/env"
	"odradek/node/quorum"
)

func quorumOf(t *testing.T, n int) *world {
	t.Helper()
	w := newWorld(uint64(n), n)
	w.startAll()
	awaitLeader(t, w)
	commit(t, w, 3)
	return w
}

func (n *node) runDisk() {
	for n.runOne(n.w.now) {
	}
}

func TestAnEmptyVoterFoundsNothingWhileOneIsMissing(t *testing.T) {
	w := newWorld(1, 3)
	w.nodes[0].start()
	w.nodes[1].start()
	if w.tickUntil(50, func() bool { return w.leader() != nil }) {
		t.Fatal("two of three empty voters founded a quorum")
	}
	w.nodes[2].start()
	awaitLeader(t, w)
}

func TestAWipedVoterObservesUntilItIsAddedAgain(t *testing.T) {
	w := quorumOf(t, 3)
	n := w.nodes[2]
	n.wipe()
	n.start()
	if w.tickUntil(50, func() bool { return len(n.state) > 0 }) {
		t.Fatal("it was given records")
	}
	if !n.q.ShouldObserve() {
		t.Fatal("it does not know that it is no voter")
	}
	awaitLeader(t, w)
	ok := w.tickUntil(50, func() bool { w.repair(); return w.isHealthy() })
	if !ok || n.q.ShouldObserve() {
		t.Fatalf("it was not added again: %s", w.report())
	}
}

func TestAWipedQuorumDoesNotComeBackByItself(t *testing.T) {
	w := quorumOf(t, 3)
	w.nodes[0].wipe()
	w.nodes[1].wipe()
	w.startAll()
	if w.tickUntil(100, func() bool { return w.leader() != nil }) {
		t.Fatalf("a quorum came to be whose majority lost its storage: %s", w.report())
	}
}

func TestALeaderWithoutAMajorityResigns(t *testing.T) {
	w := quorumOf(t, 3)
	l := w.leader()
	isolateLeader(w, l)
	if l.epoch != 0 {
		t.Fatal("it leads on")
	}
}

func isolateLeader(w *world, l *node) {
	for _, n := range w.nodes {
		if n != l {
			w.partitioned[[2]int32{min(n.self.ID, l.self.ID), max(n.self.ID, l.self.ID)}] = true
		}
	}
	w.tickUntil(25, func() bool { return l.epoch == 0 })
}

func TestFramesOfOtherClustersAndDirectoriesAreRefused(t *testing.T) {
	w := quorumOf(t, 3)
	w.tickWith(0)
	i := slices.IndexFunc(w.inFlight, func(l message) bool { return l.to == 2 })
	for i < 0 {
		w.tickWith(1)
		i = slices.IndexFunc(w.inFlight, func(l message) bool { return l.to == 2 })
	}
	n, frame := w.nodes[1], w.inFlight[i].frame
	for _, at := range []int{0, 3, 10, 27} { // kind, cluster, sender's and receiver's directory
		bad := slices.Clone(frame)
		bad[at] ^= 0x40
		before := n.q.Describe(env.Time{}).DroppedFrames
		n.q.Receive(w.now, bad, n.out)
		if n.q.Describe(env.Time{}).DroppedFrames != before+1 {
			t.Errorf("a frame with byte %d changed was taken", at)
		}
	}
}

func TestAVoterStopsForGoodWhenItsDiskFails(t *testing.T) {
	w := quorumOf(t, 1)
	n := w.nodes[0]
	n.disk.FailNext(faults.EIOSync)
	w.propose()
	w.tickUntil(50, func() bool { w.propose(); return n.failure != nil })
	_, err := n.q.Propose(w.now, [][]byte{{1}}, n.out)
	if !errors.Is(err, quorum.ErrFailed) || !errors.Is(n.failure, quorum.ErrFailed) {
		t.Fatalf("%v, %v", err, n.failure)
	}
}

func TestAVoterThatLagsBehindGetsTheSnapshot(t *testing.T) {
	w := quorumOf(t, 3)
	away := w.nodes[2]
	away.kill(false)
	awaitLeader(t, w)
	commit(t, w, 5)
	l := w.leader()
	if err := l.q.TakeSnapshot(w.now, l.out); err != nil {
		t.Fatal(err)
	}
	commit(t, w, 2)
	if end, _, _, ok := l.q.Snapshot(); !ok || end == 0 || len(checkpointsOf(l)) != 1 {
		t.Fatalf("snapshot of %d, files %v", end, checkpointsOf(l))
	}
	w.startAll()
	commit(t, w, 2)
	if w.counts["snapshot installed"] != 1 || len(away.state) != len(w.committed) {
		t.Fatalf("%v: %s", w.counts, w.report())
	}
}

// A voter that stops because of the failure must have all committed records after a power cut.
func TestEachOperationOfASnapshotMayFailOnce(t *testing.T) {
	for number := 1; ; number++ {
		w := quorumOf(t, 1)
		n := w.nodes[0]
		n.failAt = n.executed + number
		if err := n.q.TakeSnapshot(w.now, n.out); err != nil {
			t.Fatal(err)
		}
		w.tickUntil(20, func() bool { return n.failure != nil })
		reached, stopped := n.executed >= n.failAt, n.failure != nil
		n.failAt = 0
		if !stopped {
			commit(t, w, 2)
		}
		n.kill(true)
		w.startAll()
		awaitLeader(t, w)
		commit(t, w, 1)
		if w.err != nil {
			t.Fatalf("operation %d, stopped %v: %v", number, stopped, w.err)
		}
		if !reached && number < 8 {
			t.Fatalf("the snapshot took only %d operations", number-1)
		}
		if !reached {
			return
		}
	}
}

func checkpointsOf(n *node) (all []string) {
	for _, p := range n.disk.Paths() {
		if strings.HasSuffix(p, ".checkpoint") {
			all = append(all, p)
		}
	}
	return all
}

func TestLeaderReportsTheProgressOfVoters(t *testing.T) {
	w := quorumOf(t, 3)
	w.tickWith(maxEvents)
	w.tickWith(maxEvents)
	w.tickWith(maxEvents)
	l := w.leader()
	d := l.q.Describe(w.now)
	if d.Leader != l.self.ID || d.Epoch != l.epoch || d.HighWatermark < l.end || len(d.Voters) != 3 {
		t.Fatalf("%+v", d)
	}
	for _, r := range d.Voters {
		if r.LogEndOffset != d.HighWatermark || r.LastFetch < w.now.Wall-500 || r.LastCaughtUp < w.now.Wall-500 {
			t.Errorf("at %d: %+v", w.now.Wall, r)
		}
	}
	for _, n := range w.nodes {
		if n != l && n.q.Describe(w.now).Leader != l.self.ID {
			t.Errorf("node %d follows %d", n.self.ID, n.q.Describe(w.now).Leader)
		}
	}
}

func TestOnlyTheLeaderAcceptsProposals(t *testing.T) {
	w := quorumOf(t, 3)
	for _, n := range w.nodes {
		if _, err := n.q.Propose(w.now, [][]byte{{1}}, n.out); n != w.leader() && !errors.Is(err, quorum.ErrNotLeader) {
			t.Errorf("node %d: %v", n.self.ID, err)
		}
	}
	l := w.leader()
	if _, err := l.q.Propose(w.now, [][]byte{make([]byte, 33<<20)}, l.out); !errors.Is(err, quorum.ErrTooLarge) {
		t.Errorf("too large: %v", err)
	}
}

func TestALeaderThatRemovesItselfResigns(t *testing.T) {
	w := quorumOf(t, 3)
	l := w.leader()
	if err := l.q.RemoveVoter(w.now, l.self, l.out); err != nil {
		t.Fatal(err)
	}
	if err := l.q.RemoveVoter(w.now, l.self, l.out); err == nil {
		t.Fatal("two changes at a time")
	}
	// Seed 1 of the campaign crashes with a store: of two voters, neither could be elected afterwards.
	if _, err := l.q.Propose(w.now, [][]byte{[]byte("after its removal")}, l.out); err == nil {
		t.Fatal("its log may become longer than those that need its vote")
	}
	if !w.tickUntil(100, func() bool { x := w.leader(); return x != nil && x != l && len(x.q.Voters()) == 2 }) {
		t.Fatal(w.report())
	}
}

func TestALeaderHandsOverItsOffice(t *testing.T) {
	w := quorumOf(t, 3)
	l := w.leader()
	l.q.Resign(w.now, l.out)
	l.drained()
	if !w.tickUntil(4, func() bool { return w.leader() != nil && w.leader() != l }) {
		t.Fatal(w.report())
	}
	commit(t, w, 2)
}

// One voter loses its disk and is added again. Then the leader loses its disk, too. Only the third
// voter has the end of the log, but no snapshot from after the change. It must know the voters
// from the log.
func TestVotersThatWereChangedAreNotForgottenByARestart(t *testing.T) {
	w := quorumOf(t, 3)
	l := w.leader()
	others := slices.DeleteFunc(slices.Clone(w.nodes), func(n *node) bool { return n == l })
	again, last := others[0], others[1]
	again.wipe()
	again.start()
	if !w.tickUntil(100, func() bool { w.repair(); return w.isHealthy() }) || w.leader() != l {
		t.Fatal(w.report())
	}
	again.kill(true)
	commit(t, w, 3)
	last.kill(true)
	l.wipe()
	w.startAll()
	awaitLeader(t, w)
	if w.leader() != last || !w.tickUntil(100, func() bool { w.repair(); return w.isHealthy() }) {
		t.Fatal(w.report())
	}
}
