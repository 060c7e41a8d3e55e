package world

import (
	"math/rand/v2"
	"slices"
)

// inode is a file or directory in two states: as processes see it (cached, entries), and as
// it certainly survives a power cut (durable, durableEntries). dirty holds the changes
// between the two. Most files only grow; then the three slices share their bytes:
//
//	cached   a a a a b b b c c
//	durable  a a a a|     |
//	dirty            b b b|c c
type inode struct {
	dir        bool
	cached     []byte
	durable    []byte
	dirty      []change
	lazyWrites int     // the last changes of dirty that may still be in the memory of the process (env.Disk.Lazy)
	lazyHandle *handle // through which they were written; others do not see them
	diverged   bool    // the file did not only grow, and the three slices have their own bytes
	writers    int     // handles that are not read-only
	rewrites   uint64  // how often a byte of durable was changed or removed

	entries             map[string]*inode // of a directory, as processes see it
	durableEntries      map[string]*inode // of a directory, after a power cut
	files, durableFiles fileList          // among entries and durableEntries
}

// change is an unsynced write or, if data is nil, an unsynced change of the size.
type change struct {
	off  int64
	data []byte
}

func newDir() *inode {
	return &inode{dir: true, entries: map[string]*inode{}, durableEntries: map[string]*inode{}}
}

// apply applies the change to an image and returns it. Gaps are filled with zeros.
func (c change) apply(image []byte) []byte {
	if c.data == nil {
		return resize(image, int(c.off))
	}
	end := int(c.off) + len(c.data)
	if end > len(image) {
		image = resize(image, end)
	}
	copy(image[c.off:], c.data)
	return image
}

// resize changes the length of an image. New bytes are zero.
func resize(image []byte, size int) []byte {
	if size <= len(image) {
		return image[:size]
	}
	old := len(image)
	image = slices.Grow(image, size-old)[:size]
	clear(image[old:])
	return image
}

// write writes to the page cache.
func (n *inode) write(off int64, data []byte) {
	n.lazyWrites = 0
	n.prepareChange(off)
	if !n.diverged {
		n.cached = append(resize(growCapacity(n.cached, len(data)), int(off)), data...)
		n.dirty = append(n.dirty, change{off, n.cached[off:]})
		return
	}
	n.change(change{off, append([]byte{}, data...)})
}

// writeLazy writes data that stays in the memory of the process for a while. The page cache has
// it certainly only after another operation through the same handle, as env.Disk.Lazy says.
func (n *inode) writeLazy(h *handle, off int64, data []byte) {
	n.flushUnless(n.lazyHandle == h)
	late, grows := n.lazyWrites, off == int64(len(n.cached))
	n.write(off, data)
	if grows {
		n.lazyWrites, n.lazyHandle = late+1, h
	}
}

// flushUnless passes the lazy writes to the page cache, unless they stay in the memory of the process.
func (n *inode) flushUnless(stay bool) {
	if !stay {
		n.lazyWrites = 0
	}
}

// flushedSize returns the size of the file without its lazy writes.
func (n *inode) flushedSize() int64 {
	if n.lazyWrites == 0 {
		return int64(len(n.cached))
	}
	return n.dirty[len(n.dirty)-n.lazyWrites].off
}

// dropLazyWrites discards a random number of the latest lazy writes. They were still in the
// memory of the process, which has ended.
func (n *inode) dropLazyWrites(rng *rand.Rand) {
	if n.lazyWrites == 0 {
		return
	}
	if from := len(n.dirty) - rng.IntN(n.lazyWrites+1); from < len(n.dirty) {
		n.cached, n.dirty = n.cached[:n.dirty[from].off], n.dirty[:from]
	}
	n.lazyWrites = 0
}

// truncate sets the size of the file.
func (n *inode) truncate(size int64) {
	n.lazyWrites = 0
	n.prepareChange(size)
	n.change(change{off: size})
}

// change applies a change to the cached state and remembers it as unsynced.
func (n *inode) change(c change) {
	n.cached = c.apply(n.cached)
	n.dirty = append(n.dirty, c)
}

// prepareChange is called before a write or truncation at an offset. If that is before the end of the
// file, cached, durable and dirty get their own bytes first.
func (n *inode) prepareChange(off int64) {
	if off < int64(len(n.cached)) {
		n.diverge()
	}
}

// diverge gives cached, durable and dirty their own bytes, so that one can change without the
// others.
func (n *inode) diverge() {
	if n.diverged {
		return
	}
	n.diverged = true
	n.cached = slices.Clone(n.cached)
	for i := range n.dirty {
		n.dirty[i].data = slices.Clone(n.dirty[i].data)
	}
}

// growCapacity makes sure that image has capacity for more bytes. It at least doubles the
// capacity if it has to grow.
func growCapacity(image []byte, more int) []byte {
	if cap(image)-len(image) >= more {
		return image
	}
	return slices.Grow(image, max(more, len(image)))
}

// view returns a range of the file without copying it. As in node/host, a range that lies within the handle's lazy
// writes is read from memory, and any other one flushes them.
func (h *handle) view(off int64, size int) []byte {
	n := h.node
	end := n.flushedSize()
	if n.lazyHandle == h {
		n.flushUnless(off >= end && off+int64(size) <= int64(len(n.cached)))
		end = int64(len(n.cached))
	}
	from := min(max(off, 0), end)
	to := min(from+int64(max(size, 0)), end)
	return n.cached[from:to]
}

// sync makes the changes of the file durable, except for the lazy writes of another handle.
func (h *handle) sync() {
	n := h.node
	if n.lazyWrites == 0 || n.lazyHandle == h {
		n.sync()
		return
	}
	n.diverge()
	flushed := len(n.dirty) - n.lazyWrites
	lazy := n.dirty[flushed:]
	n.dirty = n.dirty[:flushed]
	n.sync()
	n.dirty, n.lazyWrites = lazy, len(lazy)
}

// sync makes all changes durable.
func (n *inode) sync() {
	n.lazyWrites = 0
	if !n.diverged {
		n.durable, n.dirty = n.cached, nil
		return
	}
	for _, c := range n.dirty {
		if c.off < int64(len(n.durable)) {
			n.rewrites++
		}
		n.durable = c.apply(n.durable)
	}
	n.dirty = nil
}

// syncSome makes a random part of the unsynced changes durable and forgets the others, so that
// no later sync saves them.
func (n *inode) syncSome(rng *rand.Rand) {
	if len(n.dirty) == 0 {
		return
	}
	n.diverge()
	if rng.IntN(3) == 0 {
		n.dirty = mixPages(rng, n.dirty, int64(len(n.durable)))
		n.sync()
		return
	}
	n.dirty = keepSome(rng, n.dirty)
	if last := len(n.dirty) - 1; last >= 0 && rng.IntN(2) == 0 {
		n.dirty = append(n.dirty[:last], n.dirty[last].tear(rng, len(n.durable))...)
	}
	n.sync()
}

// tear returns what is left of a write after a power cut: a prefix, or sometimes a prefix
// followed by zeros, because the new size was durable before the data. durable is the old size;
// bytes below it are old or new but never zeros.
func (c change) tear(rng *rand.Rand, durable int) []change {
	if len(c.data) == 0 {
		return []change{c}
	}
	cut := rng.IntN(len(c.data))
	if rng.IntN(4) == 0 {
		zeroed := append([]byte{}, c.data...)
		clear(zeroed[min(max(cut, durable-int(c.off)), len(zeroed)):])
		return []change{{c.off, zeroed}}
	}
	return []change{{c.off, c.data[:cut:cut]}}
}

// keepSome returns what a power cut leaves of a list: nothing, everything, a random prefix, or
// a random subset.
func keepSome[T any](rng *rand.Rand, all []T) []T {
	switch rng.IntN(4) {
	case 0:
		return nil
	case 1:
		return all
	case 2:
		return all[:rng.IntN(len(all)+1)]
	}
	var some []T
	for _, x := range all {
		if rng.IntN(2) == 0 {
			some = append(some, x)
		}
	}
	return some
}

// powerCut reduces the file to its durable state.
func (n *inode) powerCut(rng *rand.Rand) {
	n.syncSome(rng)
	n.cached, n.diverged = n.durable, false
}
