package host

import (
	"errors"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"odradek/node/env"
)

// descriptorAllowances divides the file descriptors of the process, so that connections leave enough of
// them for files.
type descriptorAllowances struct {
	files       int // for the open files of the file cache
	clients     int // for connections of clients
	controllers int // for connections of other controllers
	// The rest is for listeners, outgoing connections, and directories that are being read.
}

// maxOtherDescriptors is the largest number of descriptors that no allowance includes.
const maxOtherDescriptors = 64

// divideDescriptors returns the allowances of limit descriptors.
func divideDescriptors(limit int) descriptorAllowances {
	shared := limit - min(limit/4, maxOtherDescriptors)
	return descriptorAllowances{files: shared / 2, clients: shared * 3 / 8, controllers: shared / 8}
}

// descriptorLimit returns the number of file descriptors that the process may have. The Go runtime
// has raised the soft limit to the hard one.
func descriptorLimit() int {
	var r unix.Rlimit
	if err := unix.Getrlimit(unix.RLIMIT_NOFILE, &r); err != nil {
		return 1 << 10
	}
	return int(min(r.Cur, 1<<21))
}

// isDescriptorShortage reports whether an operation failed because the process (EMFILE) or the
// system (ENFILE) has too many open files.
func isDescriptorShortage(err error) bool {
	return errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE)
}

// An operation without a descriptor is repeated for descriptorTimeout. Meanwhile the disk counts as
// stalled, and other replicas take over.
const (
	descriptorTimeout    = time.Minute
	descriptorRetryDelay = 10 * time.Millisecond
)

// retryingFileSystem repeats operations that failed for lack of a file descriptor: that is no
// failure of the disk. Before the next attempt it closes a file of the cache above it.
type retryingFileSystem struct {
	FileSystem
	cache *fileCache
}

// retry repeats call until it has a descriptor, or descriptorTimeout has passed.
func (r retryingFileSystem) retry(path string, call func() error) error {
	err := call()
	if !isDescriptorShortage(err) {
		return err
	}
	r.cache.retrying.Add(1)
	defer r.cache.retrying.Add(-1)
	for end := time.Now().Add(descriptorTimeout); isDescriptorShortage(err) && time.Now().Before(end); err = call() {
		r.cache.log.printf(env.Warn,
			"%s: %v. The node closes other files and tries again. Raise the limit of open files (ulimit -n)", path, err)
		if !r.cache.closeUnused() {
			time.Sleep(descriptorRetryDelay)
		}
	}
	return err
}

func (r retryingFileSystem) Open(path string, flags int) (f File, size int64, err error) {
	err = r.retry(path, func() (err error) {
		f, size, err = r.FileSystem.Open(path, flags)
		return err
	})
	return f, size, err
}

func (r retryingFileSystem) List(path, sizesFrom string) (entries []env.Entry, err error) {
	err = r.retry(path, func() (err error) {
		entries, err = r.FileSystem.List(path, sizesFrom)
		return err
	})
	return entries, err
}

func (r retryingFileSystem) SyncDir(path string) error {
	return r.retry(path, func() error { return r.FileSystem.SyncDir(path) })
}

func (r retryingFileSystem) Rename(from, to string) error {
	return r.retry(from, func() error { return r.FileSystem.Rename(from, to) })
}

func (r retryingFileSystem) Remove(path string) error {
	return r.retry(path, func() error { return r.FileSystem.Remove(path) })
}
