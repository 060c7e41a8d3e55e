package host

import (
	"io"

	"odradek/node/env"
)

// FileSystem is the file system below the disk operations. Errors are those of package os and
// error numbers of the system. Methods are called from many goroutines. Calls on one File do not
// overlap, except for ReadAt.
type FileSystem interface {
	// Open opens or creates a file, with the flags of package env, and returns its size.
	Open(path string, flags int) (File, int64, error)
	SyncDir(path string) error
	Mkdir(path string) error
	Rename(from, to string) error
	Remove(path string) error
	// List returns the entries of a directory by name. Those before the name sizesFrom need no size.
	List(path, sizesFrom string) ([]env.Entry, error)
	// Free returns the free bytes on the file system of a directory.
	Free(path string) (free, capacity int64, err error)
}

// fileWithDescriptor is a File that supports sendfile. The descriptor is valid during the call.
type fileWithDescriptor interface {
	WithDescriptor(send func(fd int) error) error
}

// File is an open file of a FileSystem.
type File interface {
	io.ReaderAt
	// Writev writes the buffers one after another at an offset. It may write less than all of them
	// without an error.
	Writev(bufs [][]byte, off int64) (int, error)
	Sync() error
	Truncate(size int64) error
	Size() (int64, error)
	Close() error
}
