package objectstore

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"path"
	"strings"
	"syscall"
	"time"

	"odradek/node/env"
	"odradek/node/host/dirsync"
)

const (
	// tempPrefix begins the names of temporary files. They are all in the root, where every put finds old ones.
	tempPrefix = ".odradek-temp~"
	// maxTempAge is the age at which a temporary file counts as left by a crash.
	maxTempAge = time.Hour
	// lockInterval is the time between attempts to lock a file. A blocking flock could not be cancelled.
	lockInterval = 2 * time.Millisecond
	// maxLinkAttempts limits how often a put creates directories that concurrent deletes remove.
	maxLinkAttempts = 100
	// The permissions are those of log files: objects have records, and checkpoints have passwords.
	fileMode, dirMode = 0o640, 0o755
)

func (d directory) put(ctx context.Context, op *env.Store) (err error) {
	if op.ETag == "" {
		err = d.create(op)
	} else {
		err = d.replace(ctx, op)
	}
	if err != nil && !errors.Is(err, env.ErrCondition) {
		return err
	}
	if err == nil {
		d.removeOldTemps()
	}
	// After ErrCondition the caller may rely on the object of an earlier attempt, which ended before this sync.
	return cmp.Or(d.syncParents(op.Key), err)
}

func (d directory) create(op *env.Store) error {
	if _, err := os.Lstat(d.path(op.Key)); !isMissing(err) {
		return cmp.Or(err, env.ErrCondition)
	}
	return d.withTemp(op.Data, func(temp string) (err error) {
		for range maxLinkAttempts {
			err = d.link(temp, op.Key)
			if !isMissing(err) {
				break
			}
		}
		return err
	})
}

// link gives a file the name of an object that must not exist, and creates the directories below the root.
func (d directory) link(temp, key string) error {
	for i, c := range key {
		if c != '/' {
			continue
		}
		if err := os.Mkdir(d.path(key[:i]), dirMode); err != nil && !errors.Is(err, fs.ErrExist) {
			return err
		}
	}
	err := os.Link(temp, d.path(key))
	if errors.Is(err, fs.ErrExist) {
		return env.ErrCondition
	}
	return err
}

func (d directory) replace(ctx context.Context, op *env.Store) error {
	f, err := openLocked(ctx, d.path(op.Key))
	if f == nil {
		return cmp.Or(err, env.ErrCondition)
	}
	_, etag, err := readFile(f, &env.Store{})
	if err != nil || etag != op.ETag {
		return cmp.Or(err, f.Close(), env.ErrCondition)
	}
	err = d.withTemp(op.Data, func(temp string) error { return os.Rename(temp, f.Name()) })
	return cmp.Or(err, f.Close())
}

func (d directory) delete(ctx context.Context, op *env.Store) error {
	f, err := openLocked(ctx, d.path(op.Key))
	if f != nil {
		err = os.Remove(f.Name())
		err = cmp.Or(err, f.Close())
	}
	if err != nil {
		return err
	}
	for dir := path.Dir(op.Key); dir != "."; dir = path.Dir(dir) {
		_ = syscall.Rmdir(d.path(dir)) // fails unless the directory is empty
	}
	return d.syncParents(op.Key)
}

// openLocked returns the file that has the name, locked until it is closed, or nil if there is none.
func openLocked(ctx context.Context, name string) (*os.File, error) {
	for ctx.Err() == nil {
		f, err := os.OpenFile(name, os.O_RDWR, 0) // NFS locks only files that are open for writing
		if isMissing(err) || errors.Is(err, syscall.EISDIR) {
			return nil, nil
		}
		if err != nil {
			return nil, err
		}
		isLocked, err := tryLock(f)
		if isLocked {
			return f, nil
		}
		if err := cmp.Or(err, f.Close()); err != nil {
			return nil, err
		}
		time.Sleep(lockInterval)
	}
	return nil, ctx.Err()
}

// tryLock reports whether it has locked a file that the previous holder of the lock has not replaced or removed.
func tryLock(f *os.File) (bool, error) {
	err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
	if errors.Is(err, syscall.EWOULDBLOCK) {
		return false, nil
	}
	if err != nil {
		return false, os.NewSyscallError("flock", err)
	}
	locked, err := f.Stat()
	if err != nil {
		return false, err
	}
	current, err := os.Stat(f.Name())
	if isMissing(err) {
		return false, nil
	}
	return err == nil && os.SameFile(locked, current), err
}

// withTemp calls publish with the name of a synced temporary file that contains data.
func (d directory) withTemp(data []byte, publish func(temp string) error) error {
	f, err := os.OpenFile(d.path(tempPrefix+rand.Text()), os.O_WRONLY|os.O_CREATE|os.O_EXCL, fileMode)
	if err != nil {
		return err
	}
	defer os.Remove(f.Name())
	_, err = f.Write(data)
	if err := cmp.Or(err, syncAndClose(f)); err != nil {
		return err
	}
	return publish(f.Name())
}

// removeOldTemps ignores errors: the next put tries again.
func (d directory) removeOldTemps() {
	entries, _ := os.ReadDir(d.root)
	for _, entry := range entries {
		if !strings.HasPrefix(entry.Name(), tempPrefix) {
			continue
		}
		if info, err := entry.Info(); err == nil && time.Since(info.ModTime()) > maxTempAge {
			_ = os.Remove(d.path(entry.Name()))
		}
	}
}

// syncParents syncs all directories above a key, also those above the root: another process may just have created them.
func (d directory) syncParents(key string) error {
	for key != "." {
		key = path.Dir(key)
		f, err := os.Open(d.path(key))
		if err == nil {
			err = syncAndClose(f)
		}
		if err != nil && !isMissing(err) {
			return err
		}
	}
	return dirsync.Ancestors(d.root)
}

func syncAndClose(f *os.File) error {
	err := f.Sync()
	return cmp.Or(err, f.Close())
}
