package quorum_test

import (
	"bytes"
	"slices"
	"testing"

	"odradek/node/quorum"
)

const (
	statePath = "d/__cluster_metadata-0/quorum-state"
	copyPath  = "d/__cluster_metadata-0/" + quorum.StateCopyFile
)

func TestAVoteSurvivesTheLossOfEitherFile(t *testing.T) {
	for _, path := range []string{statePath, copyPath} {
		for name, accident := range map[string]func(*node, []byte){
			"deleted": func(n *node, _ []byte) { n.disk.RemoveAll(path) },
			"empty":   func(n *node, _ []byte) { n.disk.WriteFile(path, nil) },
			"older":   func(n *node, older []byte) { n.disk.WriteFile(path, older) },
			"another epoch": func(n *node, _ []byte) {
				text, _ := n.disk.Cached(path)
				n.disk.WriteFile(path, bytes.Replace(text, []byte(`Epoch":100`), []byte(`Epoch":101`), 1))
			},
			"deleted, and the other one after the next start": func(n *node, _ []byte) {
				n.disk.RemoveAll(path)
				for n.start(); n.w.processEvent(); {
				}
				n.kill(true)
				n.disk.RemoveAll(map[string]string{statePath: copyPath, copyPath: statePath}[path])
			},
		} {
			if votesTwiceAfter(t, accident) {
				t.Errorf("%s %s: two candidates of one term got the vote", path, name)
			}
		}
	}
}

func loseVote(n *node) {
	n.kill(true)
	n.disk.RemoveAll(statePath)
	n.disk.RemoveAll(copyPath)
}

func TestAQuorumContinuesAfterAllVotersLostBothFiles(t *testing.T) {
	for _, voters := range []int{1, 3, 5} {
		w := quorumOf(t, voters)
		for range 3 {
			commit(t, w, 5)
			before := w.leader().epoch
			for _, n := range w.nodes {
				loseVote(n)
			}
			w.inFlight = nil
			w.startAll()
			commit(t, w, 5)
			if w.err != nil || w.leader().epoch <= before {
				t.Fatalf("%d voters, epoch %d before: %v %v", voters, before, w.err, w.report())
			}
		}
	}
}

// The stopped voter may be a candidate with the vote that was lost.
func TestAVoterThatLostBothFilesWaitsForAllOthers(t *testing.T) {
	w := quorumOf(t, 3)
	commit(t, w, 5)
	forgetful, candidate := w.leader(), w.nodes[0]
	if candidate == forgetful {
		candidate = w.nodes[1]
	}
	candidate.kill(true)
	candidate.disk.RemoveAll(copyPath)
	candidate.disk.WriteFile(statePath, []byte(withChecksum(`{"leaderEpoch":100,"data_version":1`)))
	loseVote(forgetful)
	forgetful.start()
	if w.tickUntil(200, func() bool { return w.leader() != nil }) {
		t.Fatalf("there is a leader: %v", w.report())
	}
	if awaited := forgetful.q.AwaitedVoters(); !slices.Equal(awaited, []int32{candidate.self.ID}) {
		t.Fatalf("it waits for %v", awaited)
	}
	candidate.start()
	w.tickUntil(200, func() bool { return forgetful.q.AwaitedVoters() == nil && forgetful.q.Status().Vote >= 0 })
	if s := forgetful.q.Status(); s.Epoch < 100 || (s.Epoch == 100 && s.Vote != forgetful.self.ID) {
		t.Fatalf("it may vote in the term of the candidate: %+v", s)
	}
	commit(t, w, 5)
}

func TestACopyThatIsOlderThanTheLogDoesNotCount(t *testing.T) {
	w := quorumOf(t, 3)
	n := w.leader()
	older, _ := n.disk.Cached(copyPath)
	older = slices.Clone(older)
	n.kill(true)
	commit(t, w, 5)
	n.start()
	commit(t, w, 20)
	w.tickUntil(20, func() bool { return false })
	for _, other := range w.nodes {
		other.kill(true)
	}
	loseVote(n)
	n.disk.WriteFile(copyPath, older)
	for n.start(); w.processEvent(); {
	}
	if len(n.q.AwaitedVoters()) != 2 {
		t.Fatalf("it continues with %+v", n.q.Status())
	}
}

func TestAVoterThatLostOneFileWaitsForNoOtherVoter(t *testing.T) {
	w := quorumOf(t, 3)
	commit(t, w, 5)
	n := w.leader()
	n.kill(true)
	n.disk.RemoveAll(statePath)
	n.start()
	for !n.ready && w.processEvent() {
	}
	if awaited := n.q.AwaitedVoters(); len(awaited) > 0 {
		t.Errorf("it waits for %v, although the copy has its vote", awaited)
	}
}

// With a change of the voters, quorum-state has a commit index. It must not cover entries that are yet to be truncated.
func TestACrashBeforeATruncationCommitsNoReplacedEntry(t *testing.T) {
	w := quorumOf(t, 3)
	deposed := w.leader()
	for _, n := range w.nodes {
		w.partitioned[[2]int32{min(n.self.ID, deposed.self.ID), max(n.self.ID, deposed.self.ID)}] = true
	}
	if _, err := deposed.q.Propose(w.now, [][]byte{[]byte("never committed")}, deposed.out); err != nil {
		t.Fatal(err)
	}
	if !w.tickUntil(100, func() bool { return w.leader() != nil && w.leader() != deposed }) {
		t.Fatal("no other voter is elected")
	}
	moved := w.leader().q.Voters()[0]
	moved.Endpoints = []quorum.Endpoint{{Name: "CONTROLLER", Host: "other", Port: 1}}
	if err := w.leader().q.UpdateVoter(w.now, moved, w.leader().out); err != nil {
		t.Fatal(err)
	}
	w.tickUntil(3, func() bool { return false })
	clear(w.partitioned)
	for events := 0; ; events++ {
		if state, _ := deposed.disk.Cached(statePath); !bytes.Contains(state, []byte(`"commitIndex":0`)) {
			break
		}
		if events > maxEvents {
			t.Fatal("the commit index is not saved")
		}
		if !w.processEvent() {
			w.tickWith(0)
		}
	}
	deposed.kill(false)
	deposed.start()
	w.tickUntil(10, func() bool { return false })
	if w.err != nil || slices.Contains(deposed.state, "never committed") {
		t.Errorf("the voter has applied %q: %v", deposed.state, w.err)
	}
}
