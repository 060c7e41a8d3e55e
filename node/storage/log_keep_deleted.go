package storage

import (
	"errors"
	"path"
	"strconv"
	"strings"

	"odradek/node/env"
	"odradek/node/storage/segment"
)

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
		if err == nil && s.End > l.synced { // the journal had the only durable copy
			err = syncSegmentFile(t, path.Join(kept, segment.FileName(s.Base, segment.LogSuffix)))
		}
	}
	return kept, err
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

// RenameToDeleted renames the directory of a log that is not open, to be removed at a time. It returns the new path.
func RenameToDeleted(t *env.Task, dir string, id env.UUID, at int64) (string, error) {
	to := renamedDir(dir, id, "."+strconv.FormatInt(at, 10)+deleteSuffix)
	return to, renameDir(t, dir, to)
}

// RemovalTime returns the time in a name for which IsDeleted is true; 0 if it has none.
func RemovalTime(name string) int64 {
	digits := strings.TrimPrefix(path.Ext(strings.TrimSuffix(name, deleteSuffix)), ".")
	at, err := strconv.ParseInt(digits, 10, 64)
	if err != nil || len(digits) == 2*len(env.UUID{}) {
		return 0
	}
	return at
}
