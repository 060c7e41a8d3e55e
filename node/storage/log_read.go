package storage

import (
	"cmp"
	"fmt"
	"sort"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/record"
)

// Slice is a range of records in the files of a log. It begins with the batch that contains the
// requested offset, and may end inside a batch.
type Slice struct {
	Parts          []env.Part
	Size           int
	FirstBatchSize int // in bytes

	firstBatchEnd int64 // offset after the first batch
	endBound      int64 // no batch of the slice has this offset, or a later one; 0: unknown
}

// BeginsEmpty reports whether the first batch has no records, as compaction leaves them.
func (s Slice) BeginsEmpty() bool { return s.FirstBatchSize == record.HeaderSize }

// Read finds the records from an offset on and below limit, at most maxBytes of one segment. With
// minOne the first batch is included as a whole even if it is larger. Read does no I/O and knows
// only recent batches: if it reports false, use ReadSlow. The errors are an *OffsetError if from
// is outside the log, and a *DamagedError if its record is known to be damaged.
func (l *Log) Read(from int64, maxBytes int, limit int64, minOne bool) (slice Slice, ok bool, err error) {
	if from < l.start || from > l.end {
		return Slice{}, false, &OffsetError{from, l.start, l.end}
	}
	limit = min(limit, l.written)
	if from >= limit {
		return Slice{}, true, nil
	}
	if limit, err = l.intactLimit(from, limit); err != nil {
		return Slice{}, false, err
	}
	batches, ok := l.recent.batchesFrom(from)
	if !ok || batches[0].segment.file == 0 {
		return Slice{}, false, nil
	}
	first := batches[0]
	if first.last >= limit {
		return Slice{}, true, nil
	}
	n := sort.Search(len(batches), func(i int) bool {
		return batches[i].last >= limit || batches[i].segment != first.segment
	})
	last := batches[n-1]
	slice = newSlice(first.segment, first.position, last.position+last.size, first.size, maxBytes, minOne)
	slice.firstBatchEnd = first.last + 1
	if len(l.transactions.aborted) > 0 {
		end := first.position + int64(slice.Size)
		exact := batches[sort.Search(n-1, func(i int) bool { return batches[i+1].position >= end })].last + 1
		indexed, _ := first.segment.indexedFrom(end)
		slice.endBound = max(exact, indexed) // Kafka lists the transactions up to the next entry of the index
	}
	return slice, true, nil
}

// newSlice returns the bytes between two positions of a segment, at most maxBytes, or the whole
// first batch with minOne.
func newSlice(s *segment, from, to, first int64, maxBytes int, minOne bool) Slice {
	size := min(to-from, int64(maxBytes))
	if minOne {
		size = max(size, first)
	}
	if size <= 0 {
		return Slice{FirstBatchSize: int(first)}
	}
	return Slice{Parts: []env.Part{{File: s.file, Off: from, Len: int(size)}}, Size: int(size), FirstBatchSize: int(first)}
}

// ReadSlow finds records as Read does, at any offset. It reads indexes and batch headers from
// disk.
func (l *Log) ReadSlow(t *env.Task, from int64, maxBytes int, limit int64, minOne bool) (Slice, error) {
	slice, _, err := l.findSlice(t, from, maxBytes, limit, minOne)
	return slice, err
}

// findSlice is ReadSlow. It also returns the header of the first batch, or nil if there is none.
func (l *Log) findSlice(t *env.Task, from int64, maxBytes int, limit int64, minOne bool) (Slice, record.Batch, error) {
	for {
		if from < l.start || from > l.end {
			return Slice{}, nil, &OffsetError{from, l.start, l.end}
		}
		limit = min(limit, l.written)
		s := l.segmentAt(from)
		if from >= limit || s == nil {
			return Slice{}, nil, nil
		}
		limit, err := l.intactLimit(from, limit)
		if err != nil {
			return Slice{}, nil, err
		}
		generation, replacements := l.generation, s.replacements
		slice, first, err := l.readSegment(t, s, from, maxBytes, limit, minOne)
		if err != nil && (s.removed || from < l.start) || generation != l.generation || replacements != s.replacements { // the segment was deleted, truncated or repaired meanwhile
			continue
		}
		if first != nil || err != nil {
			return slice, first, err
		}
		if from < s.end && s.end <= limit {
			return Slice{}, nil, &CorruptError{s.base, s.size, fmt.Errorf("%w: none contains offset %d", errBatchOffsets, from)}
		}
		from = s.end // the segment has no record at or after it
	}
}

// maxSkippedBatches limits the disk reads of one call of ReadSkippingEmpty or NextTimestamp.
const maxSkippedBatches = 256

// ReadSkippingEmpty is like ReadSlow, but skips empty batches at the beginning, and also returns the
// offset that it has read from. It is for consumers: KafkaJS advances only by records, and would
// repeat a fetch for ever that returns only empty batches. The last batch below limit is never
// skipped, so that other clients reach the end of the log.
func (l *Log) ReadSkippingEmpty(t *env.Task, from int64, maxBytes int, limit int64, minOne bool) (Slice, int64, error) {
	maxSkipped := cmp.Or(t.Out().Knobs.SkippedBatches, maxSkippedBatches)
	for skipped := 0; ; skipped++ {
		slice, err := l.ReadSlow(t, from, maxBytes, limit, minOne)
		if err != nil || !slice.BeginsEmpty() || slice.firstBatchEnd >= limit || skipped == maxSkipped {
			return slice, from, err
		}
		from = slice.firstBatchEnd
	}
}

// segmentAt returns the last segment that begins at or before an offset.
func (l *Log) segmentAt(offset int64) *segment {
	i := sort.Search(len(l.segments), func(i int) bool { return l.segments[i].base > offset })
	if i == 0 {
		return l.active()
	}
	return l.segments[i-1]
}

// readSegment finds the records of one segment for findSlice. The header is nil if there are none
// from the offset on.
func (l *Log) readSegment(t *env.Task, s *segment, from int64, maxBytes int, limit int64, minOne bool) (Slice, record.Batch, error) {
	start, err := l.positionOf(t, s, from)
	if err != nil {
		return Slice{}, nil, err
	}
	if mutant.On("A16") { // KAFKA-9835: the log's size is used instead of the limit
		limit = l.written
	}
	end, err := l.positionOf(t, s, limit)
	if err != nil || start >= end {
		return Slice{}, nil, err
	}
	first, err := l.firstHeader(t, s, start, end, from)
	if err != nil {
		return Slice{}, nil, err
	}
	slice := newSlice(s, start, end, int64(first.Length()), maxBytes, minOne)
	slice.firstBatchEnd = first.NextOffset()
	if len(l.transactions.aborted) > 0 {
		slice.endBound, err = l.offsetAfter(t, s, start+int64(slice.Size), end)
	}
	return slice, first, err
}

// offsetAfter returns an offset above all batches of a segment that begin before a position. It reads only below the
// position end. No checksum covers the index, and a result that is too low would hide aborted transactions: so an
// entry counts only if its batch confirms it.
func (l *Log) offsetAfter(t *env.Task, s *segment, position, end int64) (int64, error) {
	offset, at := s.indexedFrom(position)
	if at+record.HeaderSize > end {
		return s.end, nil
	}
	head, err := l.readBytes(t, s, at, record.HeaderSize)
	b := record.Batch(head)
	isConfirmed := len(b) == record.HeaderSize && b.Magic() == record.Magic && b.LastOffset() == offset
	if !isConfirmed && !mutant.On("E35") { // E35: a flipped bit in the offset index makes aborted records visible
		return s.end, err
	}
	return offset, err
}

// indexedFrom returns the first entry of the offset index at or after a position, or else the end of the segment.
func (s *segment) indexedFrom(position int64) (offset, at int64) {
	if s.offsetIndex == nil {
		return s.end, s.size
	}
	relative, at, found := s.offsetIndex.firstFrom(position)
	if !found {
		return s.end, s.size
	}
	return s.base + relative, at
}

// firstHeader returns the header of the batch at a position, and checks that the batch contains
// an offset. The check is needed because no checksum covers the base offset.
func (l *Log) firstHeader(t *env.Task, s *segment, start, end, from int64) (record.Batch, error) {
	head, err := l.readBytes(t, s, start, min(record.HeaderSize, end-start))
	if err != nil {
		return nil, err
	}
	size, err := record.PeekSize(head)
	b := record.Batch(head)
	switch {
	case err != nil || len(head) < record.HeaderSize || start+int64(size) > end:
		return nil, &CorruptError{s.base, start, fmt.Errorf("first batch: %w", record.ErrSize)}
	case b.BaseOffset() > max(from, s.base) || b.LastOffset() < from:
		return nil, &CorruptError{s.base, start, fmt.Errorf("%w: offsets %d to %d, where offset %d should be", errBatchOffsets, b.BaseOffset(), b.LastOffset(), from)}
	}
	return b, nil
}
