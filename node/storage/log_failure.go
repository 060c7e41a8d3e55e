package storage

import (
	"errors"
	"fmt"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/record"
	"odradek/node/storage/diskio"
)

// fail handles the first failure of a write or sync in a generation. The disk skips the operations
// after it on the same file, and their results are ignored. A full disk truncates the log to what
// is durable; any other error stops it.
func (l *Log) fail(now env.Time, err error, out *env.Outbox) {
	if errors.Is(err, env.ErrCancelled) {
		return // the process ends; the disk did not fail
	}
	l.generation++
	l.journal.clearPending()
	if errors.Is(err, env.ErrNoSpace) && l.stopErr == nil {
		l.recoverFromFullDisk(now, err, out)
		return
	}
	l.stop(now, err, out)
}

// checkStaleSync handles the result of a sync that began before the log was truncated. Its success
// proves nothing, but a device error stops the log: the page cache takes the lost records for clean,
// so that no later sync stores them.
func (l *Log) checkStaleSync(now env.Time, s *segment, err error, out *env.Outbox) {
	if diskio.IsDeviceError(err) && !s.removed && !mutant.On("I3") { // I3: a failed sync is forgotten if the log was truncated meanwhile
		l.fail(now, err, out)
	}
}

// syncSegment syncs the file of a segment. The caller handles an error, unless the log was
// truncated meanwhile.
func (l *Log) syncSegment(t *env.Task, s *segment) error {
	generation := l.generation
	done := t.Do(env.Disk{Kind: env.Sync, File: s.file})
	if done.Err == nil {
		return nil
	}
	if generation != l.generation && !mutant.On("I15") { // I15: as I3, only for the syncs of checkpoints and deletions
		l.checkStaleSync(t.Now(), s, done.Err, t.Out())
	}
	return fmt.Errorf("sync segment %d: %w", s.base, done.Err)
}

// handleTaskError stops the log if a task that began in a generation has failed on the disk, and
// returns the task's error. A full disk does not stop the log, because the task can be repeated.
// Neither does an error of a task whose log was truncated or closed meanwhile.
func (l *Log) handleTaskError(t *env.Task, generation int, err error) error {
	if err != nil && !errors.Is(err, env.ErrNoSpace) && generation == l.generation {
		l.fail(t.Now(), err, t.Out())
	}
	return err
}

// stop refuses all further writes, and tells the owner.
func (l *Log) stop(now env.Time, err error, out *env.Outbox) {
	if l.stopErr == nil {
		l.stopErr = fmt.Errorf("%s: %w", l.opts.Dir, err)
		l.opts.Owner.LogFailed(now, l.stopErr, out)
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
	l.truncations++
	l.writers++
	l.journal.syncBlocked = true
	l.opts.Owner.LogFailed(now, fmt.Errorf("%s: %w", l.opts.Dir, cause), out)
	l.opts.Tasks.Start(now, out, func(t *env.Task) error {
		original := l.producers
		err := l.truncateFiles(t, newEnd)
		l.journal.syncBlocked = false
		if err == nil { // only now: the journal may be waiting for the file that failed
			err = l.truncateJournals(t, newEnd)
		}
		l.producers.RememberTruncated(original, newEnd)
		return err
	}, func(now env.Time, err error, out *env.Outbox) {
		l.writers--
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
	for len(l.segments) > kept && (l.active().base >= to || l.startsInsideBatch(to)) {
		if err := l.removeLastSegment(t); err != nil {
			return err
		}
	}
	if s := l.active(); s == nil {
		l.dirExists = false // its creation may have failed; the next append creates it
	} else if s.end > to {
		if err := l.truncateSegment(t, s, to); err != nil {
			return err
		}
	}
	if err := l.removeSnapshotsAfter(t, to); err != nil {
		return err
	}
	if err := diskio.SyncDir(t, l.opts.Dir); err != nil {
		return err
	}
	for _, s := range l.segments {
		s.syncing = false // the result of a running sync will be ignored
	}
	l.end, l.written, l.unsyncedRecords = to, to, 0
	l.journal.truncate(to)
	l.synced = l.contiguousEnd(min(l.synced, to), (*segment).durableEnd)
	l.durable = max(l.synced, l.journaledEnd())
	l.journal.syncRequested = l.durable
	l.recent.reset()
	l.epochs.TruncateFromEnd(to)
	l.cleaner.truncate(to)
	if err := l.rebuildProducers(t); err != nil {
		return err
	}
	return l.resolveUncertain(t)
}

// keepsFirstSegment reports whether a truncation to offset 0 empties the first segment instead of removing it. A new log
// is in the manifest as soon as this file exists, but has no recovery point. Without both, a start would report a loss.
func (l *Log) keepsFirstSegment(t *env.Task) bool {
	if len(l.segments) == 0 || mutant.On("H23") { // H23: a full disk and a crash look like a loss
		return false
	}
	s := l.segments[0]
	err := t.Await(func() bool { return s.pendingCreates == 0 || l.closed })
	return err == nil && !s.creationFailed
}

// startsInsideBatch reports whether the log starts at this offset in the middle of its first
// batch. That batch is then removed as a whole.
func (l *Log) startsInsideBatch(offset int64) bool {
	p := &l.recoveryPoint
	return len(l.segments) == 1 && p.Offset == offset && p.Start == offset && p.Position == 0
}

// removeLastSegment removes the active segment and its files.
func (l *Log) removeLastSegment(t *env.Task) error {
	s := l.active()
	l.segments = l.segments[:len(l.segments)-1]
	return l.removeSegment(t, s)
}

// removeSegment closes and deletes the files of a segment that is no longer part of the log.
func (l *Log) removeSegment(t *env.Task, s *segment) error {
	s.removed = true
	l.opts.IndexCache.remove(s)
	if s.file != 0 {
		t.Do(env.Disk{Kind: env.Close, File: s.file})
	}
	for _, suffix := range s.suffixes() {
		if done := t.Do(env.Disk{Kind: env.Remove, Path: l.path(fileName(s.base, suffix))}); done.Err != nil {
			return fmt.Errorf("remove segment %d: %w", s.base, done.Err)
		}
	}
	return nil
}

// truncateSegment truncates a segment and its file at an offset, and seals it. The next batch
// begins a new file, because a fetch response that is being sent may still refer to the removed
// bytes. An empty segment stays open: none of its bytes were readable, and a new file would have its name.
func (l *Log) truncateSegment(t *env.Task, s *segment, to int64) error {
	if err := l.openFile(t, s); err != nil {
		return err
	}
	if reset := t.Do(env.Disk{Kind: env.Reset, File: s.file}); reset.Err != nil {
		return fmt.Errorf("truncate segment %d: %w", s.base, reset.Err)
	}
	if err := l.loadIndexes(t, s); err != nil {
		return err
	}
	position, err := l.positionOf(t, s, to)
	if err != nil {
		return err
	}
	for _, d := range []env.Disk{{Kind: env.Truncate, File: s.file, Off: position}, {Kind: env.Sync, File: s.file}} {
		if done := t.Do(d); done.Err != nil {
			return fmt.Errorf("truncate segment %d: %w", s.base, done.Err)
		}
	}
	if diskio.IsDeviceError(l.stopErr) {
		return l.stopErr // an earlier sync of the file has failed, so that this one proves nothing
	}
	s.offsetIndex.Truncate(position)
	s.timeIndex.Truncate(to - s.base)
	s.size, s.end, s.written, s.synced, s.sealed = position, to, to, to, to > s.base
	s.savedOffsetEntries, s.savedTimeEntries = min(s.savedOffsetEntries, s.offsetIndex.Len()), min(s.savedTimeEntries, s.timeIndex.Len())
	s.bytesSinceEntry = 0
	s.truncateDamage()
	return l.reloadMaxTimestamp(t, s)
}

// reloadMaxTimestamp reads the largest timestamp of a truncated segment again. Concurrent lookups
// use the old value, which is not smaller.
func (l *Log) reloadMaxTimestamp(t *env.Task, s *segment) error {
	largest, first := record.NoTimestampOffset(), int64(record.NoTimestamp)
	err := l.eachHeader(t, s, 0, s.size, func(b record.Batch, _ int64) bool {
		if first == record.NoTimestamp {
			first = b.MaxTimestamp()
		}
		if b.Count() > 0 {
			largest.Observe(b.MaxTimestamp(), b.LastOffset()-s.base)
		}
		return true
	})
	if err == nil {
		s.maxTimestamp, s.firstTimestamp = largest, first
	}
	return err
}
