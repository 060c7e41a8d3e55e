package storage

import (
	"errors"
	"fmt"
	"path"

	"odradek/node/env"
	"odradek/node/storage/journal"
	"odradek/node/storage/loss"
	"odradek/node/storage/recovery"
	"odradek/node/storage/segment"
)

// Delete closes the log and removes its directory. The directory is durably renamed first, so that
// a crash leaves either the whole log or a name with the suffix -delete.
func (l *Log) Delete(t *env.Task) error {
	if err := l.closeForDeletion(t); err != nil {
		return err
	}
	return DeleteDir(t, l.opts.Dir, env.NewUUID(l.opts.Rand))
}

// The directory of a deleted topic's partition is kept for some time. Its name says until when, in ms since the Unix
// epoch, so that nothing has to be written to a disk that may be full:
//
//	<topic>-<partition>.<id>.<time>-delete

// DeleteLater is Delete, but leaves the removal of the renamed directory to the caller. It returns the new path; ""
// if there were no records to keep. The path is valid even with an error.
func (l *Log) DeleteLater(t *env.Task, at int64) (kept string, err error) {
	if l.Size() == 0 {
		return "", l.Delete(t)
	}
	if err = l.closeForDeletion(t); err != nil {
		return "", err
	}
	kept, err = RenameToDeleted(t, l.opts.Dir, env.NewUUID(l.opts.Rand), at)
	for s := range l.segments.All() {
		if err == nil && s.End > l.offsets.synced { // the journal had the only durable copy
			err = syncSegmentFile(t, path.Join(kept, segment.FileName(s.Base, segment.LogSuffix)))
		}
	}
	return kept, err
}

// closeForDeletion closes the log. Its records in journals are not replayed any more.
func (l *Log) closeForDeletion(t *env.Task) error {
	l.jobs.refuseWork()
	err := l.flusher.journal.Truncate(t, journal.All)
	if err == nil {
		err = l.closeFiles(t)
	}
	if err != nil {
		return fmt.Errorf("close %s: %w", l.opts.Dir, err)
	}
	return nil
}

// syncSegmentFile syncs a file that is not open. A segment whose first write has not begun has no file.
func syncSegmentFile(t *env.Task, name string) error {
	file := t.Out().NewFile()
	opened := t.Do(env.Disk{Kind: env.Open, File: file, Path: name})
	if errors.Is(opened.Err, env.ErrNotExist) {
		return nil
	}
	if opened.Err != nil {
		return opened.Err
	}
	err := t.Do(env.Disk{Kind: env.Sync, File: file}).Err
	return errors.Join(err, t.Do(env.Disk{Kind: env.Close, File: file}).Err)
}

// ReplaceDamagedDir renames the directory of a closed log that cannot be opened, and creates an
// empty one that has the loss flag. Journaled records of the old log are not
// replayed any more.
func ReplaceDamagedDir(t *env.Task, o Options) error {
	o.Reopened = true
	l := newLog(o)
	if err := l.flusher.journal.Truncate(t, journal.All); err != nil {
		return fmt.Errorf("replace the damaged directory %s: %w", o.Dir, err)
	}
	if err := RenameToStray(t, o.Dir, env.NewUUID(o.Rand)); err != nil {
		return err
	}
	return recovery.RecreateDir(t, o.Dir, o.TopicID, loss.CannotOpen)
}
