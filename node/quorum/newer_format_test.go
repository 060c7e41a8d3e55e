package quorum_test

import (
	"errors"
	"testing"

	"odradek/node/quorum"
	"odradek/node/storage/diskio"
)

// refuseAll is the check of a binary that can read no record.
func refuseAll([]byte) error { return diskio.ErrNewerFormat }

func TestAVoterStopsBeforeItStoresARecordThatItCannotRead(t *testing.T) {
	for name, inSnapshot := range map[string]bool{"entries": false, "snapshot": true} {
		w := quorumOf(t, 3)
		old := w.nodes[w.leader().self.ID%3]
		old.kill(false)
		acked := len(w.acked)
		w.tickUntil(400, func() bool { w.propose(); return len(w.acked) >= acked+20 })
		if l := w.leader(); inSnapshot {
			if err := l.q.TakeSnapshot(w.now, l.out); err != nil {
				t.Fatal(err)
			}
			w.tickWith(maxEvents)
		}
		old.checkRecord = refuseAll
		old.start()
		old.runDisk()
		end := old.q.Status().LogEnd
		w.tickUntil(100, func() bool { return old.failure != nil })
		if !errors.Is(old.failure, diskio.ErrNewerFormat) || old.q.Status().LogEnd != end {
			t.Errorf("%s: the log has grown from %d to %d: %v", name, end, old.q.Status().LogEnd, old.failure)
		}
	}
}

func TestAnObserverStopsBeforeItStoresARecordThatItCannotRead(t *testing.T) {
	w := quorumOf(t, 1)
	w.tickUntil(400, func() bool { w.propose(); return len(w.acked) >= 5 })
	x := newObserverNode(w)
	x.stop(false)
	x.checkRecord = refuseAll
	x.start()
	for range 5 {
		if err := x.pull(w.leader(), 1<<20); errors.Is(err, quorum.ErrPulled) {
			t.Fatal(err)
		}
		x.step(1000)
	}
	if next, _ := x.observer.NextOffset(); !errors.Is(x.failure, diskio.ErrNewerFormat) || next != 0 {
		t.Errorf("the log ends at %d: %v", next, x.failure)
	}
}
