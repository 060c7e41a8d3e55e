package storage

import (
	"encoding/hex"
	"errors"
	"fmt"
	"path"
	"strings"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/storage/journal"
	"odradek/node/storage/loss"
	"odradek/node/storage/recovery"
)

var errClosed = errors.New("log is closed")

// Close checkpoints the log, so that the next start has nothing to recover, and closes its files.
func (l *Log) Close(t *env.Task) error {
	return errors.Join(l.checkpointAll(t), l.closeFiles(t))
}

// CloseWithoutSaving closes the files without a checkpoint, for a node that has no time left to
// stop. The next start recovers the log.
func (l *Log) CloseWithoutSaving(t *env.Task) error { return l.closeFiles(t) }

// checkpointAll checkpoints the log as soon as no other job prevents it.
func (l *Log) checkpointAll(t *env.Task) error {
	for {
		if err := t.Await(func() bool { return l.status.StopErr != nil || !l.isBusy() }); err != nil {
			return err
		}
		if l.status.StopErr != nil || l.StateIncomplete() || l.end <= l.points.Saved.Offset && !l.HighWatermarkUnsaved() {
			return l.status.StopErr
		}
		if err := l.Checkpoint(t); !errors.Is(err, ErrBusy) {
			return err
		}
	}
}

// closeFiles refuses new work, waits for running tasks and closes the files. It waits because
// another log may soon use the directory.
func (l *Log) closeFiles(t *env.Task) error {
	l.refuseWork()
	if err := t.Await(func() bool { return l.status.Writers == 0 }); err != nil {
		return err
	}
	l.status.Closed = true
	return errors.Join(l.points.Close(t), l.segments.Close(t))
}

// refuseWork stops the log for new work. Running operations become stale.
func (l *Log) refuseWork() {
	l.status.Generation++
	if l.status.StopErr == nil {
		l.status.StopErr = errClosed
	}
}

// Delete closes the log and removes its directory. The directory is durably renamed first, so that
// a crash leaves either the whole log or a name with the suffix -delete.
func (l *Log) Delete(t *env.Task) error {
	if err := l.closeForDeletion(t); err != nil {
		return err
	}
	return DeleteDir(t, l.opts.Dir, env.NewUUID(l.opts.Rand))
}

// closeForDeletion closes the log. Its records in journals are not replayed any more.
func (l *Log) closeForDeletion(t *env.Task) error {
	l.refuseWork()
	err := l.journal.Truncate(t, journal.All)
	if err == nil {
		err = l.closeFiles(t)
	}
	if err != nil {
		return fmt.Errorf("delete %s: %w", l.opts.Dir, err)
	}
	return nil
}

// DeleteDir removes the directory of a log that is not open.
func DeleteDir(t *env.Task, dir string, id env.UUID) error {
	to := renamedDir(dir, id, deleteSuffix)
	if err := renameDir(t, dir, to); err != nil {
		return err
	}
	if done := t.Do(env.Disk{Kind: env.Remove, Path: to}); done.Err != nil {
		return fmt.Errorf("remove %s: %w", to, done.Err)
	}
	return nil
}

// ReplaceDamagedDir renames the directory of a closed log that cannot be opened, and creates an
// empty one that is marked as having lost records. Journaled records of the old log are not
// replayed any more.
func ReplaceDamagedDir(t *env.Task, o Options) error {
	o.Reopened = true
	l := newLog(o)
	if err := l.journal.Truncate(t, journal.All); err != nil {
		return fmt.Errorf("replace the damaged directory %s: %w", o.Dir, err)
	}
	if err := RenameToStray(t, o.Dir, env.NewUUID(o.Rand)); err != nil {
		return err
	}
	return recovery.RecreateDir(t, o.Dir, o.TopicID, loss.CannotOpen)
}

// RenameToStray renames the directory of a partition that the node does not host (Kafka's suffix
// -stray).
func RenameToStray(t *env.Task, dir string, id env.UUID) error {
	return renameDir(t, dir, renamedDir(dir, id, straySuffix))
}

const (
	deleteSuffix  = "-delete"
	straySuffix   = "-stray"
	maxNameLength = 255 // bytes in a file name, on all usual file systems
)

// IsDeleted reports whether a directory name is that of a partition that is being deleted.
func IsDeleted(name string) bool { return strings.HasSuffix(name, deleteSuffix) }

// renamedDir returns the path that a partition's directory gets before it is deleted or marked
// stray, in Kafka's form: <topic>-<partition>.<id><suffix>. The topic is truncated if the name
// would be too long for the file system (KAFKA-4893); the id keeps it unique.
func renamedDir(dir string, id env.UUID, suffix string) string {
	name := path.Base(dir)
	at := max(strings.LastIndexByte(name, '-'), 0)
	end := name[at:] + "." + hex.EncodeToString(id[:]) + suffix
	if !mutant.On("H4") { // H4: the name is not truncated and may be too long
		at = min(at, max(maxNameLength-len(end), 0))
	}
	return path.Join(path.Dir(dir), name[:at]+end)
}

// ErrNotRenamed is returned if a directory could not be renamed. It concerns one partition and
// does not take the log directory offline.
var ErrNotRenamed = errors.New("cannot rename the partition's directory")

// renameDir durably renames a directory. A missing one is no error.
func renameDir(t *env.Task, dir, to string) error {
	done := t.Do(env.Disk{Kind: env.Rename, Path: dir, To: to})
	switch {
	case errors.Is(done.Err, env.ErrNotExist):
		return nil
	case errors.Is(done.Err, env.ErrCancelled):
		return done.Err
	case done.Err != nil:
		return fmt.Errorf("%w: %s to %s: %w", ErrNotRenamed, dir, path.Base(to), done.Err)
	}
	if done = t.Do(env.Disk{Kind: env.SyncDir, Path: path.Dir(dir)}); done.Err != nil {
		return fmt.Errorf("sync %s: %w", path.Dir(dir), done.Err)
	}
	return nil
}
