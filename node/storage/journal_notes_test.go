package storage_test

import (
	"slices"
	"strings"
	"testing"

	"odradek/faults"
	"odradek/node/env"
	"odradek/node/storage/diskio"
)

// missesEmptiedSegment cuts the power, empties the first log, and reports whether the start notices it.
func (s *journalHarness) missesEmptiedSegment(t *testing.T) bool {
	s.powerCut()
	must(t, s.run(func(t *env.Task) error {
		return diskio.ReplaceFile(t, "d/topic-0/00000000000000000000.log", nil)
	}, nil))
	err := s.start()
	return err != nil && strings.Contains(err.Error(), "STORAGE LOSS")
}

// missesReleasedRecord loses a record whose place in the journal was used again several times.
func missesReleasedRecord(t *testing.T) bool {
	s := newJournalHarness(t, 1, 2, 8192, 1000)
	must(t, s.append(s.logs[0], 50))
	for range 100 {
		must(t, s.append(s.logs[1], 50))
		s.drainAll()
	}
	return s.missesEmptiedSegment(t)
}

func TestRecordsAreMissedAfterTheirHalfWasReleased(t *testing.T) {
	if !missesReleasedRecord(t) {
		t.Fatal("the loss is not noticed")
	}
}

// withNotedBatch returns a log with a batch that is too large for the journal, and a note of it.
func withNotedBatch(t *testing.T) *journalHarness {
	s := newJournalHarness(t, 1, 1, 8192, 1000)
	must(t, s.append(s.logs[0], 5000))
	s.drainAll()
	s.countSyncs()
	for range 3 {
		s.logs[0].log.NoteSynced()
		s.drainAll()
	}
	if frames, _ := s.countSyncs(); frames != 1 {
		t.Errorf("%d frames for one note", frames)
	}
	return s
}

func TestANotedLargeBatchIsMissed(t *testing.T) {
	if !withNotedBatch(t).missesEmptiedSegment(t) {
		t.Fatal("the loss is not noticed")
	}
}

func TestATruncationBelowANoteIsNoLoss(t *testing.T) {
	s := withNotedBatch(t)
	s.logs[0].log.Truncate(s.now, 0, s.out, func(_ env.Time, err error, _ *env.Outbox) { must(t, err) })
	s.drainAll()
	s.powerCut()
	must(t, s.start())
}

// Found by seed 307 of the campaign damage-files. The replay found the damaged range, and removed the journal. Then the
// opening of the log took the range for a torn write, and dropped it with all later records, without a loss.
func TestDamageThatOnlyTheJournalShowsIsKnownAfterTheReplay(t *testing.T) {
	s := newJournalHarness(t, 1, 1, 8192, 1000)
	b := s.logs[0]
	b.opts.Repairable = true
	for _, size := range []int{5000, 5000, 50} { // only the last one is in the journal
		must(t, s.append(b, size))
		s.drainAll()
	}
	s.crash()
	const file = "d/topic-0/00000000000000000000.log"
	content, _ := s.disk.Cached(file)
	s.disk.WriteFile(file, slices.Concat(content[:100], []byte("damaged"), content[107:]))
	must(t, s.start())
	if damaged := b.log.DamagedRanges(); len(damaged) != 1 || b.log.End() != 3 {
		t.Errorf("the log ends at %d, and has the damaged ranges %v", b.log.End(), damaged)
	}
}

// Found by seed 69000269. The replay appended to the truncated records, which then looked like those of the leader.
func TestAJournalIsNotReplayedIntoACopyFromBeforeATruncation(t *testing.T) {
	for _, isCheckpointed := range []bool{false, true} {
		s := newJournalHarness(t, 1, 1, 8192, 1000)
		b := s.logs[0]
		b.opts.Repairable = true
		must(t, s.append(b, 5000))
		s.drainAll()
		if isCheckpointed {
			must(t, s.run(b.log.Checkpoint, nil))
		}
		older := s.disk.CopyDir(s.rng, b.opts.Dir)
		b.log.Truncate(s.now, 0, s.out, func(_ env.Time, err error, _ *env.Outbox) { must(t, err) })
		s.drainAll()
		b.epoch++
		for range 2 {
			must(t, s.append(b, 50))
			s.drainAll()
		}
		s.crash()
		s.disk.DamagePath(faults.Restore, b.opts.Dir, 0, older)
		if err := s.start(); err == nil || !strings.Contains(err.Error(), "another leader epoch") {
			t.Errorf("with a checkpoint: %v; the replay reports: %v", isCheckpointed, err)
		}
	}
}
