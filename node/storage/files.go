package storage

import (
	"cmp"
	"errors"
	"fmt"

	"odradek/node/env"
)

// tmpSuffix marks a file that is not complete yet. Recovery removes it.
const tmpSuffix = ".tmp"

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
	if err := writeAndRename(t, file, data, env.Sync); err != nil {
		return err
	}
	if done := t.Do(env.Disk{Kind: env.SyncDir, Path: parentDir(file)}); done.Err != nil {
		return fmt.Errorf("write %s: %w", file, done.Err)
	}
	return nil
}

// writeAndRename writes a small file under a temporary name and renames it. The new name is
// durable only after a sync of the directory.
func writeAndRename(t *env.Task, file string, data []byte, sync env.DiskKind) error {
	if err := writeNewFile(t, file+tmpSuffix, data, sync); err != nil {
		t.Do(env.Disk{Kind: env.Remove, Path: file + tmpSuffix}) // free the space on a full disk
		return err
	}
	if done := t.Do(env.Disk{Kind: env.Rename, Path: file + tmpSuffix, To: file}); done.Err != nil {
		return fmt.Errorf("write %s: %w", file, done.Err)
	}
	return nil
}

// writeNewFile writes a small file. An earlier one of this name is removed first.
func writeNewFile(t *env.Task, file string, data []byte, sync env.DiskKind) error {
	id := t.Out().NewFile()
	return runFileOps(t, file, id, []env.Disk{
		{Kind: env.Remove, Path: file},
		{Kind: env.Open, File: id, Path: file, Flags: env.Create},
		{Kind: env.Write, File: id, Data: data},
		{Kind: sync, File: id},
	})
}

// doInOrder carries out operations until one fails.
func doInOrder(t *env.Task, ops ...env.Disk) error {
	for _, d := range ops {
		if done := t.Do(d); done.Err != nil {
			return fmt.Errorf("%v %s: %w", d.Kind, cmp.Or(d.Path, "file"), done.Err)
		}
	}
	return nil
}

// runFileOps carries out operations on a file until one fails, and closes the file.
func runFileOps(t *env.Task, file string, id env.FileID, ops []env.Disk) error {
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
