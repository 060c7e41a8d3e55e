package storage

import (
	"errors"
	"fmt"

	"odradek/node/env"
	"odradek/node/probe"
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
	l.flusher.journal.ClearPending()
	if errors.Is(err, env.ErrNoSpace) && l.status.StopErr == nil {
		l.recoverFromFullDisk(now, err, out)
		return
	}
	l.jobs.stop(now, err, out)
}

// recoverFromFullDisk removes the records that a full disk did not store. Nothing past Durable was
// acknowledged, so all of it may be removed. If records are acknowledged before they are synced,
// or followers have read them, those in the page cache are kept.
func (l *Log) recoverFromFullDisk(now env.Time, cause error, out *env.Outbox) {
	newEnd := l.offsets.durable
	if l.AcksBeforeSync() || l.replicated {
		newEnd = l.offsets.written
	}
	probe.When(l.status.Truncations > 0, "storage: the disk is full during a truncation")
	probe.When(newEnd > l.offsets.durable,
		"storage: unsynced records are kept on a full disk, because followers have them")
	l.status.Truncations++
	l.status.Writers++
	l.flusher.journal.SetSyncBlocked(true)
	l.opts.Owner.LogFailed(now, fmt.Errorf("%s: %w", l.opts.Dir, cause), out)
	l.opts.Tasks.Start(now, out, func(t *env.Task) error {
		original := l.state.producers
		err := l.truncateFiles(t, newEnd, true) // a leader goes on in its epoch
		l.flusher.journal.SetSyncBlocked(false)
		if err == nil { // only now: the journal may be waiting for the file that failed
			err = l.flusher.journal.Truncate(t, newEnd)
		}
		l.state.producers.RememberTruncated(original, newEnd)
		return err
	}, func(now env.Time, err error, out *env.Outbox) {
		l.status.Writers--
		if err != nil {
			l.jobs.stop(now, err, out)
		}
		l.flusher.endTruncation(now, out)
	})
}

// IsDamage reports whether an error means that files of one log are missing or have wrong
// contents, including a repair without matching records. Other errors concern the disk.
func IsDamage(err error) bool {
	var unreadable *segment.DamagedError
	isDamaged := errors.As(err, &unreadable) || segment.IsCorrupt(err) || errors.Is(err, ErrRepairMismatch)
	return (isDamaged || errors.Is(err, env.ErrNotExist)) && !diskio.IsDeviceError(err)
}
