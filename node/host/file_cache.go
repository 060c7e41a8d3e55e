package host

import (
	"path"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
)

// fileCache is a FileSystem that limits the number of open files. Its users can have any number of
// them:
//
//	user's file -- cachedFile -- open file
//	user's file -- cachedFile -- open file
//	user's file -- cachedFile    closed, until it is used again
//
// A file with unsynced data is synced before it is closed. The next Sync of the user reports an
// error of this early sync. Renaming and removing are tracked: a removed file stays open, because
// it cannot be opened again.
type fileCache struct {
	FileSystem
	maxOpen int
	log     rareLog

	retrying atomic.Int32 // operations that wait for a file descriptor

	renames sync.Mutex // serializes Rename and Remove of files in the cache

	mu        sync.Mutex
	open      []*cachedFile            // the files that are open in FileSystem
	clockHand int                      // index in open (CLOCK algorithm)
	byDir     map[string][]*cachedFile // all files with a name, by directory
}

func newFileCache(fs FileSystem, maxOpen int) *fileCache {
	a := &fileCache{maxOpen: maxOpen, byDir: map[string][]*cachedFile{}}
	a.FileSystem = retryingFileSystem{fs, a}
	return a
}

// Open opens a file. Another one may be closed for it.
func (a *fileCache) Open(name string, flags int) (File, int64, error) {
	h := &cachedFile{cache: a, path: name, flags: flags}
	h.mu.Lock()
	defer h.mu.Unlock()
	a.add(h) // so that a Rename waits for the lock
	size, err := h.open(flags)
	if err != nil {
		a.remove(h)
		return nil, 0, err
	}
	return h, size, nil
}

// add registers a file under its path, so that Rename and Remove find it.
func (a *fileCache) add(h *cachedFile) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.addToDir(h)
}

// addToDir is add for a caller that holds a.mu.
func (a *fileCache) addToDir(h *cachedFile) {
	dir := path.Dir(h.path)
	a.byDir[dir] = append(a.byDir[dir], h)
}

// remove undoes add. It does not close the file.
func (a *fileCache) remove(h *cachedFile) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.removeFromDir(h)
}

// setPath changes the path of a file. "" means that it has none.
func (a *fileCache) setPath(h *cachedFile, name string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.removeFromDir(h)
	h.path = name
	if name != "" {
		a.addToDir(h)
	}
}

// removeFromDir is remove for a caller that holds a.mu.
func (a *fileCache) removeFromDir(h *cachedFile) {
	dir := path.Dir(h.path)
	left := slices.DeleteFunc(a.byDir[dir], func(x *cachedFile) bool { return x == h })
	a.byDir[dir] = left
	if len(left) == 0 {
		delete(a.byDir, dir)
	}
}

// filesAt returns the files with this path or directly in this directory. Subdirectories are not
// searched: directories with open files further below are never renamed.
func (a *fileCache) filesAt(name string) []*cachedFile {
	a.mu.Lock()
	defer a.mu.Unlock()
	all := slices.Clone(a.byDir[name])
	for _, h := range a.byDir[path.Dir(name)] {
		if h.path == name {
			all = append(all, h)
		}
	}
	return all
}

// Rename renames a file or directory and updates the paths in the cache.
func (a *fileCache) Rename(from, to string) error {
	a.renames.Lock()
	defer a.renames.Unlock()
	if from == to {
		return a.FileSystem.Rename(from, to)
	}
	return a.unlink(to, func() error {
		moved := a.filesAt(from)
		for _, h := range moved {
			h.mu.Lock()
			defer h.mu.Unlock()
		}
		err := a.FileSystem.Rename(from, to)
		for _, h := range moved {
			if err == nil {
				a.setPath(h, to+strings.TrimPrefix(h.path, from))
			}
		}
		return err
	})
}

// Remove removes a file or directory. Files in the cache stay open.
func (a *fileCache) Remove(name string) error {
	if len(a.filesAt(name)) == 0 {
		return a.FileSystem.Remove(name)
	}
	a.renames.Lock()
	defer a.renames.Unlock()
	return a.unlink(name, func() error { return a.FileSystem.Remove(name) })
}

// unlink calls a function that removes the names of files. It first opens them, since that is
// impossible afterwards.
func (a *fileCache) unlink(name string, call func() error) error {
	lost := a.filesAt(name)
	for _, h := range lost {
		h.mu.Lock()
		defer h.mu.Unlock()
		if err := h.reopen(); err != nil {
			return err
		}
	}
	err := call()
	for _, h := range lost {
		if err == nil {
			a.setPath(h, "")
		}
	}
	return err
}

// makeRoom closes other files until one more may be opened.
func (a *fileCache) makeRoom(h *cachedFile) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for len(a.open) >= a.maxOpen {
		if !a.closeOne() {
			break // all are in use: the limit is exceeded
		}
	}
	h.index = len(a.open)
	a.open = append(a.open, h)
}

// closeUnused closes a file that was not used recently. It returns false if there is none.
func (a *fileCache) closeUnused() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.closeOne()
}

// closeOne is closeUnused for a caller that holds a.mu. It releases the lock meanwhile.
func (a *fileCache) closeOne() bool {
	x := a.lockUnused()
	if x == nil {
		return false
	}
	a.removeOpen(x)
	a.mu.Unlock()
	x.evict()
	x.mu.Unlock()
	a.mu.Lock()
	return true
}

// lockUnused finds a file that was not used recently, and locks it.
func (a *fileCache) lockUnused() *cachedFile {
	for range 2 * len(a.open) {
		a.clockHand = (a.clockHand + 1) % len(a.open)
		h := a.open[a.clockHand]
		if h.used || !h.mu.TryLock() {
			h.used = false
			continue
		}
		if h.users == 0 && h.path != "" && h.file != nil {
			return h
		}
		h.mu.Unlock()
	}
	return nil
}

// removeOpen removes a file from the list of open ones.
func (a *fileCache) removeOpen(h *cachedFile) {
	last := len(a.open) - 1
	a.open[h.index] = a.open[last]
	a.open[h.index].index = h.index
	a.open[last] = nil
	a.open = a.open[:last]
}
