package storage

import (
	"errors"
	"fmt"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/storage/diskio"
	"odradek/node/storage/segment"
)

// fail handles the first failure of a write or sync in a generation. The disk skips the operations
// after it on the same file, and their results are ignored. A full disk truncates the log to what
// is durable; any other error stops it.
func (l *Log) fail(now env.Time, err error, out *env.Outbox) {
	if errors.Is(err, env.ErrCancelled) {
		return // the process ends; the disk did not fail
	}
	l.status.Generation++
	l.journal.ClearPending()
	if errors.Is(err, env.ErrNoSpace) && l.status.StopErr == nil {
		l.recoverFromFullDisk(now, err, out)
		return
	}
	l.stop(now, err, out)
}

// checkStaleSync handles the result of a sync that began before the log was truncated. Its success
// proves nothing, but a device error stops the log: the page cache takes the lost records for clean,
// so that no later sync stores them.
func (l *Log) checkStaleSync(now env.Time, s *segment.Segment, err error, out *env.Outbox) {
	if diskio.IsDeviceError(err) && !s.Removed && !mutant.On("I3") { // I3: a failed sync is forgotten if the log was truncated meanwhile
		l.fail(now, err, out)
	}
}

// syncSegment syncs the file of a segment. The caller handles an error, unless the log was
// truncated meanwhile.
func (l *Log) syncSegment(t *env.Task, s *segment.Segment) error {
	generation := l.status.Generation
	err := s.Sync(t)
	if err != nil && generation != l.status.Generation && !mutant.On("I15") { // I15: as I3, only for the syncs of checkpoints and deletions
		l.checkStaleSync(t.Now(), s, err, t.Out())
	}
	return err
}

// handleTaskError stops the log if a task that began in a generation has failed on the disk, and
// returns the task's error. A full disk does not stop the log, because the task can be repeated.
// Neither does an error of a task whose log was truncated or closed meanwhile.
func (l *Log) handleTaskError(t *env.Task, generation int, err error) error {
	if err != nil && !errors.Is(err, env.ErrNoSpace) && generation == l.status.Generation {
		l.fail(t.Now(), err, t.Out())
	}
	return err
}

// stop refuses all further writes, and tells the owner.
func (l *Log) stop(now env.Time, err error, out *env.Outbox) {
	if l.status.StopErr == nil {
		l.status.StopErr = fmt.Errorf("%s: %w", l.opts.Dir, err)
		l.opts.Owner.LogFailed(now, l.status.StopErr, out)
	}
}

// recoverFromFullDisk removes the records that a full disk did not store. Nothing past Durable was
// acknowledged, so all of it may be removed. If records are acknowledged before they are synced,
// or followers have read them, those in the page cache are kept.
func (l *Log) recoverFromFullDisk(now env.Time, cause error, out *env.Outbox) {
	newEnd := l.durable
	if l.AcksBeforeSync() || l.replicated {
		newEnd = l.written
	}
	l.status.Truncations++
	l.status.Writers++
	l.journal.SetSyncBlocked(true)
	l.opts.Owner.LogFailed(now, fmt.Errorf("%s: %w", l.opts.Dir, cause), out)
	l.opts.Tasks.Start(now, out, func(t *env.Task) error {
		original := l.producers
		err := l.truncateFiles(t, newEnd)
		l.journal.SetSyncBlocked(false)
		if err == nil { // only now: the journal may be waiting for the file that failed
			err = l.journal.Truncate(t, newEnd)
		}
		l.producers.RememberTruncated(original, newEnd)
		return err
	}, func(now env.Time, err error, out *env.Outbox) {
		l.status.Writers--
		if err != nil {
			l.stop(now, err, out)
		}
		l.endTruncation(now, out)
	})
}

// truncateFiles makes an offset the end of the log. It removes later segments, truncates the one
// that contains the offset, and updates what is derived from the records. The recovery point must
// not be above the offset.
func (l *Log) truncateFiles(t *env.Task, to int64) error {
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
		l.dirExists = false // its creation may have failed; the next append creates it
	} else if s.End > to {
		if err := s.Truncate(t, to); err != nil {
			return err
		}
	}
	if err := l.snapshots.RemoveAfter(t, to); err != nil {
		return err
	}
	if err := diskio.SyncDir(t, l.opts.Dir); err != nil {
		return err
	}
	for s := range l.segments.All() {
		s.Syncing = false // the result of a running sync will be ignored
	}
	l.end, l.written, l.unsyncedRecords = to, to, 0
	l.journal.LowerEnd(to)
	l.synced = l.segments.DurableEnd(min(l.synced, to))
	l.durable = max(l.synced, l.journaledEnd())
	l.journal.ResumeAt(l.durable)
	l.segments.ForgetRecent()
	l.epochs.TruncateFromEnd(to)
	l.cleaner.Truncate(to)
	p, from, err := l.producersAt(t, l.end)
	if err != nil {
		return err
	}
	l.setProducers(p, from)
	return l.resolveUncertain(t)
}

// keepsFirstSegment reports whether a truncation to offset 0 empties the first segment instead of removing it. A new log
// is in the manifest as soon as this file exists, but has no recovery point. Without both, a start would report a loss.
func (l *Log) keepsFirstSegment(t *env.Task) bool {
	if l.segments.Len() == 0 || mutant.On("H23") { // H23: a full disk and a crash look like a loss
		return false
	}
	s := l.segments.First()
	err := t.Await(func() bool { return s.PendingCreates == 0 || l.status.Closed })
	return err == nil && !s.CreationFailed
}

// startsInsideBatch reports whether the log starts at this offset in the middle of its first
// batch. That batch is then removed as a whole.
func (l *Log) startsInsideBatch(offset int64) bool {
	p := &l.points.Saved
	return l.segments.Len() == 1 && p.Offset == offset && p.Start == offset && p.Position == 0
}

// IsDamage reports whether an error means that files of one log are missing or have wrong
// contents, including a repair without matching records. Other errors concern the disk.
func IsDamage(err error) bool {
	var unreadable *segment.DamagedError
	return (errors.As(err, &unreadable) || errors.Is(err, env.ErrNotExist) || errors.Is(err, ErrRepairMismatch) || segment.IsCorrupt(err)) && !diskio.IsDeviceError(err)
}
