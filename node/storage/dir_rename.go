package storage

import (
	"encoding/hex"
	"errors"
	"fmt"
	"path"
	"strconv"
	"strings"

	"odradek/node/env"
	"odradek/node/storage/diskio"
)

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

// IsRenamed reports whether a directory name is that of a partition that is being deleted, or was set aside as stray.
func IsRenamed(name string) bool { return IsDeleted(name) || strings.HasSuffix(name, straySuffix) }

// renamedDir returns the path that a partition's directory gets before it is deleted or set
// aside as stray, in Kafka's form: <topic>-<partition>.<id><suffix>. The topic is truncated if the name
// would be too long for the file system (KAFKA-4893); the id keeps it unique.
func renamedDir(dir string, id env.UUID, suffix string) string {
	name := path.Base(dir)
	at := max(strings.LastIndexByte(name, '-'), 0)
	end := name[at:] + "." + hex.EncodeToString(id[:]) + suffix
	at = min(at, max(maxNameLength-len(end), 0))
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
	return diskio.DoInOrder(t, env.Disk{Kind: env.SyncDir, Path: path.Dir(dir)})
}

// RenameToDeleted renames the directory of a log that is not open, to be removed at a time; 0: at once. It returns the
// new path.
func RenameToDeleted(t *env.Task, dir string, id env.UUID, at int64) (string, error) {
	suffix := deleteSuffix
	if at > 0 {
		suffix = "." + strconv.FormatInt(at, 10) + deleteSuffix
	}
	to := renamedDir(dir, id, suffix)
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
