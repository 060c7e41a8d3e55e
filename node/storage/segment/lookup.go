package segment

import (
	"errors"
	"fmt"

	"odradek/node/env"
	"odradek/node/record"
)

// PositionOf returns the position of the first batch that ends at or after an offset.
func (s *Segment) PositionOf(t *env.Task, offset int64) (int64, error) {
	if offset <= s.Base {
		return 0, nil
	}
	if offset >= s.End {
		return s.Size, nil
	}
	if err := s.LoadIndexes(t); err != nil {
		return 0, err
	}
	// the batch at the offset itself may not be written yet, so look up the one before
	position, valid, err := s.walkToOffset(t, offset, s.offsetIndex.Lookup(offset-1-s.Base))
	if valid || err != nil {
		return position, err
	}
	from := int64(0)
	if s.End <= s.dir.Point.Offset { // the segment's indexes do not change any more
		s.logRebuild(t, errIndex)
		if err := s.rebuildIndexes(t); err != nil {
			return 0, err
		}
		from = s.offsetIndex.Lookup(offset - 1 - s.Base)
	}
	position, _, err = s.walkToOffset(t, offset, from)
	return position, err
}

// walkToOffset finds an offset by reading headers from the position of an earlier batch. It
// reports false if no batch begins at that position: the index that named it is damaged although
// it is well formed.
func (s *Segment) walkToOffset(t *env.Task, offset, from int64) (position int64, valid bool, err error) {
	position, valid = s.Size, true
	checkFirst := from > 0
	err = s.EachHeader(t, from, s.Size, func(b record.Batch, at int64) bool {
		if checkFirst && at == from {
			valid = b.Magic() == record.Magic && b.BaseOffset() >= s.Base && b.LastOffset() < offset
			if !valid {
				return false
			}
		}
		if b.LastOffset() >= offset {
			position = at
			return false
		}
		size, _ := record.PeekSize(b)
		position = at + int64(size)
		return b.NextOffset() < offset
	})
	if err == nil && position > s.Size { // no checksum covers the length
		err = s.CorruptAt(position, record.ErrSize)
	}
	var damage *CorruptError
	if checkFirst && errors.As(err, &damage) && damage.Position == from {
		return 0, false, nil
	}
	return position, valid, err
}

// BatchStart returns the base offset of the batch that contains an offset.
func (s *Segment) BatchStart(t *env.Task, offset int64) (base int64, err error) {
	base = offset
	position, err := s.PositionOf(t, offset)
	if err == nil {
		err = s.EachHeader(t, position, s.Size, func(b record.Batch, _ int64) bool {
			base = min(offset, b.BaseOffset())
			return false
		})
	}
	return base, err
}

// FirstHeader returns the header of the batch at a position, and checks that the batch contains
// an offset. The check is needed because no checksum covers the base offset.
func (s *Segment) FirstHeader(t *env.Task, start, end, from int64) (record.Batch, error) {
	head, err := s.Read(t, start, min(record.HeaderSize, end-start))
	if err != nil {
		return nil, err
	}
	size, err := record.PeekSize(head)
	b := record.Batch(head)
	switch {
	case err != nil || len(head) < record.HeaderSize || start+int64(size) > end:
		return nil, s.CorruptAt(start, fmt.Errorf("first batch: %w", record.ErrSize))
	case b.BaseOffset() > max(from, s.Base) || b.LastOffset() < from:
		return nil, s.CorruptAt(start, fmt.Errorf("%w: offsets %d to %d, where offset %d should be",
			ErrBatchOffsets, b.BaseOffset(), b.LastOffset(), from))
	}
	return b, nil
}

// OffsetAfter returns an offset above all batches of a segment that begin before a position. It reads only below the
// position end. No checksum covers the index, and a result that is too low would hide aborted transactions: so an
// entry counts only if its batch confirms it.
func (s *Segment) OffsetAfter(t *env.Task, position, end int64) (int64, error) {
	offset, at := s.IndexedFrom(position)
	if at+record.HeaderSize > end {
		return s.End, nil
	}
	head, err := s.Read(t, at, record.HeaderSize)
	b := record.Batch(head)
	isConfirmed := len(b) == record.HeaderSize && b.Magic() == record.Magic && b.LastOffset() == offset
	if !isConfirmed {
		return s.End, err
	}
	return offset, err
}

// IndexedFrom returns the first entry of the offset index at or after a position, or else the end of the segment.
func (s *Segment) IndexedFrom(position int64) (offset, at int64) {
	if s.offsetIndex == nil {
		return s.End, s.Size
	}
	relative, at, found := s.offsetIndex.firstFrom(position)
	if !found {
		return s.End, s.Size
	}
	return s.Base + relative, at
}

// TimeSearchStart returns the offset from which to search for a record with at least this
// timestamp. If the time index is wrong there, it is rebuilt.
func (s *Segment) TimeSearchStart(t *env.Task, timestamp int64) (int64, error) {
	latest, relative := s.timeIndex.before(timestamp)
	if s.End > s.dir.Point.Offset { // the entry was made by this process and is not on disk yet
		return s.Base + max(relative, 0), nil
	}
	ok, err := s.hasTimestamp(t, s.offsetIndex, latest, relative)
	if ok || err != nil {
		return s.Base + max(relative, 0), err
	}
	s.logRebuild(t, fmt.Errorf("%w: the timestamp of an entry differs from that of its batch", errIndex))
	if err := s.rebuildIndexes(t); err != nil {
		if IsCorrupt(err) {
			err = nil // the whole segment is searched
		}
		return s.Base, err
	}
	return s.Base + s.timeIndex.Lookup(timestamp), nil
}
