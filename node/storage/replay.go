package storage

import (
	"cmp"
	"errors"
	"fmt"
	"path"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/storage/diskio"
	"odradek/node/storage/loss"
)

// A start replays the journals before logs are opened:
//
//	LoadJournals -> JournaledLog.Replay, for each log -> RemoveJournals
//
// This can be repeated after a crash. Afterwards the segments hold all records by themselves, and Open
// recovers each log from its recovery point. A log that is InSegments may be opened before the others
// are replayed. A repeated replay then has no effect, unless the log was truncated (see
// Options.OldJournalEnd).

// JournalContents is what the journals of a log directory hold.
type JournalContents struct {
	Logs       []*JournaledLog
	LastFrames map[string]JournalPosition // by file name
	Damaged    bool                       // frames that had been synced are missing; it is unknown which logs that concerns
}

// LoadJournals reads the journals of a log directory.
func LoadJournals(t *env.Task, dir string, id env.UUID, files []string) (JournalContents, error) {
	all := JournalContents{LastFrames: map[string]JournalPosition{}}
	for _, name := range files {
		b, err := diskio.ReadFile(t, path.Join(dir, name))
		if errors.Is(err, env.ErrNotExist) {
			continue // it was replayed and removed before
		}
		if err != nil {
			return JournalContents{}, err
		}
		logs, last, damaged := readJournal(b, id)
		all.Logs, all.LastFrames[name], all.Damaged = append(all.Logs, logs...), last, all.Damaged || damaged
	}
	return all, nil
}

// RemoveJournals durably removes journals that were replayed.
func RemoveJournals(t *env.Task, dir string, files []string) error {
	if mutant.On("B29") { // B29: the journal of an earlier process is replayed again
		return nil
	}
	for _, name := range files {
		if err := removeJournal(t, path.Join(dir, name)); err != nil {
			return err
		}
	}
	return nil
}

// Replay writes the journaled records that the segments of a log lack, and syncs the segments. The
// log must not be open. If its directory is missing or belongs to another topic, the records are
// not needed any more. If the log has other damage, it is opened and recovered first.
func (x *JournaledLog) Replay(t *env.Task, o Options) (Report, error) {
	list := t.Do(env.Disk{Kind: env.List, Path: o.Dir})
	if errors.Is(list.Err, env.ErrNotExist) {
		return Report{}, nil
	}
	if list.Err != nil {
		return Report{}, fmt.Errorf("replay the journal into %s: %w", o.Dir, list.Err)
	}
	o.Owner, o.TopicID = noOwner{}, x.TopicID
	r := segmentReplay{task: t, log: newLog(o), remaining: x.Batches}
	replayed, err := r.run(list.Entries, x.DurableEnd)
	err = errors.Join(err, r.log.closeFiles(t))
	x.InSegments = replayed && err == nil && r.hasAll(x.Batches)
	if replayed || err != nil {
		return Report{ReplayedBytes: r.writtenBytes}, err
	}
	return x.replayOpen(t, o)
}

// replayOpen recovers the log, and then appends the journaled records that it lacks.
func (x *JournaledLog) replayOpen(t *env.Task, o Options) (Report, error) {
	o.syncedBelow = x.DurableEnd
	if len(x.Batches) > 0 {
		o.syncedBelow = min(x.DurableEnd, x.Batches[0].BaseOffset())
	}
	l, report, err := Open(t, o)
	if err != nil {
		return report, err
	}
	err = x.replay(t, l, &report)
	return report, errors.Join(err, l.closeFiles(t))
}

// replay appends the missing batches to an open log, syncs and checkpoints it, and marks a storage
// loss if it ends below DurableEnd.
func (x *JournaledLog) replay(t *env.Task, l *Log, report *Report) error {
	if err := x.appendTo(t, l, report); err != nil {
		return err
	}
	end := l.End()
	if err := t.Await(func() bool {
		return l.status.StopErr != nil || l.status.Truncations == 0 && l.written == l.end && !l.segments.IsCreating()
	}); err != nil {
		return err
	}
	switch {
	case l.status.StopErr != nil:
		return l.status.StopErr
	case l.End() < end:
		return fmt.Errorf("replay the journal into %s: %w", l.opts.Dir, env.ErrNoSpace)
	}
	if l.End() < x.DurableEnd {
		report.Loss = cmp.Or(report.Loss, loss.BelowJournal)
		if err := loss.WriteFlag(t, l.opts.Dir, loss.BelowJournal); err != nil {
			return err
		}
	}
	if err := l.syncSegments(t); err != nil {
		return err
	}
	if err := l.checkpointAll(t); !errors.Is(err, env.ErrNoSpace) {
		return err
	}
	return nil // no checkpoint on a full disk; the segments are synced
}

// appendTo appends the batches after the log's end, up to the first gap. A gap is a large batch
// that was written only to its segment and was not synced. The caller compares the result with
// DurableEnd.
func (x *JournaledLog) appendTo(t *env.Task, l *Log, report *Report) error {
	for _, b := range x.Batches {
		if b.NextOffset() <= l.End() {
			continue
		}
		err := l.AppendFollower(t.Now(), b, t.Out())
		if errors.Is(err, ErrGap) {
			return nil
		}
		if err != nil {
			return err
		}
		report.ReplayedBytes += int64(len(b))
	}
	return nil
}

// noOwner is the owner of a log during a replay.
type noOwner struct{}

// LogAdvanced does nothing.
func (noOwner) LogAdvanced(env.Time, *env.Outbox) {}

// LogFailed does nothing: the replay checks StopError.
func (noOwner) LogFailed(env.Time, error, *env.Outbox) {}
