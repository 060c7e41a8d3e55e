package storage_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"odradek/faults"
	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage"
	"odradek/node/storage/journal"
)

func TestSmallAppendsToManyLogsAreDurableByOneSync(t *testing.T) {
	s := newJournalHarness(t, 1, 5, 1<<20, 1000)
	for round := range 3 {
		for _, b := range s.logs {
			must(t, s.append(b, 50))
		}
		s.runUntilIdle()
		s.countSyncs()
		s.drain()
		s.runUntilIdle()
		journal, segments := s.countSyncs()
		if journal != 1 || segments != 0 {
			t.Errorf("round %d: %d syncs of the journal, %d of others", round, journal, segments)
		}
		for i, b := range s.logs {
			if b.log.Durable() != b.log.End() {
				t.Errorf("log %d is durable up to %d of %d", i, b.log.Durable(), b.log.End())
			}
		}
	}
}

func TestALargeAppendIsSyncedInItsOwnFile(t *testing.T) {
	s := newJournalHarness(t, 1, 2, 1<<16, 1000)
	must(t, s.append(s.logs[0], 50))
	must(t, s.append(s.logs[1], 5000))
	s.runUntilIdle()
	s.countSyncs()
	s.drain()
	s.runUntilIdle()
	if journal, segments := s.countSyncs(); journal != 1 || segments != 1 {
		t.Errorf("%d syncs of the journal, %d of segments", journal, segments)
	}
}

func TestALargeAppendDoesNotWaitForTheFrameUnderWay(t *testing.T) {
	s := newJournalHarness(t, 1, 2, 1<<16, 1000)
	must(t, s.append(s.logs[1], 50))
	s.drainAll()
	must(t, s.append(s.logs[0], 50))
	s.runUntilIdle()
	s.countSyncs()
	s.drain()
	must(t, s.append(s.logs[1], 5000))
	s.drain()
	s.runUntilIdle()
	if journal, segments := s.countSyncs(); journal != 1 || segments != 1 {
		t.Errorf("%d syncs of the journal, %d of segments", journal, segments)
	}
}

func TestCheckpointedRecordsAreNotJournaled(t *testing.T) {
	s := newJournalHarness(t, 1, 1, 1<<16, 1000)
	b := s.logs[0]
	must(t, s.append(b, 50))
	s.runUntilIdle()
	must(t, s.run(b.log.Checkpoint, nil))
	must(t, s.append(b, 60))
	s.drainAll()
	file, _ := s.disk.Durable("d/" + journalFile)
	logs, _ := journal.Read(file, s.opts.ID)
	if len(logs) != 1 || len(logs[0].Batches) != 1 || logs[0].Batches[0].BaseOffset() != 1 {
		t.Errorf("the journal holds %+v", logs)
	}
}

func TestJournaledRecordsSurviveAPowerCut(t *testing.T) {
	for seed := range uint64(20) {
		s := newJournalHarness(t, seed, 3, 1<<16, 1000)
		for range 10 {
			for _, b := range s.logs {
				must(t, s.append(b, 50))
			}
			s.drainAll()
		}
		s.powerCut()
		must(t, s.start())
		for i, b := range s.logs {
			if b.log.End() != 10 {
				t.Errorf("seed %d: log %d ends at %d", seed, i, b.log.End())
			}
		}
		must(t, s.checkSurvived())
	}
}

func TestAJournalThatIsFullGoesOnInItsOtherHalf(t *testing.T) {
	s := newJournalHarness(t, 3, 3, 8192, 1000)
	journal := 0
	for range 200 {
		for _, b := range s.logs {
			must(t, s.append(b, 50))
		}
		s.countSyncs()
		s.drainAll()
		n, _ := s.countSyncs()
		journal += n
	}
	if journal < 150 {
		t.Errorf("%d of 200 drains went through the journal", journal)
	}
	s.powerCut()
	must(t, s.start())
	must(t, s.checkSurvived())
}

func TestFailedJournalSyncStopsItsLogs(t *testing.T) {
	for _, kind := range []faults.Kind{faults.EIOSync, faults.EIOWrite} {
		s := newJournalHarness(t, 4, 2, 1<<16, 1000)
		for _, b := range s.logs {
			must(t, s.append(b, 50))
		}
		s.runUntilIdle()
		s.disk.FailNext(kind)
		s.drain()
		s.runUntilIdle()
		if s.journalErr == nil {
			t.Errorf("%v: OnFailure was not called", kind)
		}
		for i, b := range s.logs {
			if b.log.StopError() == nil || b.err == nil || b.log.Durable() != 0 {
				t.Errorf("%v: log %d goes on: durable %d, %v", kind, i, b.log.Durable(), b.err)
			}
		}
	}
}

// The journal gives up the records of such a log, before the log that replaces it has read and synced them.
func TestAnAbandonedLogSyncsItsJournaledRecords(t *testing.T) {
	s := newJournalHarness(t, 3, 1, 1<<16, 1000)
	b := s.logs[0]
	must(t, s.append(b, 50))
	s.drainAll()
	segment := b.opts.Dir + "/00000000000000000000.log"
	if data, _ := s.disk.Durable(segment); len(data) > 0 || b.log.Durable() != 1 {
		t.Fatalf("the segment has %d durable bytes, and the log is durable up to %d", len(data), b.log.Durable())
	}
	must(t, s.run(b.log.Abandon, nil))
	if data, _ := s.disk.Durable(segment); len(data) != len(b.batches[0]) {
		t.Errorf("the segment has %d durable bytes", len(data))
	}
}

// A half of the journal is not reused while it may have the only copy of a stopped log's last records.
// After DiscardJournaled the journal serves the other logs again.
func TestAJournalGoesOnWithoutALogThatHasStopped(t *testing.T) {
	s := newJournalHarness(t, 3, 3, 8192, 1000)
	broken := s.logs[0].log
	s.failWith = func(op *env.Disk) error {
		if op.Kind == env.Sync && strings.HasPrefix(s.openFiles[op.File], s.logs[0].opts.Dir+"/") {
			return &env.IOError{Kind: op.Kind, Err: errors.New("broken")}
		}
		return nil
	}
	frames := func() (n int) {
		for range 200 {
			for _, b := range s.logs {
				if b.log.StopError() == nil {
					must(t, s.append(b, 50))
				}
			}
			s.countSyncs()
			s.drainAll()
			journal, _ := s.countSyncs()
			n += journal
		}
		return n
	}
	if n := frames(); broken.StopError() == nil || n > 150 {
		t.Fatalf("%d of 200 drains went through the journal; the log that cannot sync: %v", n, broken.StopError())
	}
	broken.DiscardJournaled(s.now, s.out)
	if n := frames(); n < 150 {
		t.Errorf("%d of 200 drains went through the journal", n)
	}
}

func TestALogThatFollowsAFailedJournalStopsToo(t *testing.T) {
	s := newJournalHarness(t, 5, 2, 1<<16, 1000)
	must(t, s.append(s.logs[0], 50))
	s.runUntilIdle()
	s.disk.FailNext(faults.EIOSync)
	s.drain()
	s.runUntilIdle()
	must(t, s.append(s.logs[1], 50))
	s.drainAll()
	if b := s.logs[1]; b.log.StopError() == nil || b.log.Durable() != 0 {
		t.Errorf("it is durable up to %d", b.log.Durable())
	}
}

// Found by the simulator (files, seed 1133): the manifest still listed the journal, so the next start took
// the log directory for an older copy.
func TestAJournalStaysIfTheManifestCannotBeWritten(t *testing.T) {
	s := newJournalHarness(t, 7, 1, 1<<16, 1000)
	must(t, s.append(s.logs[0], 50))
	s.drainAll()
	must(t, s.run(s.logs[0].log.Close, nil))
	must(t, s.run(s.journal.Close, nil))
	s.opts.UpdateManifest = func(*env.Task, []byte) error { return env.ErrNoSpace }
	must(t, s.start())
	must(t, s.append(s.logs[0], 50))
	s.drainAll()
	must(t, s.run(s.logs[0].log.Close, nil))
	must(t, s.run(s.journal.Close, nil))
	if _, exists := s.disk.Cached("d/" + journalFile); !exists {
		t.Error("it was removed")
	}
}

func TestAClosedJournalLeavesNothingToReplay(t *testing.T) {
	s := newJournalHarness(t, 6, 3, 1<<16, 1000)
	for _, b := range s.logs {
		must(t, s.append(b, 50))
	}
	s.drainAll()
	for _, b := range s.logs {
		must(t, s.run(b.log.Close, nil))
	}
	must(t, s.run(s.journal.Close, nil))
	if _, there := s.disk.Durable("d/" + journalFile); there {
		t.Error("the journal is still there")
	}
	s.powerCut()
	must(t, s.start())
	must(t, s.checkSurvived())
}

// newRecreatedLog returns a log that was created in place of a deleted one with three records,
// after one append and a power cut.
func newRecreatedLog(t *testing.T) (s *journalHarness, deleted *harnessLog) {
	t.Helper()
	s = newJournalHarness(t, 7, 2, 1<<16, 1000)
	for range 3 {
		for _, b := range s.logs {
			must(t, s.append(b, 50))
		}
		s.drainAll()
	}
	deleted = s.logs[0]
	must(t, s.run(deleteAtOnce(deleted.log), nil))
	deleted.batches, deleted.durable = nil, 0 // the topic is placed here once more
	must(t, s.run(func(t *env.Task) (err error) {
		deleted.log, _, err = storage.Open(t, deleted.opts)
		return err
	}, nil))
	must(t, s.append(deleted, 70))
	s.drainAll()
	s.powerCut()
	must(t, s.start())
	return s, deleted
}

func TestADeletedLogDoesNotComeBack(t *testing.T) {
	s, deleted := newRecreatedLog(t)
	must(t, s.checkSurvived())
	if deleted.log.End() != 1 {
		t.Errorf("it ends at %d", deleted.log.End())
	}
}

func TestAJournalIsNotReplayedIntoAnotherTopicWithoutSegments(t *testing.T) {
	s := newJournalHarness(t, 9, 2, 1<<16, 1000)
	for _, b := range s.logs {
		must(t, s.append(b, 50))
	}
	s.drainAll()
	s.powerCut()
	s.disk.Do(&env.Disk{Kind: env.Remove, Path: "d/topic-0/00000000000000000000.log"})
	s.disk.Do(&env.Disk{Kind: env.Rename, Path: "d/topic-1/partition.metadata", To: "d/topic-0/partition.metadata"})
	must(t, s.run(s.replay, nil))
}

// FuzzJournal checks that ReadJournal accepts any bytes.
func FuzzJournal(f *testing.F) {
	s := newJournalHarness(f, 9, 2, 1<<13, 1000)
	for range 3 {
		for _, b := range s.logs {
			if err := s.append(b, 50); err != nil {
				f.Fatal(err)
			}
		}
		s.drainAll()
	}
	file, _ := s.disk.Durable("d/" + journalFile)
	f.Add(file, 0, byte(0))
	f.Add(file, 900, byte(1))
	f.Add([]byte{}, 0, byte(0))
	f.Fuzz(func(t *testing.T, b []byte, at int, flip byte) {
		b = slices.Clone(b)
		if at >= 0 && at < len(b) {
			b[at] ^= flip
		}
		logs, _ := journal.Read(b, s.opts.ID)
		for _, x := range logs {
			for _, batch := range x.Batches {
				if record.Check(batch) != nil {
					t.Error("a damaged batch is taken for one")
				}
			}
		}
	})
}

func TestLogsWithACommonJournalKeepDurableRecords(t *testing.T) {
	for seed := range seedCount(100) {
		if err := runSharedJournal(t, seed); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
}

// runSharedJournal runs logs that share a small journal through random appends, checkpoints and
// crashes.
func runSharedJournal(t *testing.T, seed uint64) error {
	s := newJournalHarness(t, seed, 4, pickOne[int64](newWorld(seed).rng, 4096, 6000, 1<<16), 800)
	for _, b := range s.logs { // or nothing is owed, not even that it begins at 0
		if err := s.append(b, 10); err != nil {
			return err
		}
	}
	s.drainAll()
	s.config.SegmentBytes = pickOne[int64](s.rng, 500, 3000, 1<<20)
	for range 600 {
		b := s.logs[s.rng.IntN(len(s.logs))]
		switch n := s.rng.IntN(100); {
		case n < 40:
			if err := s.append(b, pickOne(s.rng, 10, 100, 400)); err != nil {
				return err
			}
		case n < 55:
			s.drain()
			s.recordDurable()
		case n < 94:
			for range 1 + s.rng.IntN(10) {
				s.runOne()
			}
			s.recordDurable()
		case n < 96:
			s.tasks.Start(s.now, s.out, b.log.Checkpoint, nil)
		case n < 98:
			s.drainAll()
			for i, b := range s.logs {
				if b.log.Durable() != b.log.End() {
					return fmt.Errorf("at rest log %d is durable up to %d of %d", i, b.log.Durable(), b.log.End())
				}
			}
		default:
			s.recordDurable()
			if s.rng.IntN(2) == 0 {
				s.crash()
			} else {
				s.powerCut()
			}
			if err := s.start(); err != nil {
				return err
			}
			if err := s.checkSurvived(); err != nil {
				return err
			}
			s.recordDurable()
		}
	}
	return nil
}

// Regression, seed 5879: the sync of a new log's directory failed, the frame with its records was
// synced, and the other operations that created the log ended after that.
func TestNothingIsDurableInALogThatCouldNotBeMade(t *testing.T) {
	s := newJournalHarness(t, 1, 1, 1<<16, 1000)
	b := s.logs[0]
	must(t, s.append(b, 50))
	late := s.withholdSyncDirs()
	s.runUntilIdle()
	s.drain()
	s.runUntilIdle()
	if len(late) < 2 || b.log.Durable() > 0 {
		t.Fatalf("%d directories to sync, durable up to %d", len(late), b.log.Durable())
	}
	s.disk.FailNext(faults.EIOSync)
	s.pending = late
	s.runUntilIdle()
	if b.err == nil || b.log.Durable() > 0 {
		t.Fatalf("durable up to %d, and %v", b.log.Durable(), b.err)
	}
}
