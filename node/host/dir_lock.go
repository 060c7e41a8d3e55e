package host

import (
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"odradek/node/host/dirsync"
)

// DirLocks are the locks of log directories against other processes. They lock the file .lock in each directory, as
// Kafka does (LogManager.lockLogDirs), so they also exclude a Kafka broker. The system releases them when the last
// thread of the process has ended.
type DirLocks struct {
	held         map[string]*os.File // by directory
	unresponsive []string
	syncErrors   error // of the directories above them
}

// keptLocks protects the files of locks that are never released from the garbage collector, which would close them.
var keptLocks sync.Map

// LockDirs locks log directories until release is called. It waits for their disks without a limit.
func LockDirs(dirs []string) (release func() error, err error) {
	locks, err := LockDirsWithin(dirs, math.MaxInt64)
	if err == nil && locks.syncErrors != nil {
		err = errors.Join(locks.syncErrors, locks.Release())
	}
	return locks.Release, err
}

// LockDirsWithin creates and locks log directories, and makes their names durable. It skips one in which the file
// cannot be created, or whose disk does not respond in time: the node will find it unusable and take it offline.
func LockDirsWithin(dirs []string, timeout time.Duration) (*DirLocks, error) {
	locks := &DirLocks{held: map[string]*os.File{}}
	infos := make([]os.FileInfo, len(dirs))
	for i, dir := range dirs {
		var info os.FileInfo
		var f *os.File
		var err, syncErr error
		hasReturned := returnsWithin(timeout, func() {
			f, err = lockDir(dir)
			if f != nil {
				syncErr = dirsync.Ancestors(dir)
			}
			info, _ = os.Stat(dir)
		})
		if !hasReturned {
			locks.unresponsive = append(locks.unresponsive, dir)
			continue
		}
		if f != nil {
			locks.held[dir] = f
		}
		if syncErr != nil {
			locks.unresponsive = append(locks.unresponsive, dir)
			locks.syncErrors = errors.Join(locks.syncErrors, fmt.Errorf("log directory %s: %w", dir, syncErr))
		}
		if at := slices.IndexFunc(infos, func(x os.FileInfo) bool { return os.SameFile(x, info) }); at >= 0 {
			err = fmt.Errorf("log directories %s and %s are the same directory: remove one of them from log.dirs",
				dirs[at], dir)
		}
		if err != nil {
			return nil, errors.Join(err, locks.Release())
		}
		infos[i] = info
	}
	return locks, nil
}

// IsUnresponsive reports whether a directory must not be used, because its disk did not respond, or has failed to
// make its name durable.
func (l *DirLocks) IsUnresponsive(dir string) bool {
	return l != nil && slices.Contains(l.unresponsive, dir)
}

// keep excludes a directory from Release.
func (l *DirLocks) keep(dir string) {
	if l != nil {
		keptLocks.Store(l.held[dir], nil)
		delete(l.held, dir)
	}
}

// Release unlocks the directories, except for those in which Run has left a call of the file system behind.
func (l *DirLocks) Release() (all error) {
	for _, f := range l.held {
		all = errors.Join(all, f.Close())
	}
	return all
}

// IsLocked reports whether another process has locked a log directory. It changes nothing, unless this process has
// the lock: that ends when any of its descriptors of the file is closed.
func IsLocked(dir string) bool {
	f, err := os.Open(filepath.Join(dir, ".lock"))
	if err != nil {
		return false
	}
	lock := unix.Flock_t{Type: unix.F_WRLCK}
	err = errors.Join(unix.FcntlFlock(f.Fd(), unix.F_GETLK, &lock), f.Close())
	return err == nil && lock.Type != unix.F_UNLCK
}

// lockDir returns no file and no error if the directory is not writable.
func lockDir(dir string) (*os.File, error) {
	if os.MkdirAll(dir, 0o755) != nil {
		return nil, nil
	}
	f, err := os.OpenFile(filepath.Join(dir, ".lock"), os.O_CREATE|os.O_RDWR, 0o644)
	if err != nil {
		return nil, nil
	}
	err = unix.FcntlFlock(f.Fd(), unix.F_SETLK, &unix.Flock_t{Type: unix.F_WRLCK})
	if errors.Is(err, unix.EACCES) || errors.Is(err, unix.EAGAIN) {
		err = fmt.Errorf("log directory %s is in use by another process, which has locked %s", dir, f.Name())
		return nil, errors.Join(err, f.Close())
	}
	return f, nil // some file systems do not support locks
}
