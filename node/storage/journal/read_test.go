package journal_test

import (
	"bytes"
	"fmt"
	"testing"

	"odradek/internal/disktest"
	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/journal"
)

var dirID = env.UUID{1}

// stubLog is a log whose segments are never synced: only the journal makes its records durable.
type stubLog struct {
	journal.Log // the other methods must not be called
	member      journal.Member
	state       journal.LogState
}

func (l *stubLog) State() journal.LogState { return l.state }

func (l *stubLog) Journaled(env.Time) {}

func (l *stubLog) Advance(env.Time, *env.Outbox) { l.state.Durable = l.member.DurableEnd(0) }

// append appends a batch with one record.
func (l *stubLog) append(t *testing.T) {
	build := record.NewBuilder(nil)
	build.BaseOffset = l.state.End
	build.Append(record.Record{Value: make([]byte, 50)})
	b, err := build.Build()
	if err != nil {
		t.Fatal(err)
	}
	l.state.End++
	l.member.Add(b)
	l.member.Enqueue()
}

// newFile returns a journal file with this many frames, each with a batch of two logs, and their positions.
func newFile(t *testing.T, frames int) (file []byte, at []int) {
	t.Helper()
	p := disktest.New()
	j := journal.New(journal.Options{
		Dir: disktest.Dir, ID: dirID, Shard: 1, MaxBytes: 1 << 14, DirectSyncBytes: 1000, Tasks: p.Tasks, Rand: p.Rand,
	})
	j.Create(p.Now, p.Out)
	p.RunUntilIdle()
	logs := []*stubLog{{}, {}}
	for i, l := range logs {
		l.member = journal.NewMember(j, journal.MemberOptions{Log: l, Name: fmt.Sprint("topic-", i)})
	}
	for range frames {
		for _, l := range logs {
			l.append(t)
		}
		j.Drained(p.Now, p.Out)
		p.RunUntilIdle()
	}
	file, _ = p.Disk.Durable(disktest.Dir + "/odradek-journal-1")
	for i := range file {
		if bytes.HasPrefix(file[i:], []byte("OJFR")) {
			at = append(at, i)
		}
	}
	if len(at) != frames || logs[1].state.Durable != int64(frames) {
		t.Fatalf("%d frames and %d durable records, want %d", len(at), logs[1].state.Durable, frames)
	}
	return file, at
}

func TestADamagedLastFrameIsATornTail(t *testing.T) {
	file, at := newFile(t, 4)
	file[at[3]+60] ^= 1
	logs, lost := journal.Read(file, dirID)
	if lost || len(logs) != 2 || len(logs[0].Batches) != 3 {
		t.Fatalf("lost %v, %d logs", lost, len(logs))
	}
}

func TestDamageBeforeAnotherFrameIsLoss(t *testing.T) {
	for broken := range 3 {
		file, at := newFile(t, 4)
		file[at[broken]+60] ^= 1
		if logs, lost := journal.Read(file, dirID); !lost || len(logs) != 2 || len(logs[0].Batches) != 3 {
			t.Errorf("frame %d: lost %v, %d logs", broken, lost, len(logs))
		}
	}
}

func TestADamagedHeaderIsLossUnlessNothingWasWritten(t *testing.T) {
	file, _ := newFile(t, 1)
	file[20] ^= 1
	if _, lost := journal.Read(file, dirID); !lost {
		t.Error("lost frames were not reported")
	}
	if _, lost := journal.Read(make([]byte, 5000), dirID); lost {
		t.Error("a journal in the making has lost something")
	}
}

func TestAJournalOfAnotherDirectorySaysNothing(t *testing.T) {
	file, _ := newFile(t, 2)
	if logs, lost := journal.Read(file, env.UUID{2}); lost || len(logs) > 0 {
		t.Errorf("lost %v, %d logs", lost, len(logs))
	}
}
