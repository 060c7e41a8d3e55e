package storage_test

import (
	"testing"
	"time"

	"odradek/faults"
	"odradek/node/env"
)

// fill appends until this many bytes were written to the journal.
func (s *journalHarness) fill(t *testing.T, bytes int) {
	t.Helper()
	for range bytes / (len(s.logs) * 300) {
		for _, b := range s.logs {
			must(t, s.append(b, 200))
		}
		s.drainAll()
	}
}

func (s *journalHarness) journalSize() int {
	file, _ := s.disk.Cached("d/" + journalFile)
	return len(file)
}

func TestAJournalGrowsAsItIsUsed(t *testing.T) {
	const most = 1 << 18
	s := newJournalHarness(t, 3, 3, most, 1000)
	if n := s.journalSize(); n > most/32 {
		t.Errorf("it begins with %d bytes", n)
	}
	s.fill(t, 2*most)
	if n := s.journalSize(); n < most/2 || n > most {
		t.Errorf("it has grown to %d bytes of %d", n, most)
	}
	s.powerCut()
	must(t, s.start())
	must(t, s.checkSurvived())
}

func TestAJournalThatIsRarelyFullStaysSmall(t *testing.T) {
	s := newJournalHarness(t, 3, 3, 1<<18, 1000)
	before := s.journalSize()
	for range 300 {
		for _, b := range s.logs {
			must(t, s.append(b, 200))
		}
		s.drainAll()
		s.now.Mono += 10 * time.Second
	}
	if n := s.journalSize(); n != before {
		t.Errorf("it has grown from %d to %d bytes", before, n)
	}
}

func TestAJournalThatCannotGrowOnAFullDiskGoesOn(t *testing.T) {
	s := newJournalHarness(t, 3, 3, 1<<18, 1000)
	before := s.journalSize()
	for range 200 {
		for _, b := range s.logs {
			must(t, s.append(b, 200))
		}
		s.runUntilIdle()
		s.disk.SetFull(true)
		s.drainAll()
		s.disk.SetFull(false)
	}
	if n := s.journalSize(); s.journalErr != nil || n >= 3*before { // a piece of a write may be there
		t.Errorf("it has %d bytes, not %d: %v", n, before, s.journalErr)
	}
	s.fill(t, 1<<18)
	if n := s.journalSize(); n < 1<<17 {
		t.Errorf("it does not grow beyond %d bytes", n)
	}
}

func TestAPowerCutWhileAJournalGrowsLosesNothing(t *testing.T) {
	for seed := range seedCount(200) {
		s := newJournalHarness(t, seed, 3, 1<<16, 1000)
		for _, b := range s.logs { // or nothing is owed, not even that it begins at 0
			must(t, s.append(b, 10))
		}
		s.drainAll()
		for range s.rng.IntN(700) {
			must(t, s.append(s.logs[s.rng.IntN(3)], pickOne(s.rng, 100, 300)))
			for range s.rng.IntN(12) {
				s.runOne()
			}
			s.drain()
			s.recordDurable()
		}
		s.powerCut()
		if err := s.start(); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		if err := s.checkSurvived(); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
}

// Regression, seed 732764: zeros were synced through a second file handle. If that sync failed, the page
// cache lost frames, and the sync of the frames through the first handle succeeded.
func TestAFrameIsNotDurableIfASyncOfZerosBesideItHasFailed(t *testing.T) {
	for seed := range seedCount(200) {
		s := newJournalHarness(t, seed, 3, 1<<16, 1000)
		for _, b := range s.logs {
			must(t, s.append(b, 10))
		}
		s.drainAll()
		grows := false
		s.onOperation = func(op *env.Disk) {
			grows = grows || (op.Kind == env.Open && op.Path == "d/"+journalFile)
			if grows && op.Kind == env.Sync && s.openFiles[op.File] == "d/"+journalFile {
				s.disk.FailNext(faults.EIOSync)
				s.onOperation = nil
			}
		}
		for s.journalErr == nil {
			for _, b := range s.logs {
				if b.err == nil {
					must(t, s.append(b, pickOne(s.rng, 100, 300)))
				}
			}
			for range s.rng.IntN(12) {
				s.runOne()
			}
			s.drain()
			s.recordDurable()
		}
		s.powerCut()
		if err := s.start(); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		if err := s.checkSurvived(); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
}
