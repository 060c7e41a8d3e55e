package storage

import (
	"cmp"
	"fmt"
	"sort"

	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/segment"
)

// Reader finds the records of a log, by offset or by time. It changes nothing, except that it loads indexes.
type Reader struct {
	opts     *Options
	segments *segment.List
	status   *segment.Status
	offsets  *offsets
	state    *derivedState
}

// OffsetError is returned for a read at an offset outside the log.
type OffsetError struct{ Offset, Start, End int64 }

func (e *OffsetError) Error() string {
	return fmt.Sprintf("offset %d is outside [%d, %d]", e.Offset, e.Start, e.End)
}

// Slice is a range of records in the files of a log. It begins with the batch that contains the
// requested offset, and may end inside a batch.
type Slice struct {
	Parts          []env.Part
	Size           int
	FirstBatchSize int // in bytes

	firstBatchEnd int64 // offset after the first batch
	endBound      int64 // no batch of the slice has this offset, or a later one; 0: unknown
}

// ReadAll copies the bytes of the slice from its files into memory.
func (s *Slice) ReadAll(t *env.Task) (all []byte, err error) {
	for _, p := range s.Parts {
		data := p.Bytes
		if p.Len > 0 {
			done := t.Do(env.Disk{Kind: env.Read, File: p.File, Off: p.Off, Len: p.Len})
			if done.Err != nil {
				return nil, done.Err
			}
			if len(s.Parts) == 1 {
				return done.Data, nil
			}
			data = done.Data
		}
		all = append(all, data...)
	}
	return all, nil
}

// FirstBatchEnd returns the offset after the first batch.
func (s *Slice) FirstBatchEnd() int64 { return s.firstBatchEnd }

// BeginsEmpty reports whether the first batch has no records, as compaction leaves them.
func (s Slice) BeginsEmpty() bool { return s.FirstBatchSize == record.HeaderSize }

// Read finds the records from an offset on and below limit, at most maxBytes of one segment. With
// minOne the first batch is included as a whole even if it is larger. Read does no I/O and knows
// only recent batches: if it reports false, use ReadSlow. The errors are an *OffsetError if from
// is outside the log, and a *segment.DamagedError if its record is known to be damaged.
func (r *Reader) Read(from int64, maxBytes int, limit int64, minOne bool) (slice Slice, ok bool, err error) {
	if from < r.segments.Start || from > r.offsets.end {
		return Slice{}, false, &OffsetError{from, r.segments.Start, r.offsets.end}
	}
	limit = min(limit, r.offsets.written)
	if from >= limit {
		return Slice{}, true, nil
	}
	limit, err = r.segments.IntactLimit(from, limit)
	if err != nil {
		return Slice{}, false, err
	}
	batches, ok := r.segments.RecentFrom(from)
	if !ok || batches[0].Segment.File == 0 || batches[0].Segment.MayHaveHoles(from) {
		return Slice{}, false, nil
	}
	first := batches[0]
	if first.Last >= limit {
		return Slice{}, true, nil
	}
	n := sort.Search(len(batches), func(i int) bool {
		return batches[i].Last >= limit || batches[i].Segment != first.Segment
	})
	last := batches[n-1]
	slice = newSlice(first.Segment, first.Position, last.Position+last.Size, first.Size, maxBytes, minOne)
	slice.firstBatchEnd = first.Last + 1
	if r.state.transactions.AbortedCount() > 0 {
		end := first.Position + int64(slice.Size)
		exact := batches[sort.Search(n-1, func(i int) bool { return batches[i+1].Position >= end })].Last + 1
		indexed, _ := first.Segment.IndexedFrom(end)
		slice.endBound = max(exact, indexed) // Kafka lists the transactions up to the next entry of the index
	}
	return slice, true, nil
}

// newSlice returns the bytes between two positions of a segment, at most maxBytes, or the whole
// first batch with minOne.
func newSlice(s *segment.Segment, from, to, first int64, maxBytes int, minOne bool) Slice {
	size := min(to-from, int64(maxBytes))
	if minOne {
		size = max(size, first)
	}
	if size <= 0 {
		return Slice{FirstBatchSize: int(first)}
	}
	parts := []env.Part{{File: s.File, Off: from, Len: int(size)}}
	return Slice{Parts: parts, Size: int(size), FirstBatchSize: int(first)}
}

// ReadSlow finds records as Read does, at any offset. It reads indexes and batch headers from
// disk.
func (r *Reader) ReadSlow(t *env.Task, from int64, maxBytes int, limit int64, minOne bool) (Slice, error) {
	slice, _, err := r.findSlice(t, from, maxBytes, limit, minOne, coverHoles)
	return slice, err
}

// holeMode says what a read does with the holes of an adopted segment.
type holeMode bool

const (
	coverHoles holeMode = true  // each batch begins where the previous one ends
	allowHoles holeMode = false // only a hole at the beginning is covered, so that the records need not be copied
)

// findSlice is ReadSlow. It also returns the header of the first batch, or nil if there is none.
func (r *Reader) findSlice(
	t *env.Task, from int64, maxBytes int, limit int64, minOne bool, holes holeMode,
) (Slice, record.Batch, error) {
	for {
		if from < r.segments.Start || from > r.offsets.end {
			return Slice{}, nil, &OffsetError{from, r.segments.Start, r.offsets.end}
		}
		limit = min(limit, r.offsets.written)
		s := r.segments.At(from)
		if from >= limit || s == nil {
			return Slice{}, nil, nil
		}
		limit, err := r.segments.IntactLimit(from, limit)
		if err != nil {
			return Slice{}, nil, err
		}
		generation, replacements := r.status.Generation, s.Replacements
		slice, first, err := r.readSegment(t, s, from, maxBytes, limit, minOne, holes)
		// Records before the start may still be readable, but the log has forgotten which of them are aborted.
		isDeleted := from < r.segments.Start || (err != nil && s.Removed)
		if isDeleted || generation != r.status.Generation || replacements != s.Replacements {
			continue // the segment was deleted, truncated or repaired meanwhile
		}
		if first != nil || err != nil {
			return slice, first, err
		}
		if from < s.End && s.End <= limit {
			return Slice{}, nil, s.CorruptAt(s.Size,
				fmt.Errorf("%w: none contains offset %d", segment.ErrBatchOffsets, from))
		}
		from = s.End // the segment has no record at or after it
	}
}

// maxSkippedBatches limits the disk reads of one call of ReadSkippingEmpty or NextTimestamp.
const maxSkippedBatches = 256

// ReadSkippingEmpty is like ReadSlow, but skips empty batches at the beginning, and also returns the
// offset that it has read from. It is for consumers: KafkaJS advances only by records, and would
// repeat a fetch for ever that returns only empty batches. The last batch below limit is never
// skipped, so that other clients reach the end of the log.
func (r *Reader) ReadSkippingEmpty(
	t *env.Task, from int64, maxBytes int, limit int64, minOne bool,
) (Slice, int64, error) {
	maxSkipped := cmp.Or(t.Out().Knobs.SkippedBatches, maxSkippedBatches)
	for skipped := 0; ; skipped++ {
		slice, _, err := r.findSlice(t, from, maxBytes, limit, minOne, allowHoles)
		if err != nil || !slice.BeginsEmpty() || slice.firstBatchEnd >= limit || skipped == maxSkipped {
			return slice, from, err
		}
		from = slice.firstBatchEnd
	}
}

// readSegment finds the records of one segment for findSlice. The header is nil if there are none
// from the offset on.
func (r *Reader) readSegment(
	t *env.Task, s *segment.Segment, from int64, maxBytes int, limit int64, minOne bool, holes holeMode,
) (Slice, record.Batch, error) {
	start, err := s.PositionOf(t, from)
	if err != nil {
		return Slice{}, nil, err
	}
	if s.MayHaveHoles(from) {
		head, err := s.Read(t, start, record.HeaderSize)
		if err != nil {
			return Slice{}, nil, err
		}
		isInHole := len(head) < record.HeaderSize || record.Batch(head).BaseOffset() > from
		if isInHole && holes == allowHoles {
			maxBytes = min(maxBytes, record.HeaderSize)
		}
		if isInHole || holes == coverHoles {
			return r.readCovered(t, s, start, record.Range{From: from, To: limit}, maxBytes, minOne)
		}
	}
	end, err := s.PositionOf(t, limit)
	if err != nil || start >= end {
		return Slice{}, nil, err
	}
	first, err := s.FirstHeader(t, start, end, from)
	if err != nil {
		return Slice{}, nil, err
	}
	slice := newSlice(s, start, end, int64(first.Length()), maxBytes, minOne)
	slice.firstBatchEnd = first.NextOffset()
	if r.state.transactions.AbortedCount() > 0 {
		slice.endBound, err = s.OffsetAfter(t, start+int64(slice.Size), end)
	}
	return slice, first, err
}
