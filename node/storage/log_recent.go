package storage

import "sort"

// batchRing has the positions of the latest batches, so that reads near the end of the log need no
// index.
type batchRing struct {
	list []batchPosition
	head int
}

const maxRecentBatches = 512

// batchPosition says where a batch is stored.
type batchPosition struct {
	segment     *segment
	first, last int64
	position    int64
	size        int64
}

// add adds the position of a new batch. The oldest one is dropped if there are limit.
func (r *batchRing) add(p batchPosition, limit int) {
	if len(r.list)-r.head >= limit {
		r.list[r.head] = batchPosition{}
		r.head++
	}
	if r.head > limit {
		r.list = append(r.list[:0], r.list[r.head:]...)
		r.head = 0
	}
	r.list = append(r.list, p)
}

// reset removes all positions.
func (r *batchRing) reset() { r.list, r.head = nil, 0 }

// current returns the batches in the ring, oldest first.
func (r *batchRing) current() []batchPosition { return r.list[r.head:] }

// batchesFrom returns the batch that contains an offset and those after it. It reports false if
// that batch is not in the ring.
func (r *batchRing) batchesFrom(offset int64) (places []batchPosition, ok bool) {
	live := r.current()
	i := sort.Search(len(live), func(i int) bool { return live[i].last >= offset })
	if i == len(live) || live[i].first > offset {
		return nil, false
	}
	return live[i:], true
}

// batchAt returns the position of the batch that begins at an offset, or nil if it is not in the
// ring.
func (r *batchRing) batchAt(s *segment, offset int64) *batchPosition {
	if places, ok := r.batchesFrom(offset); ok && places[0].segment == s && places[0].first == offset {
		return &places[0]
	}
	return nil
}

// dropBefore removes the batches below an offset, because their segment is deleted or replaced.
func (r *batchRing) dropBefore(offset int64) {
	for r.head < len(r.list) && r.list[r.head].first < offset {
		r.list[r.head] = batchPosition{}
		r.head++
	}
}
