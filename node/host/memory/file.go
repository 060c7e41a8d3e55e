package memory

import (
	"io"
	"slices"
	"sync"
)

// file implements host.File. Its content remains after Close and can be opened again.
type file struct {
	dir  bool
	mu   sync.RWMutex
	data []byte

	syncedSize int
	replaced   []extent // bytes below syncedSize that were overwritten or truncated since, oldest first
}

// extent is a part of a file.
type extent struct {
	offset int
	data   []byte
}

func (f *file) ReadAt(p []byte, off int64) (int, error) {
	f.mu.RLock()
	defer f.mu.RUnlock()
	n := copy(p, f.data[min(max(off, 0), int64(len(f.data))):])
	if n < len(p) {
		return n, io.EOF
	}
	return n, nil
}

func (f *file) Writev(bufs [][]byte, off int64) (n int, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, b := range bufs {
		at := int(off) + n
		f.saveSynced(at, at+len(b))
		f.resize(max(len(f.data), at+len(b)))
		n += copy(f.data[at:], b)
	}
	return n, nil
}

// resize truncates the file, or extends it with zeros.
func (f *file) resize(size int) {
	if size > len(f.data) {
		f.data = append(f.data, make([]byte, size-len(f.data))...)
	}
	f.data = f.data[:size]
}

// saveSynced keeps the synced bytes of a range that is about to change.
func (f *file) saveSynced(from, to int) {
	to = min(to, f.syncedSize, len(f.data))
	if from < to {
		f.replaced = append(f.replaced, extent{from, slices.Clone(f.data[from:to])})
	}
}

func (f *file) Sync() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.syncedSize, f.replaced = len(f.data), nil
	return nil
}

// dropUnsynced restores the content of the last Sync.
func (f *file) dropUnsynced() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.resize(f.syncedSize)
	for _, old := range slices.Backward(f.replaced) {
		copy(f.data[old.offset:], old.data)
	}
	f.replaced = nil
}

func (f *file) Truncate(size int64) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.saveSynced(int(size), len(f.data))
	f.resize(int(size))
	return nil
}

func (f *file) Size() (int64, error) {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return int64(len(f.data)), nil
}

func (f *file) Close() error { return nil }
