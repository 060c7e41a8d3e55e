//go:build !linux

package host

import (
	"os"

	"golang.org/x/sys/unix"
)

// writev writes the buffers one by one: not every system can write several at an offset.
func writev(fd int, bufs [][]byte, off int64) (int, error) {
	total := 0
	for _, b := range bufs {
		n, err := unix.Pwrite(fd, b, off+int64(total))
		total += max(n, 0)
		if err == unix.EINTR {
			return total, nil
		}
		if err != nil || n < len(b) {
			return total, err
		}
	}
	return total, nil
}

// datasync makes a file durable. On darwin this also flushes the cache of the drive.
func datasync(f *os.File) error { return f.Sync() }

// startWriteback does nothing: the operating system decides when to write.
func startWriteback(int, int64, int64) error { return nil }

// reserve is not supported, so lazy writes are not buffered.
func reserve(int, int64, int64) error { return unix.ENOTSUP }

// cork does nothing: data is sent at once.
func cork(int, bool) {}

// disposableBytes returns 0: only Linux says whether a removed file has another reader.
func disposableBytes(int) int64 { return 0 }

// yieldCore does nothing.
func yieldCore() {}
