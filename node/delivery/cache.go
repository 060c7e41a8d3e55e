package delivery

import (
	"container/list"
	"math"
	"slices"
	"sort"

	"odradek/node/record"
	"odradek/node/replicas"
	"odradek/node/share"
)

const (
	cacheBytes = 32 << 20 // of all share partitions of a shard
	maxChunks  = 64       // of one
	batchBytes = 64       // memory of a share.Batch
)

// chunk is the result of one read. Its batches follow one another without gaps.
type chunk struct {
	batches []share.Batch
	indexes map[int64]*record.Index // of some batches, by base offset; nil: it cannot have one
	bytes   int
}

// newChunk returns the chunk for the batches that a read from an offset has found.
func newChunk(from int64, batches []replicas.Batch) (c chunk) {
	for _, b := range batches {
		if from < b.BaseOffset() {
			c.batches = append(c.batches, share.Batch{Range: record.Range{From: from, To: b.BaseOffset()}})
			from = b.BaseOffset()
		}
		x := share.Batch{Range: record.Range{From: from, To: b.NextOffset()}, IsMarker: b.IsControl()}
		if b.Count() > 0 && !b.IsAborted && !x.IsMarker {
			x.Data = b.Batch
		}
		c.batches, from = append(c.batches, x), x.To
		c.bytes += len(b.Batch) + batchBytes
	}
	return c
}

func (c *chunk) end() int64 { return c.batches[len(c.batches)-1].To }

// cache has the recent reads of a share partition: its consumers take a few records of a batch each.
//
// Invariant: it is in cacheMemory.caches exactly if it has chunks.
type cache struct {
	chunks []chunk // the oldest first
	place  *list.Element
}

// cacheMemory is the memory of the caches of a shard.
type cacheMemory struct {
	bytes  int
	caches list.List // in the order of their last reads
}

// batchAt returns the batch with an offset, or nil.
func (c *cache) batchAt(offset int64) *share.Batch {
	for _, x := range slices.Backward(c.chunks) {
		if x.batches[0].From <= offset && offset < x.end() {
			return &x.batches[x.search(offset)]
		}
	}
	return nil
}

// search returns the position of the first batch that ends after an offset.
func (c *chunk) search(offset int64) int {
	return sort.Search(len(c.batches), func(i int) bool { return offset < c.batches[i].To })
}

// chunkOf returns the chunk that has these very bytes, or nil. A later read may find the batch compacted.
func (c *cache) chunkOf(b record.Batch) *chunk {
	for i := range c.chunks {
		x := &c.chunks[i]
		if at := x.search(b.BaseOffset()); at < len(x.batches) && x.batches[at].Data != nil &&
			&x.batches[at].Data[0] == &b[0] {
			return x
		}
	}
	return nil
}

// index returns what addIndex has added for a batch.
func (c *cache) index(b record.Batch) (index *record.Index, isKnown bool) {
	if x := c.chunkOf(b); x != nil {
		index, isKnown = x.indexes[b.BaseOffset()]
	}
	return index, isKnown
}

// addIndex keeps the index of a batch for as long as the batch, and empties caches while the memory exceeds a limit.
func (c *cache) addIndex(m *cacheMemory, b record.Batch, index *record.Index, limit int) {
	x := c.chunkOf(b)
	if _, isKnown := c.index(b); isKnown || x == nil {
		return
	}
	if x.indexes == nil {
		x.indexes = map[int64]*record.Index{}
	}
	x.indexes[b.BaseOffset()] = index
	if index == nil {
		return
	}
	bytes := index.Bytes() + 2*batchBytes
	x.bytes += bytes
	m.bytes += bytes
	m.caches.MoveToBack(c.place)
	for m.bytes > limit {
		m.caches.Front().Value.(*cache).clear(m)
	}
}

// add adds a chunk, and first empties other caches while the memory would exceed a limit.
func (c *cache) add(m *cacheMemory, x chunk, limit int) {
	for m.bytes > 0 && m.bytes+x.bytes > limit {
		m.caches.Front().Value.(*cache).clear(m)
	}
	if len(c.chunks) == maxChunks {
		m.bytes -= c.chunks[0].bytes
		c.chunks = slices.Delete(c.chunks, 0, 1)
	}
	if c.place == nil {
		c.place = m.caches.PushBack(c)
	}
	m.caches.MoveToBack(c.place)
	m.bytes += x.bytes
	c.chunks = append(c.chunks, x)
}

// removeBefore removes the chunks that end before an offset.
func (c *cache) removeBefore(m *cacheMemory, offset int64) {
	for _, x := range c.chunks {
		if x.end() <= offset {
			m.bytes -= x.bytes
		}
	}
	c.chunks = slices.DeleteFunc(c.chunks, func(x chunk) bool { return x.end() <= offset })
	if len(c.chunks) == 0 && c.place != nil {
		m.caches.Remove(c.place)
		c.place = nil
	}
}

func (c *cache) clear(m *cacheMemory) { c.removeBefore(m, math.MaxInt64) }
