//go:build !windows

package host

import "golang.org/x/sys/unix"

// minFreeInodes is the number of files for which a file system must have room. It is more than the one inode that the
// deletion of a reserve file frees.
const minFreeInodes = 16

// freeBytes returns the free space and the size of the file system of a directory. No space is free if it has run
// out of inodes.
func freeBytes(path string) (free, capacity int64, err error) {
	var s unix.Statfs_t
	if err := unix.Statfs(path, &s); err != nil {
		return 0, 0, err
	}
	capacity = int64(uint64(s.Blocks) * uint64(s.Bsize))
	if s.Files > 0 && s.Ffree < minFreeInodes {
		return 0, capacity, nil
	}
	return int64(uint64(s.Bavail) * uint64(s.Bsize)), capacity, nil
}
