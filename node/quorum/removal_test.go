package quorum_test

import (
	"errors"
	"fmt"
	"hash/crc32"
	"strings"
	"testing"

	"odradek/node/env"
	"odradek/node/quorum"
	"odradek/node/storage/diskio"
)

// runTask runs a disk task on a stopped node.
func (n *node) runTask(t *testing.T, how func(*env.Task, quorum.Options) error) {
	t.Helper()
	n.tasks.Start(n.w.now, n.out, func(task *env.Task) error { return how(task, n.options()) },
		func(_ env.Time, err error, _ *env.Outbox) {
			if err != nil {
				t.Fatal(err)
			}
		})
	n.runDisk()
}

// stateFile returns the content of quorum-state on a stopped node.
func stateFile(t *testing.T, n *node) (text string) {
	t.Helper()
	n.runTask(t, func(task *env.Task, o quorum.Options) error {
		b, err := diskio.ReadFile(task, o.Dir+"/quorum-state")
		text = string(b)
		return err
	})
	return text
}

// promises returns quorum-state without the sequence number, the checksum and the closing brace.
func promises(t *testing.T, n *node) string {
	t.Helper()
	text, _, _ := strings.Cut(stateFile(t, n), `,"sequence"`)
	return text
}

// withChecksum completes a quorum-state that lacks its checksum and the closing brace.
func withChecksum(text string) string {
	return fmt.Sprintf(`%s,"checksum":%d}`, text, crc32.ChecksumIEEE([]byte(text)))
}

func hasVote(t *testing.T, n *node) (yes bool) {
	t.Helper()
	n.runTask(t, func(task *env.Task, o quorum.Options) (err error) {
		yes, err = quorum.HasVote(task, o)
		return err
	})
	return yes
}

// removeLastVoter removes the last voter and restarts it as an observer.
func removeLastVoter(t *testing.T, w *world) *observerNode {
	t.Helper()
	removed := w.nodes[len(w.nodes)-1]
	w.tickUntil(100, func() bool {
		l := w.leader()
		return l != nil && l != removed && l.q.RemoveVoter(w.now, removed.self, l.out) == nil
	})
	if !w.tickUntil(200, func() bool { return removed.q.IsRemoved() }) || removed.q.ShouldObserve() {
		t.Fatalf("who was removed does not know it, or leaves before others do: %v", w.report())
	}
	out, err := removed.q.CheckRemoval(nil, removed.q.HighWatermark())
	if err != nil || !out || !w.tickUntil(10, removed.q.ShouldObserve) {
		t.Fatal(out, err)
	}
	removed.stop(false)
	removed.up = false
	removed.runTask(t, quorum.MakeObserver)
	x := &observerNode{node: removed}
	x.start()
	if x.failure != nil {
		t.Fatal(x.failure)
	}
	return x
}

func TestAVoterThatWasRemovedObservesAndMayBeAddedAgain(t *testing.T) {
	w := quorumOf(t, 3)
	x := removeLastVoter(t, w)
	x.up = false // it gets no raft messages
	commit(t, w, 5)
	if hasVote(t, x.node) {
		t.Fatal("its directory says that it votes")
	}
	for range 20 {
		w.tickWith(maxEvents)
		if err := x.pull(w.leader(), 1000); err != nil && !errors.Is(err, quorum.ErrBusy) {
			t.Fatal(err)
		}
		x.step(1000)
	}
	if len(x.state) != len(w.committed) {
		t.Fatalf("it has %d of %d records", len(x.state), len(w.committed))
	}
	l := w.leader()
	if err := l.q.AddVoter(w.now, x.self, l.out); err != nil {
		t.Fatal(err)
	}
	x.stop(false)
	x.runTask(t, quorum.MakeVoter)
	x.node.start()
	commit(t, w, 5)
	if !w.tickUntil(200, func() bool { return len(x.q.Voters()) == 3 }) || x.q.ShouldObserve() || w.err != nil {
		t.Fatal(w.report(), w.err)
	}
	x.stop(false)
	if !hasVote(t, x.node) {
		t.Fatal("its directory says that it does not vote")
	}
}

func TestThePromisesOfAVoterThatWasRemovedOutliveItsTimeAsAnObserver(t *testing.T) {
	w := quorumOf(t, 3)
	x := removeLastVoter(t, w)
	x.stop(false)
	promised := strings.Replace(promises(t, x.node), `,"observes":true`, "", 1)
	x.runTask(t, quorum.MakeVoter)
	if now := promises(t, x.node); now != promised || !strings.Contains(now, `"votedId":1,`) {
		t.Fatalf("%s\nbecame\n%s", promised, now)
	}
}

func TestAVoterThatIsOnlyBehindIsNotTakenForOneThatWasRemoved(t *testing.T) {
	w := quorumOf(t, 3)
	for i := range w.nodes {
		n := w.nodes[i]
		n.kill(true)
		n.start()
		for range 100 {
			w.tickWith(1)
			if n.ready && n.q.ShouldObserve() {
				t.Fatalf("%v observes", n.self)
			}
		}
	}
	commit(t, w, 2)
}
