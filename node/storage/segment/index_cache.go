package segment

import "container/list"

// IndexCache bounds the memory of the indexes of a shard's sealed segments. The least recently
// used ones are evicted, and read from their files when they are needed again. Segments that are
// appended to or lie past the recovery point keep their indexes, because the files are not
// complete yet.
type IndexCache struct {
	maxBytes, bytes int64     // largest and current size of the cached indexes
	entries         list.List // of *cachedIndexes, most recently used first
}

// cachedIndexes is a segment whose indexes are in memory.
type cachedIndexes struct {
	segment *Segment
	size    int64
}

// NewIndexCache returns a cache of at most maxBytes.
func NewIndexCache(maxBytes int64) *IndexCache { return &IndexCache{maxBytes: maxBytes} }

// TouchIndexes records that the loaded indexes are used now, and evicts others. They stay in memory at least until
// the calling task yields.
func (s *Segment) TouchIndexes() {
	if !s.Removed {
		s.dir.Cache.touch(s)
	}
}

// touch makes a segment the most recently used one.
func (b *IndexCache) touch(s *Segment) {
	switch {
	case b == nil || !s.dir.Recovered || !s.Sealed:
		return
	case s.cacheEntry == nil:
		s.cacheEntry = b.entries.PushFront(&cachedIndexes{s, s.indexSize()})
		b.bytes += s.indexSize()
	default:
		b.entries.MoveToFront(s.cacheEntry)
	}
	for x := b.entries.Back(); b.bytes > b.maxBytes && x != nil && x != s.cacheEntry; {
		before := x.Prev()
		if h := x.Value.(*cachedIndexes); h.segment.canEvictIndexes() {
			b.remove(h.segment)
			h.segment.dropIndexes()
		}
		x = before
	}
}

// remove takes a segment out of the cache; its indexes stay in memory.
func (b *IndexCache) remove(s *Segment) {
	if s.cacheEntry != nil {
		b.bytes -= b.entries.Remove(s.cacheEntry).(*cachedIndexes).size
		s.cacheEntry = nil
	}
}

// canEvictIndexes reports whether the files of a segment have its complete indexes, and nothing is
// about to change the segment.
func (s *Segment) canEvictIndexes() bool {
	d := s.dir
	return s.Removed || (s.End <= d.Point.Offset && d.Truncations == 0 && d.Writers == 0 && !s.Replacing)
}

func (s *Segment) indexSize() int64 { return int64(len(s.offsetIndex.b) + len(s.timeIndex.b)) }

// dropIndexes frees the indexes. It keeps the largest timestamp, which retention needs.
func (s *Segment) dropIndexes() { s.offsetIndex, s.timeIndex, s.maxTimestampKnown = nil, nil, true }
