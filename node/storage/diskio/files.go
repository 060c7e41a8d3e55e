package diskio

import (
	"cmp"
	"errors"
	"fmt"
	"path"

	"odradek/node/env"
)

// TmpSuffix ends the name of a file that is not complete yet. Recovery removes it.
const TmpSuffix = ".tmp"

// ReadFile reads a whole small file. It returns env.ErrNotExist if there is none.
func ReadFile(t *env.Task, file string) ([]byte, error) {
	id := t.Out().NewFile()
	open := t.Do(env.Disk{Kind: env.Open, File: id, Path: file, Flags: env.ReadOnly})
	if open.Err != nil {
		return nil, fmt.Errorf("open %s: %w", file, open.Err)
	}
	read := t.Do(env.Disk{Kind: env.Read, File: id, Len: int(open.Size)})
	closed := t.Do(env.Disk{Kind: env.Close, File: id})
	if err := errors.Join(read.Err, closed.Err); err != nil {
		return nil, fmt.Errorf("read %s: %w", file, err)
	}
	return read.Data, nil
}

// ReplaceFile durably replaces a small file. After a crash either the old or the new content is
// found.
func ReplaceFile(t *env.Task, file string, data []byte) error {
	if err := WriteAndRename(t, file, data); err != nil {
		return err
	}
	if done := t.Do(env.Disk{Kind: env.SyncDir, Path: path.Dir(file)}); done.Err != nil {
		return fmt.Errorf("write %s: %w", file, done.Err)
	}
	return nil
}

// WriteAndRename writes a small file under a temporary name and renames it. The new name is
// durable only after a sync of the directory.
func WriteAndRename(t *env.Task, file string, data []byte) error {
	if err := WriteNewFile(t, file+TmpSuffix, data); err != nil {
		t.Do(env.Disk{Kind: env.Remove, Path: file + TmpSuffix}) // free the space on a full disk
		return err
	}
	if done := t.Do(env.Disk{Kind: env.Rename, Path: file + TmpSuffix, To: file}); done.Err != nil {
		return fmt.Errorf("write %s: %w", file, done.Err)
	}
	return nil
}

// WriteNewFile writes and syncs a small file. An earlier one of this name is removed first.
func WriteNewFile(t *env.Task, file string, data []byte) error {
	id := t.Out().NewFile()
	return RunFileOps(t, file, id, []env.Disk{
		{Kind: env.Remove, Path: file},
		{Kind: env.Open, File: id, Path: file, Flags: env.Create},
		{Kind: env.Write, File: id, Data: data},
		{Kind: env.Sync, File: id},
	})
}

// DoInOrder carries out operations until one fails.
func DoInOrder(t *env.Task, ops ...env.Disk) error {
	for _, d := range ops {
		if done := t.Do(d); done.Err != nil {
			return fmt.Errorf("%v %s: %w", d.Kind, cmp.Or(d.Path, "file"), done.Err)
		}
	}
	return nil
}

// RunFileOps carries out operations on a file until one fails, and closes the file.
func RunFileOps(t *env.Task, file string, id env.FileID, ops []env.Disk) error {
	for _, d := range ops {
		done := t.Do(d)
		if done.Err == nil {
			continue
		}
		t.Do(env.Disk{Kind: env.Close, File: id}) // it may not be open
		return fmt.Errorf("write %s: %w", file, done.Err)
	}
	if done := t.Do(env.Disk{Kind: env.Close, File: id}); done.Err != nil {
		return fmt.Errorf("close %s: %w", file, done.Err)
	}
	return nil
}

// Peek returns up to size bytes of a file, or nil after an error.
func Peek(t *env.Task, file string, position int64, size int) []byte {
	id := t.Out().NewFile()
	open := t.Do(env.Disk{Kind: env.Open, File: id, Path: file, Flags: env.ReadOnly})
	if open.Err != nil {
		return nil
	}
	read := &env.DiskDone{}
	if n := min(int64(size), open.Size-position); n > 0 {
		read = t.Do(env.Disk{Kind: env.Read, File: id, Off: position, Len: int(n)})
	}
	closed := t.Do(env.Disk{Kind: env.Close, File: id})
	if read.Err != nil || closed.Err != nil {
		return nil
	}
	return read.Data
}

// FileSize returns the size of a file in bytes, or env.ErrNotExist.
func FileSize(t *env.Task, file string) (int64, error) {
	id := t.Out().NewFile()
	open := t.Do(env.Disk{Kind: env.Open, File: id, Path: file, Flags: env.ReadOnly})
	if open.Err != nil {
		return 0, open.Err
	}
	return open.Size, t.Do(env.Disk{Kind: env.Close, File: id}).Err
}

// List lists a directory.
func List(t *env.Task, dir string) ([]env.Entry, error) {
	done := t.Do(env.Disk{Kind: env.List, Path: dir})
	if done.Err != nil {
		return nil, fmt.Errorf("list %s: %w", dir, done.Err)
	}
	return done.Entries, nil
}

// ListNames lists a directory without the sizes of its files.
func ListNames(t *env.Task, dir string) *env.DiskDone {
	return t.Do(env.Disk{Kind: env.List, Path: dir, To: "\xff"})
}

// SyncDir makes the creation, renaming and removal of the files in a directory durable. A missing directory is no
// error: a log without records has none.
func SyncDir(t *env.Task, dir string) error {
	done := t.Do(env.Disk{Kind: env.SyncDir, Path: dir})
	if done.Err != nil && !errors.Is(done.Err, env.ErrNotExist) {
		return fmt.Errorf("sync %s: %w", dir, done.Err)
	}
	return nil
}

// Remove removes a file of a directory. A missing one is no error.
func Remove(t *env.Task, dir, name string) error {
	if done := t.Do(env.Disk{Kind: env.Remove, Path: path.Join(dir, name)}); done.Err != nil {
		return fmt.Errorf("remove %s: %w", name, done.Err)
	}
	return nil
}

// IgnoreResult completes operations whose result does not matter.
type IgnoreResult struct{}

// Completed does nothing.
func (IgnoreResult) Completed(env.Time, *env.DiskDone, *env.Outbox) {}
