package dirsync

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

// MkdirAll creates a directory and its ancestors, and makes their names durable.
func MkdirAll(dir string, mode fs.FileMode) error {
	if err := os.MkdirAll(dir, mode); err != nil {
		return err
	}
	return Ancestors(dir)
}

// Ancestors syncs the directories above dir, up to the top of its file system. Old ones are synced, too: an operator,
// or a process that was killed, may just have created them. It skips those that this user may not read, and those
// whose file system cannot sync directories.
func Ancestors(dir string) error { return forAncestors(dir, syncDir) }

func forAncestors(dir string, sync func(dir string) error) error {
	dir, err := filepath.Abs(dir)
	if err == nil {
		dir, err = filepath.EvalSymlinks(dir)
	}
	for err == nil && !isTop(dir) {
		dir = filepath.Dir(dir)
		err = sync(dir)
		if errors.Is(err, fs.ErrPermission) || errors.Is(err, errors.ErrUnsupported) ||
			errors.Is(err, syscall.EINVAL) || errors.Is(err, syscall.EROFS) {
			err = nil
		}
	}
	return err
}

// isTop reports whether a directory is known to be the top of a file system.
func isTop(dir string) bool {
	var own, parent syscall.Stat_t
	if dir == filepath.Dir(dir) {
		return true
	}
	return syscall.Stat(dir, &own) == nil && syscall.Stat(filepath.Dir(dir), &parent) == nil && own.Dev != parent.Dev
}

func syncDir(dir string) error {
	f, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}
