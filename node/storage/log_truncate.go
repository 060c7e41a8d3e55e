package storage

import (
	"errors"

	"odradek/node/env"
	"odradek/node/probe"
	"odradek/node/storage/checkpoint"
	"odradek/node/storage/diskio"
	"odradek/node/storage/epochs"
	"odradek/node/storage/journal"
	"odradek/node/storage/producers"
	"odradek/node/storage/recovery"
)

// Truncate removes the records at or after an offset, including the whole batch that contains it.
// A follower calls it if its log differs from its leader's. The result is durable before done is
// called; nothing can be appended until then. An offset below the start leaves an empty log that
// begins there. On a full disk Truncate fails and can be tried again; the log then has some or
// none of its old records.
//
//	wait for running writes -> lower the recovery point -> lower End for readers -> truncate the files
//
// After a crash in between the log ends somewhere between the offset and its old end.
func (l *Log) Truncate(now env.Time, to int64, out *env.Outbox, done func(env.Time, error, *env.Outbox)) {
	if to >= l.offsets.end && l.CheckAppendable() == nil {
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
func (l *Log) RestartAt(
	now env.Time, start int64, known *producers.State, out *env.Outbox, done func(env.Time, error, *env.Outbox),
) {
	l.startTruncation(now, out, func(t *env.Task) error { return l.restartAt(t, start, known) }, done)
}

// startTruncation runs a job that lowers the end of the log below Durable. It first waits for
// everything that writes to the directory, and lets nothing new begin until the job has ended.
func (l *Log) startTruncation(
	now env.Time, out *env.Outbox, job func(*env.Task) error, done func(env.Time, error, *env.Outbox),
) {
	if err := l.CheckAppendable(); err != nil {
		done(now, err, out)
		return
	}
	probe.When(l.status.Writers > 0, "storage: a truncation waits for another job that changes files")
	probe.When(l.offsets.durable < l.offsets.end, "storage: a log with unsynced records is truncated")
	l.status.Truncations++
	l.opts.noteChange()
	l.status.Writers++
	l.opts.Tasks.Start(now, out, func(t *env.Task) error {
		isSoleWriter := func() bool {
			return l.status.StopErr != nil || (l.status.Writers == 1 && l.flusher.isAllWritten())
		}
		if err := t.Await(isSoleWriter); err != nil {
			return err
		}
		if l.status.StopErr != nil {
			return l.status.StopErr
		}
		generation := l.status.Generation
		return l.jobs.handleTaskError(t, generation, job(t))
	}, func(now env.Time, err error, out *env.Outbox) {
		l.status.Writers--
		l.flusher.endTruncation(now, out)
		done(now, err, out)
	})
}

// truncate removes the records at or after an offset that is not below the start.
func (l *Log) truncate(t *env.Task, to int64) error {
	truncateAll := func(start int64) error { // the producers of the deleted records stay
		known, err := l.state.producersAtStart(t, start)
		if err != nil {
			return err
		}
		return l.restartAt(t, start, known)
	}
	s := l.segments.Before(to)
	switch {
	case to >= l.offsets.end:
		return nil // a full disk has truncated it further
	case s == nil:
		return truncateAll(to)
	}
	end, err := s.BatchStart(t, to)
	switch {
	case err != nil:
		return err
	case end < l.segments.Start || end == l.segments.First().Base: // the offset lies inside the first batch
		return truncateAll(l.segments.Start)
	}
	probe.When(s != l.segments.Active(), "storage: a truncation removes whole segments")
	if err := l.segments.InvalidateSummaries(t, s.Base); err != nil {
		return err
	}
	if err := l.state.cleaner.LowerFirstDirty(t, end); err != nil {
		return err
	}
	if err := l.checkpoints.lowerRecoveryPoint(t, s, end); err != nil {
		return err
	}
	if err := l.flusher.journal.Truncate(t, end); err != nil {
		return err
	}
	l.flusher.lowerEnd(end)
	if err := l.jobs.stopOnError(t, l.truncateFiles(t, end, false)); err != nil {
		return err
	}
	return l.jobs.stopOnError(t, l.dropTruncatedDamage(t))
}

// dropTruncatedDamage removes the ranges from the segment.DamageFile whose offsets other records are going to have.
func (l *Log) dropTruncatedDamage(t *env.Task) error {
	if !l.segments.HasDamage() {
		return nil
	}
	probe.Reach("storage: a log with damaged records is truncated")
	if err := l.segments.SaveDamage(t); !errors.Is(err, env.ErrNoSpace) {
		return err
	}
	return nil // the next start checks each range
}

// restartAt removes all records and lets the log begin at another offset:
//
//	recovery point to the first segment -> delete all files -> producer snapshot -> recovery point to the new start
//
// After a crash in between there is a part of the old log or nothing, but never the producers of
// one log with the offsets of the other.
func (l *Log) restartAt(t *env.Task, start int64, known *producers.State) error {
	if err := l.segments.InvalidateSummaries(t, 0); err != nil {
		return err
	}
	if err := l.state.cleaner.LowerFirstDirty(t, 0); err != nil {
		return err
	}
	l.offsets.highWatermark = 0
	if first := l.segments.First(); first != nil {
		point := checkpoint.Point{Offset: first.Base, Start: l.segments.Start}
		if err := l.checkpoints.setRecoveryPoint(t, point); err != nil {
			return err
		}
	}
	if err := l.flusher.journal.Truncate(t, journal.All); err != nil {
		return err
	}
	l.flusher.lowerEnd(l.segments.Start)
	l.offsets.durable, l.offsets.synced = l.segments.Start, l.segments.Start
	l.state.epochs, l.state.transactions = epochs.Cache{}, producers.Transactions{}
	l.state.producers = known.Before(l.segments.Start)
	if err := l.jobs.stopOnError(t, l.removeAll(t)); err != nil {
		return err
	}
	l.state.cleaner.Truncate(0)
	err := recovery.EnsureDir(t, l.opts.Dir, l.opts.TopicID)
	if err == nil {
		err = l.state.writeSnapshot(t, start, known)
	}
	if err == nil {
		err = l.checkpoints.setRecoveryPoint(t, checkpoint.Point{Offset: start, Start: start})
	}
	if errors.Is(err, env.ErrNoSpace) {
		probe.Reach("storage: the disk is full while a log begins again")
		return err // the log is empty and keeps its old start
	}
	if err := l.jobs.stopOnError(t, err); err != nil {
		return err
	}
	l.segments.Start, l.offsets = start, allAt(start)
	l.opts.noteChange()
	l.flusher.journal.ResumeAt(start)
	l.state.producers = known
	return nil
}

// removeAll deletes all segments and producer snapshots.
func (l *Log) removeAll(t *env.Task) error {
	for l.segments.Len() > 0 {
		if err := l.segments.RemoveLast(t); err != nil {
			return err
		}
	}
	if err := l.dropTruncatedDamage(t); err != nil {
		return err
	}
	if err := l.state.snapshots.RemoveAfter(t, -1); err != nil {
		return err
	}
	return diskio.SyncDir(t, l.opts.Dir)
}

// truncateFiles makes an offset the end of the log. It removes later segments, truncates the one
// that contains the offset, and updates what is derived from the records. The recovery point must
// not be above the offset. With keepsEpoch the latest leader epoch continues there, even if none of
// its records are left.
func (l *Log) truncateFiles(t *env.Task, to int64, keepsEpoch bool) error {
	kept := 0
	if to == 0 && l.keepsFirstSegment(t) {
		kept = 1
	}
	for l.segments.Len() > kept && (l.segments.Active().Base >= to || l.startsInsideBatch(to)) {
		if err := l.segments.RemoveLast(t); err != nil {
			return err
		}
	}
	if s := l.segments.Active(); s == nil {
		l.creator.dirExists = false // its creation may have failed; the next append creates it
	} else if s.End > to {
		if err := s.Truncate(t, to); err != nil {
			return err
		}
	}
	if err := l.state.snapshots.RemoveAfter(t, to); err != nil {
		return err
	}
	if err := diskio.SyncDir(t, l.opts.Dir); err != nil {
		return err
	}
	l.flusher.resumeAt(to)
	return l.state.truncate(t, to, keepsEpoch)
}

// keepsFirstSegment reports whether a truncation to offset 0 empties the first segment instead of removing it. A new
// log is in the manifest as soon as this file exists, but has no recovery point. Without both, a start would report a
// loss.
func (l *Log) keepsFirstSegment(t *env.Task) bool {
	if l.segments.Len() == 0 {
		return false
	}
	s := l.segments.First()
	err := t.Await(func() bool { return s.PendingCreates == 0 || l.status.Closed })
	return err == nil && !s.CreationFailed
}

// startsInsideBatch reports whether the log starts at this offset in the middle of its first
// batch. That batch is then removed as a whole. The recovery point may have the start of a deletion
// that has failed, so the log has to start there, too.
func (l *Log) startsInsideBatch(offset int64) bool {
	p := &l.checkpoints.points.Saved
	isSaved := p.Offset == offset && p.Start == offset && p.Position == 0
	return l.segments.Len() == 1 && isSaved && l.segments.Start == offset
}
