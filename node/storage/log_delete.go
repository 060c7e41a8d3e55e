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

// The directory of a deleted topic's partition is kept for some time. Its name says until when, in ms since the Unix
// epoch, so that nothing has to be written to a disk that may be full:
//
//	<topic>-<partition>.<id>.<time>-delete

// Delete closes the log and durably renames its directory, so that a crash leaves either the whole log or a name with
// the suffix -delete. at is when the directory is to be removed; if it is 0, Delete removes it. Otherwise, and if that
// fails, the removal is left to the caller: kept is the new path, even with an error.
func (l *Log) Delete(t *env.Task, at int64) (kept string, err error) {
	closeErr := l.closeForDeletion(t) // the directory is not needed, even if this fails
	if errors.Is(closeErr, env.ErrCancelled) {
		return "", closeErr
	}
	kept, err = RenameToDeleted(t, l.opts.Dir, env.NewUUID(l.opts.Rand), at)
	switch {
	case err != nil:
	case at > 0:
		err = l.syncKept(t, kept)
	case t.Do(env.Disk{Kind: env.Remove, Path: kept}).Err == nil:
		kept = ""
	}
	return kept, errors.Join(closeErr, err)
}

// DeleteClosed is Delete for a log that is closed, or could not be opened.
func DeleteClosed(t *env.Task, o Options, at int64) (kept string, err error) {
	o.Reopened = true
	return newLog(o).Delete(t, at)
}

// closeForDeletion closes the log. Its records in journals are not replayed any more.
func (l *Log) closeForDeletion(t *env.Task) error {
	l.jobs.refuseWork()
	if err := errors.Join(l.flusher.journal.Truncate(t, journal.All), l.closeFiles(t)); err != nil {
		return fmt.Errorf("close %s: %w", l.opts.Dir, err)
	}
	return nil
}

// syncKept syncs those segments in the renamed directory of whose records the journal had the only durable copy.
func (l *Log) syncKept(t *env.Task, dir string) (err error) {
	for s := range l.segments.All() {
		if err == nil && s.End > l.offsets.synced {
			err = syncSegmentFile(t, path.Join(dir, segment.FileName(s.Base, segment.LogSuffix)))
		}
	}
	return err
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
