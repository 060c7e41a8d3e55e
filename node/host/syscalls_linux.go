package host

import (
	"os"

	"golang.org/x/sys/unix"
)

// writev writes several buffers at an offset with one system call.
func writev(fd int, bufs [][]byte, off int64) (int, error) {
	for {
		n, err := unix.Pwritev(fd, bufs, off)
		if err != unix.EINTR {
			return max(n, 0), err
		}
	}
}

// datasync makes the contents and the size of a file durable.
func datasync(f *os.File) error {
	for {
		err := unix.Fdatasync(int(f.Fd()))
		if err != unix.EINTR {
			return err
		}
	}
}

// reserve allocates blocks after the end of a file without changing its size.
func reserve(fd int, off, size int64) error {
	return unix.Fallocate(fd, unix.FALLOC_FL_KEEP_SIZE, off, size)
}

// startWriteback starts writing a range to disk and does not wait. If the file system does not
// support it, the sync does all the work.
func startWriteback(fd int, off, size int64) error {
	err := unix.SyncFileRange(fd, off, size, unix.SYNC_FILE_RANGE_WRITE)
	if err == unix.ENOSYS || err == unix.EINVAL || err == unix.EINTR {
		return nil
	}
	return err
}

// cork turns TCP_CORK on or off: while it is on, the system sends only full segments, for at most
// 200 ms.
func cork(socket int, on bool) {
	value := 0
	if on {
		value = 1
	}
	_ = unix.SetsockoptInt(socket, unix.IPPROTO_TCP, unix.TCP_CORK, value) // another kind of socket: sent at once
}

// disposableBytes returns the size of a file that may be freed gradually, or else 0. It must be large, have
// no name and no other reader, and its disk must have ten times as much free space.
func disposableBytes(fd int) int64 {
	var file unix.Stat_t
	if unix.Fstat(fd, &file) != nil || file.Nlink > 0 || file.Size < minGradualBytes || os.Getpagesize() != pageBytes {
		return 0
	}
	var disk unix.Statfs_t
	if unix.Fstatfs(fd, &disk) != nil || int64(disk.Bavail)*int64(disk.Bsize) < 10*file.Size {
		return 0
	}
	for _, lease := range []int{unix.F_WRLCK, unix.F_UNLCK} { // is refused if the file is open elsewhere
		if _, err := unix.FcntlInt(uintptr(fd), unix.F_SETLEASE, lease); err != nil {
			return 0
		}
	}
	return file.Size
}

// yieldCore lets other threads run that wait for this core.
func yieldCore() { _, _, _ = unix.Syscall(unix.SYS_SCHED_YIELD, 0, 0, 0) } // never fails
