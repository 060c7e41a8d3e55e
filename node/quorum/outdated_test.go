package quorum_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"odradek/node/env"
	"odradek/node/quorum"
	"odradek/node/storage/diskio"
)

// backup returns the files of a stopped node.
func backup(n *node) map[string][]byte {
	files := map[string][]byte{}
	for _, path := range n.disk.Paths() {
		if data, ok := n.disk.Cached(path); ok {
			files[path] = slices.Clone(data)
		}
	}
	return files
}

// restore replaces the disk of a stopped node by a backup.
func restore(t *testing.T, n *node, files map[string][]byte) {
	t.Helper()
	n.process = newProcess(n.rng)
	n.runTask(t, func(task *env.Task, o quorum.Options) error {
		task.Do(env.Disk{Kind: env.Mkdir, Path: o.Dir})
		for path, data := range files {
			if err := diskio.ReplaceFile(task, path, data); err != nil {
				return err
			}
		}
		return nil
	})
}

// outdated returns a quorum whose last voter was restored from an older copy of its directory.
func outdated(t *testing.T, voters int) (*world, *node) {
	t.Helper()
	w := newWorld(3, voters)
	w.startAll()
	old := w.nodes[voters-1]
	commit := func(more int) {
		want := len(w.acked) + more
		if !w.tickUntil(400, func() bool {
			w.propose()
			return w.leader() != nil && w.leader() != old && len(w.acked) >= want
		}) {
			t.Fatal(w.report())
		}
	}
	commit(5)
	w.tickUntil(20, func() bool { return false })
	old.kill(false)
	files := backup(old)
	old.start()
	commit(10)
	w.tickUntil(20, func() bool { return false })
	old.kill(false)
	restore(t, old, files)
	old.start()
	if !w.tickUntil(100, func() bool { return old.ready && old.q.Outdated() && old.q.ShouldObserve() }) {
		t.Fatalf("it does not notice: %v, died of %v", w.report(), old.failure)
	}
	return w, old
}

func TestAVoterWithAnOlderLogDoesNotVote(t *testing.T) {
	w, old := outdated(t, 3)
	l := w.leader()
	l.kill(false) // if the restored voter voted, another node could become the leader
	if w.tickUntil(100, func() bool { return w.leader() != nil }) {
		t.Fatalf("node %d leads with a vote that is worth nothing", w.leader().self.ID)
	}
	l.start()
	if !w.tickUntil(200, func() bool { return w.leader() != nil }) || old.failure != nil {
		t.Fatalf("there is no leader: %v, %v", w.report(), old.failure)
	}
}

func TestAVoterWithAnOlderLogVotesOnceItWasRemovedAndAdded(t *testing.T) {
	w, old := outdated(t, 3)
	old.runTask(t, func(task *env.Task, _ quorum.Options) error { return old.q.PrepareObserving(task) })
	old.stop(false)
	old.up = false
	if text := stateFile(t, old); !strings.Contains(text, `"outdated"`) {
		t.Fatal(text)
	}
	x := &observerNode{node: old}
	x.start()
	follow := func(may bool) {
		t.Helper()
		for range 50 {
			_ = x.pull(w.leader(), 1000)
			x.step(1000)
		}
		x.observer.ResolveOutdated()
		if x.observer.MayVote() != may {
			t.Fatalf("it may vote: %v", !may)
		}
	}
	old.up, old.ready = false, false
	follow(false)
	l := w.leader()
	if err := l.q.RemoveVoter(w.now, old.self, l.out); err != nil {
		t.Fatal(err)
	}
	w.tickUntil(50, func() bool { return len(l.q.Voters()) == 2 })
	follow(true)
	if err := l.q.AddVoter(w.now, old.self, l.out); err != nil {
		t.Fatal(err)
	}
	w.tickUntil(50, func() bool { return len(l.q.Voters()) == 3 })
	follow(true)
	x.stop(false)
	old.runTask(t, quorum.MakeVoter)
	if text := stateFile(t, old); strings.Contains(text, "outdated") || strings.Contains(text, "observes") {
		t.Fatal(text)
	}
}

// Found by the simulator (files, seed 263): the process ended after it had detected that it was
// outdated, and before it had turned the directory into that of an observer.
func TestAnOutdatedVoterThatDiedIsTakenForLost(t *testing.T) {
	_, old := outdated(t, 3)
	old.runTask(t, func(task *env.Task, _ quorum.Options) error { return old.q.PrepareObserving(task) })
	old.stop(false)
	old.up = false
	text := withChecksum(strings.Replace(promises(t, old), `"observes":true`, `"observes":false`, 1))
	old.disk.RemoveAll(copyPath)
	old.runTask(t, func(task *env.Task, o quorum.Options) error {
		if err := diskio.ReplaceFile(task, o.Dir+"/quorum-state", []byte(text)); err != nil {
			return err
		}
		if _, err := quorum.OpenObserver(task, o); !errors.Is(err, quorum.ErrLost) {
			t.Errorf("%s: %v", text, err)
		}
		return nil
	})
}

// Found by the simulator (files, seeds 451 and 1017): the first of two segments was truncated, or
// missing. The node did not start again.
func TestAVoterWithADamagedClosedSegmentLostItsStorage(t *testing.T) {
	n, logs := voterWithTwoSegments(t)
	n.runTask(t, func(task *env.Task, o quorum.Options) error {
		b, err := diskio.ReadFile(task, logs[0])
		if err == nil {
			err = diskio.ReplaceFile(task, logs[0], b[:len(b)*2/3])
		}
		if err != nil {
			return err
		}
		if _, err := quorum.Open(task, o); !errors.Is(err, quorum.ErrLost) {
			t.Errorf("it is opened as a voter: %v", err)
		}
		return nil
	})
}

func TestAVoterWithoutItsFirstSegmentLostItsStorage(t *testing.T) {
	n, logs := voterWithTwoSegments(t)
	n.runTask(t, func(task *env.Task, o quorum.Options) error {
		task.Do(env.Disk{Kind: env.Remove, Path: logs[0]})
		if _, err := quorum.Open(task, o); !errors.Is(err, quorum.ErrLost) {
			t.Errorf("it is opened as a voter: %v", err)
		}
		return nil
	})
}

// voterWithTwoSegments returns a killed voter and the paths of its log files.
func voterWithTwoSegments(t *testing.T) (n *node, logs []string) {
	w := newWorld(3, 3)
	w.startAll()
	n = w.nodes[2]
	for round := 0; len(logs) < 2 && round < 50; round++ {
		n.disk.SetFull(round%2 == 1)
		w.tickUntil(10, func() bool { w.propose(); return false })
		logs = slices.DeleteFunc(n.disk.Paths(), func(path string) bool { return !strings.HasSuffix(path, ".log") })
	}
	n.disk.SetFull(false)
	w.tickUntil(100, func() bool { w.propose(); return false })
	if len(logs) < 2 || n.failure != nil {
		t.Fatalf("segments %v, stopped by %v", logs, n.failure)
	}
	n.kill(false)
	return n, logs
}

// Found by the simulator (files, seed 603): a broker started with empty metadata and took its log
// directory for an unknown one.
func TestAVoterWithoutItsLogHasNotCaughtUpBeforeItHasAllThatWasCommitted(t *testing.T) {
	for seed := range uint64(3) {
		w := newWorld(seed, 3)
		w.startAll()
		if !w.tickUntil(400, func() bool { w.propose(); return w.leader() != nil && len(w.acked) >= 20 }) {
			t.Fatal(w.report())
		}
		for _, n := range w.nodes { // the new leader does not know what the others had acknowledged
			n.kill(false)
		}
		n := w.nodes[seed%3]
		n.process = newProcess(n.rng)
		end := int64(0)
		for at := range w.committed {
			end = max(end, at+1)
		}
		w.startAll()
		for range 3000 {
			if !w.processEvent() {
				w.tickWith(0)
			}
			if n.ready && n.q.CaughtUp() && n.end < end {
				t.Fatalf("seed %d: it has caught up with %d of %d records", seed, n.end, end)
			}
		}
	}
}

// Found by the simulator (files, seed 152): the copy was as long as what the voter had acknowledged
// since, but its last entries were those of a deposed leader. It applied them.
func TestAVoterWithEntriesThatWereTruncatedIsOutdated(t *testing.T) {
	w := newWorld(3, 3)
	w.startAll()
	commit := func(more int) {
		want := len(w.acked) + more
		if !w.tickUntil(600, func() bool { w.propose(); return w.leader() != nil && len(w.acked) >= want }) {
			t.Fatal(w.report())
		}
	}
	commit(5)
	old := w.leader()
	for _, n := range w.nodes {
		w.partitioned[[2]int32{old.self.ID, n.self.ID}], w.partitioned[[2]int32{n.self.ID, old.self.ID}] = true, true
	}
	for range 30 {
		w.propose()
	}
	w.tickUntil(5, func() bool { return false })
	old.kill(false)
	files := backup(old)
	clear(w.partitioned)
	commit(5)
	old.start()
	commit(5)
	w.tickUntil(20, func() bool { return false })
	old.kill(false)
	restore(t, old, files)
	old.start()
	if !w.tickUntil(100, func() bool { return old.ready && old.q.Outdated() && old.q.ShouldObserve() }) ||
		w.err != nil {
		t.Fatalf("it does not notice: %v, %v, stopped by %v", w.err, w.report(), old.failure)
	}
}
