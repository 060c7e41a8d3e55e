package storage_test

import (
	"strings"
	"testing"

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
