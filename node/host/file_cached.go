package host

import (
	"cmp"
	"errors"
	"sync"

	"odradek/node/env"
)

// cachedFile is a File of a fileCache.
type cachedFile struct {
	cache *fileCache

	mu        sync.Mutex
	path      string // "": the file was removed or replaced
	flags     int
	file      File  // nil: closed
	users     int   // calls in progress; the file is not closed meanwhile
	dirty     bool  // changed since it was opened or last synced
	synced    bool  // synced, and not changed since; false for a file that was never synced
	syncError error // of a sync before the file was closed; the next Sync returns it

	// Protected by fileCache.mu:
	index int  // in fileCache.open
	used  bool // since the clock hand passed
}

// errNoDescriptor means that a file has no descriptor for sendfile.
var errNoDescriptor = errors.New("the file has no descriptor")

// open opens the file. The caller holds h.mu.
func (h *cachedFile) open(flags int) (size int64, err error) {
	h.cache.makeRoom(h)
	h.file, size, err = h.cache.FileSystem.Open(h.path, flags)
	if err != nil {
		h.file = nil
		h.noteClosed()
	}
	return size, err
}

// noteClosed removes the file from the list of open ones.
func (h *cachedFile) noteClosed() {
	h.cache.mu.Lock()
	defer h.cache.mu.Unlock()
	h.cache.removeOpen(h)
}

// reopen opens the file if it is closed. The caller holds h.mu.
func (h *cachedFile) reopen() error {
	if h.file != nil {
		return nil
	}
	_, err := h.open(h.flags & env.ReadOnly)
	return err
}

// evict syncs and closes the file. The caller holds h.mu.
func (h *cachedFile) evict() {
	if h.dirty {
		h.syncError = cmp.Or(h.syncError, h.file.Sync())
		h.dirty, h.synced = false, h.syncError == nil
	}
	_ = h.file.Close() // all data was synced
	h.file = nil
}

// use calls f with the open file. changes says that the file needs a sync afterwards.
func (h *cachedFile) use(changes bool, f func(File) error) error {
	file, err := h.acquire(changes)
	if err != nil {
		return err
	}
	h.cache.recordUse(h)
	err = f(file)
	h.mu.Lock()
	h.users--
	h.mu.Unlock()
	return err
}

// acquire opens the file if necessary, and keeps it open.
func (h *cachedFile) acquire(changes bool) (File, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if err := h.reopen(); err != nil {
		return nil, err
	}
	h.users++
	if changes { // after reopen, so that an earlier sync does not count for this change
		h.dirty, h.synced = true, false
	}
	return h.file, nil
}

// recordUse protects the file from eviction until the clock hand has passed it.
func (a *fileCache) recordUse(h *cachedFile) {
	a.mu.Lock()
	h.used = true
	a.mu.Unlock()
}

func (h *cachedFile) ReadAt(b []byte, off int64) (n int, err error) {
	err = h.use(false, func(f File) (err error) {
		n, err = f.ReadAt(b, off)
		return err
	})
	return n, err
}

func (h *cachedFile) Writev(bufs [][]byte, off int64) (n int, err error) {
	err = h.use(true, func(f File) (err error) {
		n, err = f.Writev(bufs, off)
		return err
	})
	return n, err
}

func (h *cachedFile) Truncate(size int64) error {
	return h.use(true, func(f File) error { return f.Truncate(size) })
}

// Sync syncs the file. It also returns the error of an earlier sync by evict, once.
func (h *cachedFile) Sync() (err error) {
	h.mu.Lock()
	isSynced := h.file == nil && h.synced
	h.mu.Unlock()
	if !isSynced {
		err = h.use(false, File.Sync)
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if syncError := h.syncError; syncError != nil {
		h.syncError, err = nil, syncError
	}
	h.dirty, h.synced = false, err == nil
	return err
}

func (h *cachedFile) Size() (size int64, err error) {
	err = h.use(false, func(f File) (err error) {
		size, err = f.Size()
		return err
	})
	return size, err
}

// Reserve allocates blocks after the end of the file.
func (h *cachedFile) Reserve(off, size int64) error {
	return h.use(false, func(f File) error {
		if r, ok := f.(spaceReserver); ok {
			return r.Reserve(off, size)
		}
		return errors.ErrUnsupported
	})
}

// WithDescriptor calls send with the descriptor of the open file.
func (h *cachedFile) WithDescriptor(send func(fd int) error) error {
	return h.use(false, func(f File) error {
		if d, ok := f.(fileWithDescriptor); ok {
			return d.WithDescriptor(send)
		}
		return errNoDescriptor
	})
}

// Close closes the file. No other method may be called afterwards.
func (h *cachedFile) Close() error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.path != "" {
		h.cache.remove(h)
	}
	if h.file == nil {
		return nil
	}
	h.noteClosed()
	err := h.file.Close()
	h.file = nil
	return err
}
