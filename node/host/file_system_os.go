package host

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"odradek/node/env"
)

// osFileSystem is the file system of the operating system.
type osFileSystem struct{}

// osFile is a regular file. fd is the descriptor of File, for system calls that package os does
// not have.
type osFile struct {
	*os.File
	fd        int
	writeback writeback
}

// fileMode keeps other users of the machine from new files. The metadata log has SCRAM keys and the
// passwords of dynamic configs, and ACLs protect the records in the other logs.
const fileMode = 0o640

// osFlags converts flags of package env to those of package os.
func osFlags(flags int) int {
	mode := os.O_RDWR
	if flags&env.ReadOnly != 0 {
		mode = os.O_RDONLY
	}
	if flags&env.Create != 0 {
		mode |= os.O_CREATE
	}
	if flags&env.Exclusive != 0 {
		mode |= os.O_EXCL
	}
	return mode
}

func (osFileSystem) Open(path string, flags int) (File, int64, error) {
	f, err := os.OpenFile(filepath.FromSlash(path), osFlags(flags), fileMode)
	if err != nil {
		return nil, 0, err
	}
	info, err := f.Stat()
	if err == nil && info.IsDir() {
		err = syscall.EISDIR
	}
	if err != nil {
		return nil, 0, errors.Join(err, f.Close())
	}
	return &osFile{File: f, fd: int(f.Fd())}, info.Size(), nil
}

func (f *osFile) Writev(bufs [][]byte, off int64) (int, error) {
	n, err := writev(f.fd, bufs, off)
	if off, size := f.writeback.afterWrite(off, n); size > 0 && err == nil {
		err = startWriteback(f.fd, off, size)
	}
	return n, err
}

func (f *osFile) WithDescriptor(send func(fd int) error) error { return send(f.fd) }

func (f *osFile) Sync() error {
	f.writeback.afterSync()
	return datasync(f.File)
}

func (f *osFile) Size() (int64, error) {
	info, err := f.Stat()
	if err != nil {
		return 0, err
	}
	return info.Size(), nil
}

// Reserve does not change the file's size.
func (f *osFile) Reserve(off, size int64) error { return reserve(f.fd, off, size) }

// SyncDir makes the entries of a directory durable. It returns errors.ErrUnsupported if the file
// system does not support this, as some read-only ones.
func (osFileSystem) SyncDir(path string) error {
	dir, err := os.OpenFile(filepath.FromSlash(path), os.O_RDONLY|syscall.O_DIRECTORY, 0)
	if err != nil {
		return err
	}
	if err = dir.Sync(); errors.Is(err, syscall.EINVAL) || errors.Is(err, syscall.EROFS) {
		err = fmt.Errorf("%w: %w", errors.ErrUnsupported, err)
	}
	return errors.Join(err, dir.Close())
}

// Mkdir creates a directory but not its parents: a log directory that was deleted or unmounted
// must not be replaced by an empty one. An existing directory is not an error, an existing file
// is.
func (osFileSystem) Mkdir(path string) error {
	path = filepath.FromSlash(path)
	err := os.Mkdir(path, 0o755)
	if info, found := os.Stat(path); errors.Is(err, fs.ErrExist) && found == nil && info.IsDir() {
		return nil
	}
	if errors.Is(err, syscall.ENOTDIR) {
		return fs.ErrExist
	}
	return err
}

// Rename replaces the target. This is atomic if both are files. Any other target is removed first.
func (l osFileSystem) Rename(from, to string) error {
	from, to = filepath.Clean(from), filepath.Clean(to)
	if isInside(from, to) || isInside(to, from) { // removing the target would destroy files of the source
		if _, err := os.Lstat(from); err != nil || from == to {
			return err
		}
		return syscall.EINVAL
	}
	err := os.Rename(from, to)
	if err == nil || errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if _, missing := os.Lstat(from); missing != nil || !isTargetInTheWay(err) {
		return err
	}
	if err := l.Remove(to); err != nil {
		return err
	}
	return os.Rename(from, to)
}

// isInside reports whether a path is a directory, or lies below it. Both are without redundant elements.
func isInside(path, dir string) bool {
	rest, hasPrefix := strings.CutPrefix(path, dir)
	return hasPrefix && (rest == "" || rest[0] == '/')
}

// isTargetInTheWay reports whether a Rename failed because of its target.
func isTargetInTheWay(err error) bool {
	return errors.Is(err, fs.ErrExist) || errors.Is(err, syscall.ENOTEMPTY) ||
		errors.Is(err, syscall.EISDIR) || errors.Is(err, syscall.ENOTDIR)
}

func (osFileSystem) Remove(path string) error {
	err := os.RemoveAll(filepath.FromSlash(path))
	if errors.Is(err, syscall.ENOTDIR) {
		return nil // a path below a file does not exist
	}
	return err
}

// Free returns the space available to unprivileged processes.
func (osFileSystem) Free(path string) (free, capacity int64, err error) {
	return freeBytes(filepath.FromSlash(path))
}

func (osFileSystem) List(path, sizesFrom string) ([]env.Entry, error) {
	names, err := os.ReadDir(filepath.FromSlash(path))
	if err != nil {
		return nil, err
	}
	entries := make([]env.Entry, 0, len(names))
	for _, n := range names {
		if n.IsDir() || n.Name() < sizesFrom { // no system call for these: there may be a hundred thousand
			entries = append(entries, env.Entry{Name: n.Name(), Dir: n.IsDir()})
			continue
		}
		info, err := n.Info()
		if errors.Is(err, fs.ErrNotExist) {
			continue // removed meanwhile
		}
		if err != nil {
			return nil, err
		}
		entries = append(entries, env.Entry{Name: n.Name(), Size: info.Size()})
	}
	return entries, nil
}
