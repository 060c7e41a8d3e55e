package quorum_test

import (
	"errors"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"odradek/node/env"
	"odradek/node/quorum"
)

// observerNode is a node with an Observer instead of a Quorum.
type observerNode struct {
	*node
	observer *quorum.Observer
}

func (x *observerNode) start() {
	x.state, x.end, x.observer, x.failure, x.up = nil, 0, nil, nil, true
	x.tasks.Start(x.w.now, x.out, func(t *env.Task) (err error) {
		x.observer, err = quorum.OpenObserver(t, x.options())
		return err
	}, func(_ env.Time, err error, _ *env.Outbox) { x.failure = err })
	x.runDisk()
}

// pull reads the next records from a voter.
func (x *observerNode) pull(from *node, max int) error {
	at, hasSnapshot := x.observer.NextOffset()
	batches, err := from.q.ReadCommitted(at, max)
	if hasSnapshot && err == nil {
		return x.observer.Append(x.w.now, batches, x.out)
	}
	if end, epoch, file, ok := from.q.Snapshot(); ok {
		return x.observer.Install(x.w.now, end, epoch, file, x.out)
	}
	return nil
}

// step handles some disk operations.
func (x *observerNode) step(events int) {
	x.observer.Drained(x.w.now, x.out)
	for range events {
		x.runOne(x.w.now)
	}
}

func newObserverNode(w *world) *observerNode {
	n := &node{w: w, process: newProcess(w.rng)}
	n.self = quorum.Voter{ID: int32(len(w.nodes) + 1), Dir: env.NewUUID(w.rng)}
	x := &observerNode{node: n}
	x.start()
	return x
}

func TestObserversGetAllCommittedEntries(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w := newWorld(rapid.Uint64().Draw(t, "seed"), 1)
		w.startAll()
		w.tickUntil(100, func() bool { return w.leader() != nil })
		x := newObserverNode(w)
		for range rapid.IntRange(1, 60).Draw(t, "steps") {
			x.randomStep(rapid.IntRange(0, 9).Draw(t, "what"))
			if w.err != nil || x.failure != nil {
				t.Fatal(w.err, x.failure)
			}
		}
		for range 100 {
			if err := x.pull(w.nodes[0], 1000); err != nil && !errors.Is(err, quorum.ErrBusy) {
				t.Fatal(err)
			}
			x.step(1000)
			w.tickWith(maxEvents)
		}
		if len(x.state) != len(w.committed) || w.err != nil {
			t.Fatalf("%d of %d records: %v", len(x.state), len(w.committed), w.err)
		}
	})
}

// randomStep crashes or restarts the observer, takes a snapshot, proposes records or pulls.
func (x *observerNode) randomStep(choice int) {
	w := x.w
	switch choice {
	case 0:
		x.stop(true)
		x.start()
	case 1:
		x.stop(false)
		x.start()
	case 2:
		l := w.nodes[0]
		l.q.TakeSnapshot(w.now, l.out)
	case 3:
		x.observer.TakeSnapshot(w.now, x.out)
	case 4, 5, 6:
		w.propose()
		w.tickWith(50)
	default:
		if err := x.pull(w.nodes[0], 100); err != nil && !errors.Is(err, quorum.ErrBusy) {
			w.reportViolation("pull: %v", err)
		}
		x.step(w.rng.IntN(30))
	}
}

// Found by seed 69100252: the voter wrote the same checkpoint while the closed observer was still writing it.
func TestCloseWaitsForTheSnapshot(t *testing.T) {
	w := quorumOf(t, 1)
	x := newObserverNode(w)
	commit(t, w, 3)
	for range 5 {
		if err := x.pull(w.leader(), 1000); err != nil {
			t.Fatal(err)
		}
		x.step(1000)
	}
	if err := x.observer.TakeSnapshot(w.now, x.out); err != nil {
		t.Fatal(err)
	}
	x.collect()
	stalled, isClosed := x.pending, false
	x.pending = nil
	x.tasks.Start(w.now, x.out, x.observer.Close, func(env.Time, error, *env.Outbox) { isClosed = true })
	x.runDisk()
	if isClosed {
		t.Fatalf("the observer is closed while %d of its operations are pending", len(stalled))
	}
	x.pending = stalled
	x.runDisk()
	if !isClosed {
		t.Fatal("the observer does not close")
	}
}

func TestAnObserverBecomesAVoterInItsDirectory(t *testing.T) {
	w := quorumOf(t, 1)
	x := newObserverNode(w)
	w.nodes = append(w.nodes, x.node)
	l := w.leader()
	if err := l.q.AddVoter(w.now, x.self, l.out); err != nil {
		t.Fatal(err)
	}
	isVoter := func() bool {
		return slices.ContainsFunc(x.observer.Voters(), func(v quorum.Voter) bool {
			return v.ID == x.self.ID && v.Dir == x.self.Dir
		})
	}
	x.up = false // it gets no raft messages
	for range 20 {
		w.tickWith(maxEvents)
		if err := x.pull(l, 1000); err != nil && !errors.Is(err, quorum.ErrBusy) {
			t.Fatal(err)
		}
		x.step(1000)
	}
	if !isVoter() {
		t.Fatalf("it does not know that it is a voter: %v", x.observer.Voters())
	}
	x.stop(false)
	x.runTask(t, quorum.MakeVoter)
	x.node.start()
	commit(t, w, 3)
	if x.q.ShouldObserve() || len(x.q.Voters()) != 2 {
		t.Fatal(w.report())
	}
	x.kill(false)
	x.start()
	if !errors.Is(x.failure, quorum.ErrVoters) {
		t.Fatalf("a voter's directory was opened to observe: %v", x.failure)
	}
}

func TestAnObserverTakesNoGapAndNoDamage(t *testing.T) {
	w := quorumOf(t, 1)
	x := newObserverNode(w)
	l := w.leader()
	if err := x.pull(l, 1); err != nil {
		t.Fatal(err)
	}
	x.step(1000)
	later, err := l.q.ReadCommitted(2, 1000)
	if err != nil || len(later) == 0 {
		t.Fatal(err)
	}
	if err := x.observer.Append(w.now, later, x.out); !errors.Is(err, quorum.ErrPulled) {
		t.Errorf("a gap: %v", err)
	}
	all, _ := l.q.ReadCommitted(0, 1000)
	bad := slices.Clone(all)
	bad[70] ^= 1
	if err := x.observer.Append(w.now, bad, x.out); !errors.Is(err, quorum.ErrPulled) {
		t.Errorf("damage: %v", err)
	}
	if err := x.observer.Append(w.now, all, x.out); err != nil {
		t.Errorf("what is whole: %v", err)
	}
}
