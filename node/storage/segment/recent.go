package segment

import "sort"

// batchRing has the positions of the latest batches, so that reads near the end of the log need no
// index.
type batchRing struct {
	list []BatchPosition
	head int
}

const maxRecentBatches = 512

// BatchPosition says where a batch is stored.
type BatchPosition struct {
	Segment     *Segment
	First, Last int64 // offsets
	Position    int64
	Size        int64
}

// add adds the position of a new batch. The oldest one is dropped if there are limit.
func (r *batchRing) add(p BatchPosition, limit int) {
	if len(r.list)-r.head >= limit {
		r.list[r.head] = BatchPosition{}
		r.head++
	}
	if r.head > limit {
		r.list = append(r.list[:0], r.list[r.head:]...)
		r.head = 0
	}
	r.list = append(r.list, p)
}

// ForgetRecent forgets the positions of the latest batches, because the log is truncated or closed.
func (l *List) ForgetRecent() { l.recent = batchRing{} }

// RecentFrom returns the batch that contains an offset and those after it. It reports false if that batch is not
// among the latest ones. The result is valid until the list changes.
func (l *List) RecentFrom(offset int64) (places []BatchPosition, ok bool) {
	live := l.recent.list[l.recent.head:]
	i := sort.Search(len(live), func(i int) bool { return live[i].Last >= offset })
	if i == len(live) || live[i].First > offset {
		return nil, false
	}
	return live[i:], true
}

// RecentAt returns the position of the batch that begins at an offset, or nil if it is not among the
// latest ones.
func (l *List) RecentAt(s *Segment, offset int64) *BatchPosition {
	if places, ok := l.RecentFrom(offset); ok && places[0].Segment == s && places[0].First == offset {
		return &places[0]
	}
	return nil
}

// dropBefore removes the batches below an offset, because their segment is deleted or replaced.
func (r *batchRing) dropBefore(offset int64) {
	for r.head < len(r.list) && r.list[r.head].First < offset {
		r.list[r.head] = BatchPosition{}
		r.head++
	}
}
