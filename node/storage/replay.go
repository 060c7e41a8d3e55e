package storage

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/journal"
	"odradek/node/storage/loss"
	"odradek/node/storage/recovery"
)

// A start replays the journals before logs are opened:
//
//	journal.Load -> Replay, for each log -> journal.Remove
//
// This can be repeated after a crash. Afterwards the segments hold all records by themselves, and Open
// recovers each log from its recovery point. A log that is InSegments may be opened before the others
// are replayed. A repeated replay then has no effect, unless the log was truncated (see
// Options.OldJournalEnd).

// Replay writes the journaled records that the segments of a log lack, and syncs the segments. The
// log must not be open. If its directory is missing or belongs to another topic, the records are
// not needed any more. If the log has other damage, it is opened and recovered first.
func Replay(t *env.Task, x *journal.Records, o Options) (recovery.Report, error) {
	o.Owner, o.TopicID = noOwner{}, x.TopicID
	report, isDone, err := recovery.Replay(t, o.forRecovery(), x)
	if isDone || err != nil {
		return report, err
	}
	return replayOpen(t, x, o)
}

// replayOpen recovers the log, and then appends the journaled records that it lacks.
func replayOpen(t *env.Task, x *journal.Records, o Options) (recovery.Report, error) {
	o.syncedBelow = x.DurableEnd
	if len(x.Batches) > 0 {
		o.syncedBelow = min(x.DurableEnd, x.Batches[0].BaseOffset())
	}
	l, report, err := Open(t, o)
	if err != nil {
		return report, err
	}
	err = replayInto(t, x, l, &report)
	return report, errors.Join(err, l.closeFiles(t))
}

// replayInto appends the missing batches to an open log, syncs and checkpoints it, and sets the loss
// flag if it ends below DurableEnd.
func replayInto(t *env.Task, x *journal.Records, l *Log, report *recovery.Report) error {
	if l.opts.Repairable && isFromBeforeTruncation(l, x) {
		// With the journaled records after them, no leader could see that the old ones differ from its own.
		report.Loss = cmp.Or(report.Loss, loss.OtherEpoch)
		return loss.WriteFlag(t, l.opts.Dir, loss.OtherEpoch)
	}
	if err := appendJournaled(t, x, l, report); err != nil {
		return err
	}
	end := l.End()
	hasEnded := func() bool {
		return l.status.StopErr != nil || (l.status.Truncations == 0 && l.flusher.isAllWritten())
	}
	if err := t.Await(hasEnded); err != nil {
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
	if err := l.flusher.syncSegments(t); err != nil {
		return err
	}
	if l.StateIncomplete() { // there is no checkpoint then, and only the journal shows that these records were synced
		return l.segments.SaveDamage(t)
	}
	if err := l.checkpoints.runWhenPossible(t); !errors.Is(err, env.ErrNoSpace) {
		return err
	}
	return nil // no checkpoint on a full disk; the segments are synced
}

// isFromBeforeTruncation reports whether the journal has a later leader epoch for one of the log's records. The files
// of the log are then an older copy.
func isFromBeforeTruncation(l *Log, x *journal.Records) bool {
	return !l.segments.HasDamage() && slices.ContainsFunc(x.Batches, func(b record.Batch) bool {
		at := b.BaseOffset()
		return at >= max(l.Start(), l.Compacted()) && at < l.End() && l.Epochs().EpochAt(at) < b.PartitionLeaderEpoch()
	})
}

// appendJournaled appends the batches after the log's end, up to the first gap. A gap is a large batch
// that was written only to its segment and was not synced. The caller compares the result with
// DurableEnd.
func appendJournaled(t *env.Task, x *journal.Records, l *Log, report *recovery.Report) error {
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
