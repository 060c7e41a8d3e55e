package storage

import (
	"errors"
	"slices"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/checkpoint"
	"odradek/node/storage/diskio"
	"odradek/node/storage/epochs"
	"odradek/node/storage/journal"
	"odradek/node/storage/producers"
	"odradek/node/storage/recovery"
	"odradek/node/storage/segment"
)

// Truncate removes the records at or after an offset, including the whole batch that contains it.
// A follower calls it if its log differs from its leader's. The result is durable before done is
// called; nothing can be appended until then. An offset below the start leaves an empty log that
// begins there. On a full disk Truncate fails and can be tried again; the log then has some or
// none of its old records.
//
//	wait for running writes -> lower the recovery point -> lower End for readers -> truncate the files
//
// After a crash in between the log ends somewhere between the offset and its old end. A producer
// all of whose last batches were removed is forgotten.
func (l *Log) Truncate(now env.Time, to int64, out *env.Outbox, done func(env.Time, error, *env.Outbox)) {
	if to >= l.end && l.CheckAppendable() == nil {
		done(now, nil, out)
		return
	}
	l.startTruncation(now, out, func(t *env.Task) error {
		if to < l.segments.Start {
			return l.restartAt(t, to, producers.New())
		}
		return l.truncate(t, to)
	}, done)
}

// TruncateFully removes all records, and lets the next one have the offset start. The result is
// durable before done is called.
func (l *Log) TruncateFully(now env.Time, start int64, out *env.Outbox, done func(env.Time, error, *env.Outbox)) {
	l.RestartAt(now, start, producers.New(), out, done)
}

// RestartAt is TruncateFully for a log that already knows the producers of the records before
// start.
func (l *Log) RestartAt(now env.Time, start int64, known *producers.State, out *env.Outbox, done func(env.Time, error, *env.Outbox)) {
	l.startTruncation(now, out, func(t *env.Task) error { return l.restartAt(t, start, known) }, done)
}

// startTruncation runs a job that lowers the end of the log below Durable. It first waits for
// everything that writes to the directory, and lets nothing new begin until the job has ended.
func (l *Log) startTruncation(now env.Time, out *env.Outbox, job func(*env.Task) error, done func(env.Time, error, *env.Outbox)) {
	if err := l.CheckAppendable(); err != nil {
		done(now, err, out)
		return
	}
	l.status.Truncations++
	l.status.Writers++
	l.opts.Tasks.Start(now, out, func(t *env.Task) error {
		if err := t.Await(l.isSoleWriter); err != nil {
			return err
		}
		if l.status.StopErr != nil {
			return l.status.StopErr
		}
		generation := l.status.Generation
		return l.handleTaskError(t, generation, job(t))
	}, func(now env.Time, err error, out *env.Outbox) {
		l.status.Writers--
		l.endTruncation(now, out)
		done(now, err, out)
	})
}

// endTruncation lets records be appended again. Operations that ended meanwhile, such as the
// creation of a segment, have not advanced the offsets yet.
func (l *Log) endTruncation(now env.Time, out *env.Outbox) {
	if l.status.Truncations--; l.status.StopErr != nil {
		return
	}
	if l.status.Truncations == 0 {
		l.advance(now, out)
	}
	l.opts.Owner.LogAdvanced(now, out) // the owner may have records to append or to sync
}

// isSoleWriter reports whether nothing writes to the directory except the calling job.
func (l *Log) isSoleWriter() bool {
	return l.status.StopErr != nil || l.status.Writers == 1 && l.written == l.end && !l.segments.IsCreating()
}

// truncate removes the records at or after an offset that is not below the start.
func (l *Log) truncate(t *env.Task, to int64) error {
	s := l.segments.Before(to)
	switch {
	case to >= l.end:
		return nil // a full disk has truncated it further
	case s == nil:
		return l.restartAt(t, to, l.producers.Before(to))
	}
	end, err := s.BatchStart(t, to)
	switch {
	case err != nil:
		return err
	case end < l.segments.Start || end == l.segments.First().Base: // the offset lies inside the first batch
		return l.restartAt(t, l.segments.Start, l.producers.Before(l.segments.Start))
	}
	if err := l.cleaner.LowerFirstDirty(t, end); err != nil {
		return err
	}
	if err := l.lowerRecoveryPoint(t, s, end); err != nil {
		return err
	}
	if err := l.journal.Truncate(t, end); err != nil {
		return err
	}
	l.lowerEnd(end)
	return l.stopOnError(t, l.truncateFiles(t, end))
}

// lowerRecoveryPoint lowers the recovery point and the saved high watermark before the files are
// truncated. It also considers nextPoint, which a failed write may have left on disk.
func (l *Log) lowerRecoveryPoint(t *env.Task, s *segment.Segment, end int64) error {
	l.highWatermark = min(l.highWatermark, end)
	switch {
	case max(l.points.Saved.Offset, l.points.Next.Offset) > end:
		if err := l.saveProducersAt(t, end); err != nil {
			return err
		}
		return l.setRecoveryPoint(t, l.recoveryPointAt(s, end))
	case max(l.points.Saved.HighWatermark, l.points.Next.HighWatermark) > end:
		return l.setRecoveryPoint(t, l.points.Next)
	}
	return nil
}

// saveProducersAt writes a producer snapshot at the new end of the log. All other snapshots may be
// above it, and records below it may be deleted before the next checkpoint.
func (l *Log) saveProducersAt(t *env.Task, end int64) error {
	known, from, err := l.producersAt(t, end)
	if err != nil {
		return err
	}
	isReplayed := func(d record.Range) bool { return from < d.To && d.From < end }
	if l.opts.Repairable && slices.ContainsFunc(l.DamagedRanges(), isReplayed) {
		return nil // a snapshot would lack the damaged batches even after their repair
	}
	known.AddUnknown(l.producers.Before(end))
	return l.writeSnapshot(t, end, known)
}

// recoveryPointAt returns the highest safe recovery point at or below an offset: the end or the
// base of its segment, because the index files are complete only there.
func (l *Log) recoveryPointAt(s *segment.Segment, offset int64) checkpoint.Point {
	if offset == s.End {
		return checkpoint.Point{Offset: offset, Start: l.segments.Start, Position: s.Size}
	}
	return checkpoint.Point{Offset: s.Base, Start: l.segments.Start}
}

// setRecoveryPoint writes a recovery point that may be lower than the current one. Nothing else
// may write one meanwhile.
func (l *Log) setRecoveryPoint(t *env.Task, p checkpoint.Point) error {
	before := l.points.Next
	if err := l.writeRecoveryPoint(t, func(next *checkpoint.Point) { *next = p }); err != nil {
		l.points.Next = before
		return err
	}
	l.points.Saved = l.points.Next
	return nil
}

// lowerEnd makes an offset the end of the log for readers. Running operations become stale.
func (l *Log) lowerEnd(end int64) {
	l.status.Generation++
	l.end, l.written, l.durable, l.synced = end, end, min(l.durable, end), min(l.synced, end)
	l.journal.LowerEnd(end)
	l.segments.ForgetRecent()
}

// stopOnError stops the log if truncation failed on disk: its contents are then unknown.
func (l *Log) stopOnError(t *env.Task, err error) error {
	if err != nil && !errors.Is(err, env.ErrCancelled) {
		l.stop(t.Now(), err, t.Out())
	}
	return err
}

// restartAt removes all records and lets the log begin at another offset:
//
//	recovery point to the first segment -> delete all files -> producer snapshot -> recovery point to the new start
//
// After a crash in between there is a part of the old log or nothing, but never the producers of
// one log with the offsets of the other.
func (l *Log) restartAt(t *env.Task, start int64, known *producers.State) error {
	if err := l.cleaner.LowerFirstDirty(t, 0); err != nil {
		return err
	}
	l.highWatermark = 0
	if l.segments.Len() > 0 {
		if err := l.setRecoveryPoint(t, checkpoint.Point{Offset: l.segments.First().Base, Start: l.segments.Start}); err != nil {
			return err
		}
	}
	if err := l.journal.Truncate(t, journal.All); err != nil {
		return err
	}
	l.lowerEnd(l.segments.Start)
	l.durable, l.synced = l.segments.Start, l.segments.Start
	l.epochs, l.producers, l.transactions = &epochs.Cache{}, known.Before(l.segments.Start), producers.Transactions{}
	if err := l.stopOnError(t, l.removeAll(t)); err != nil {
		return err
	}
	l.cleaner.Truncate(0)
	err := recovery.EnsureDir(t, l.opts.Dir, l.opts.TopicID)
	if err == nil {
		err = l.writeSnapshot(t, start, known)
	}
	if err == nil {
		err = l.setRecoveryPoint(t, checkpoint.Point{Offset: start, Start: start})
	}
	if errors.Is(err, env.ErrNoSpace) {
		return err // the log is empty and keeps its old start
	}
	if err := l.stopOnError(t, err); err != nil {
		return err
	}
	l.segments.Start, l.end, l.written, l.durable, l.synced, l.highWatermark = start, start, start, start, start, start
	l.journal.ResumeAt(start)
	l.producers = known
	return nil
}

// writeSnapshot writes a producer snapshot for an offset below which all records are durable or
// deleted.
func (l *Log) writeSnapshot(t *env.Task, start int64, known *producers.State) error {
	if known.Len() == 0 {
		return nil
	}
	if err := l.snapshots.Write(t, start, known.Encode(nil)); err != nil {
		return err
	}
	return diskio.SyncDir(t, l.opts.Dir)
}

// removeAll deletes all segments and producer snapshots.
func (l *Log) removeAll(t *env.Task) error {
	for l.segments.Len() > 0 {
		if err := l.segments.RemoveLast(t); err != nil {
			return err
		}
	}
	if err := l.snapshots.RemoveAfter(t, -1); err != nil {
		return err
	}
	return diskio.SyncDir(t, l.opts.Dir)
}
