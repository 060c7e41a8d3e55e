package host

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"
)

// LockDirs locks log directories against other processes until release is called. It locks the
// file .lock in each directory, as Kafka does (LogManager.lockLogDirs), so it also excludes a
// Kafka broker. The system releases the locks when the process ends. A directory in which the file
// cannot be created is skipped: the node will find it unusable and take it offline.
func LockDirs(dirs []string) (release func() error, err error) {
	var held []*os.File
	release = func() error {
		var all error
		for _, f := range held {
			all = errors.Join(all, f.Close())
		}
		return all
	}
	for i, dir := range dirs {
		if other := sameDir(dir, dirs[:i]); other != "" {
			err := fmt.Errorf("log directories %s and %s are the same directory: remove one of them from log.dirs",
				other, dir)
			return nil, errors.Join(err, release())
		}
		f, err := lockDir(dir)
		if err != nil {
			return nil, errors.Join(err, release())
		}
		if f != nil {
			held = append(held, f)
		}
	}
	return release, nil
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

// sameDir returns the first of the other paths that leads to the same directory, for instance through
// a symbolic link, or "".
func sameDir(dir string, others []string) string {
	info, err := os.Stat(dir)
	if err != nil {
		return ""
	}
	for _, other := range others {
		if x, err := os.Stat(other); err == nil && os.SameFile(info, x) {
			return other
		}
	}
	return ""
}
