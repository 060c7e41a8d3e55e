package storage_test

import (
	"bytes"
	"fmt"
	"slices"
	"testing"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage"
	"odradek/node/storage/journal"
)

// journalHarness has several logs of one directory that share a journal.
type journalHarness struct {
	*world
	codecs     *record.Compressor
	config     storage.Config
	opts       journal.Options
	journal    *journal.Journal
	logs       []*harnessLog
	journalErr error // of the journal
}

// harnessLog is a log, and the batches that were appended to it.
type harnessLog struct {
	epoch   int32 // of the leader
	log     *storage.Log
	opts    storage.Options
	batches []record.Batch
	durable int64
	err     error
}

// LogAdvanced does nothing.
func (b *harnessLog) LogAdvanced(env.Time, *env.Outbox) {}

// LogFailed stores the error.
func (b *harnessLog) LogFailed(_ env.Time, err error, _ *env.Outbox) { b.err = err }

func newJournalHarness(t testing.TB, seed uint64, logs int, size, large int64) *journalHarness {
	t.Helper()
	s := &journalHarness{world: newWorld(seed), codecs: record.NewCompressor(), config: storage.DefaultConfig()}
	s.opts = journal.Options{
		Dir: "d", ID: env.NewUUID(s.rng), Shard: 1, MaxBytes: size, DirectSyncBytes: large, Rand: s.rng,
		OnFailure: func(_ env.Time, err error, _ *env.Outbox) { s.journalErr = err },
	}
	for i := range logs {
		b := &harnessLog{}
		b.opts = storage.Options{
			Dir: fmt.Sprintf("d/topic-%d", i), TopicID: env.NewUUID(s.rng), Config: &s.config, Owner: b, Rand: s.rng,
		}
		s.logs = append(s.logs, b)
	}
	if err := s.start(); err != nil {
		t.Fatal(err)
	}
	return s
}

// start does what a start of the broker does: it replays the journal, opens the logs and creates a
// new journal.
func (s *journalHarness) start() error {
	err := s.run(s.replay, nil)
	s.opts.Tasks = s.tasks
	s.journal = journal.New(s.opts)
	for _, b := range s.logs {
		b.opts.Tasks, b.opts.Journal, b.err = s.tasks, s.journal, nil
		if err == nil {
			err = s.run(func(t *env.Task) (err error) { b.log, _, err = storage.Open(t, b.opts); return err }, nil)
		}
	}
	if err != nil {
		return err
	}
	s.journal.Create(s.now, s.out)
	s.runUntilIdle()
	return nil
}

const journalFile = "odradek-journal-1"

func (s *journalHarness) replay(t *env.Task) error {
	contents, err := journal.Load(t, "d", s.opts.ID, []string{journalFile})
	logs, lost := contents.Logs, contents.Damaged
	if err != nil || lost {
		return fmt.Errorf("the journal: lost %v, %w", lost, err)
	}
	for _, x := range logs {
		for _, b := range s.logs {
			if b.opts.TopicID != x.TopicID {
				continue
			}
			o := b.opts
			o.Journal, o.Tasks = nil, s.tasks
			if report, err := storage.Replay(t, x, o); err != nil || report.HasLoss() {
				return fmt.Errorf("replay %s: %v, %w", x.Name, report, err)
			}
		}
	}
	return journal.Remove(t, "d", []string{journalFile})
}

// append appends a batch with one value of this size to a log.
func (s *journalHarness) append(b *harnessLog, size int) error {
	builder := record.NewBuilder(s.codecs)
	builder.Append(record.Record{Timestamp: s.now.Wall, Value: bytes.Repeat([]byte{byte(s.rng.IntN(256))}, size)})
	batch, err := builder.Build()
	if err != nil {
		return err
	}
	v, err := record.Validate(batch, record.DefaultRules(s.now.Wall))
	if err == nil {
		_, err = b.log.Append(s.now, &v, b.epoch, s.out)
	}
	if err == nil {
		b.batches = append(b.batches, slices.Clone(v.Batch))
	}
	return err
}

// drain ends a group of events, as a shard does: the logs and the journal may sync.
func (s *journalHarness) drain() {
	for _, b := range s.logs {
		b.log.Drained(s.now, s.out)
	}
	s.journal.Drained(s.now, s.out)
}

// recordDurable stores the durable offsets of the logs.
func (s *journalHarness) recordDurable() {
	for _, b := range s.logs {
		b.durable = max(b.durable, b.log.Durable())
	}
}

// drainAll runs until nothing is in flight.
func (s *journalHarness) drainAll() {
	for range 4 {
		s.drain()
		s.runUntilIdle()
	}
	s.recordDurable()
}

// checkSurvived compares the logs after a restart with what was durable before.
func (s *journalHarness) checkSurvived() error {
	for i, b := range s.logs {
		if b.log.End() < b.durable {
			return fmt.Errorf("log %d ends at %d, and %d was durable", i, b.log.End(), b.durable)
		}
		var found []byte
		err := s.run(func(t *env.Task) error {
			for at := b.log.Start(); at < b.log.End(); {
				slice, err := b.log.Reader().ReadSlow(t, at, 1<<20, b.log.End(), true)
				if err != nil {
					return err
				}
				more, err := fetch(t, slice)
				if err != nil {
					return err
				}
				for x, err := range record.Batches(more) {
					if err != nil {
						return err
					}
					found, at = append(found, x...), x.NextOffset()
				}
			}
			return nil
		}, nil)
		if err != nil {
			return fmt.Errorf("log %d: %w", i, err)
		}
		b.batches = b.batches[:b.log.End()]
		if want := slices.Concat(b.batches...); !bytes.Equal(found, want) {
			return fmt.Errorf("log %d has %d bytes, and not those %d that were appended", i, len(found), len(want))
		}
	}
	return nil
}

// countSyncs returns how often the journal and segments were synced since the last call.
func (w *world) countSyncs() (journal, segments int) {
	for _, path := range w.synced {
		if path == "d/"+journalFile {
			journal++
		} else {
			segments++
		}
	}
	w.synced = nil
	return journal, segments
}
