package segment

import (
	"odradek/node/env"
	"odradek/node/record"
)

// FindIntactBatch returns the position and base offset of the first intact batch after a damaged
// one. The damaged one begins at a position and should have an offset. Its declared size is tried
// first. If that leads to no intact batch, every position is tried; a match counts only if another
// intact batch or the end follows, because a record's value may contain bytes that look like a
// batch. The batch ends at or before the position to, and its offset is below limit.
func (s *Segment) FindIntactBatch(
	t *env.Task, at, to, offset, limit int64,
) (position, base int64, found bool, err error) {
	head, err := s.Read(t, at, min(record.HeaderSize, to-at))
	if err != nil {
		return 0, 0, false, err
	}
	if size, err := record.PeekSize(head); err == nil {
		b, err := s.ReadIntactBatch(t, at+int64(size), to)
		switch {
		case err != nil:
			return 0, 0, false, err
		case b != nil && b.BaseOffset() > offset && b.NextOffset() <= limit:
			return at + int64(size), b.BaseOffset(), true, nil
		}
	}
	for at++; to-at >= record.HeaderSize; {
		window, err := s.Read(t, at, min(ScanBytes(t), to-at))
		if err != nil || len(window) < record.HeaderSize {
			return 0, 0, false, err
		}
		n := len(window) - record.HeaderSize + 1
		for i := range n {
			head := record.Batch(window[i:])
			if head.Magic() != record.Magic || head.BaseOffset() <= offset || head.BaseOffset() >= limit {
				continue
			}
			follows, err := s.isFollowed(t, at+int64(i), to)
			if err != nil || follows {
				return at + int64(i), head.BaseOffset(), follows, err
			}
		}
		at += int64(n)
	}
	return 0, 0, false, nil
}

// ReadIntactBatch returns the batch at a position, or nil if there is no intact one.
func (s *Segment) ReadIntactBatch(t *env.Task, at, to int64) (b record.Batch, err error) {
	head, err := s.Read(t, at, min(record.Overhead, max(to-at, 0)))
	if err != nil {
		return nil, err
	}
	size, err := record.PeekSize(head)
	if err != nil || int64(size) > to-at {
		return nil, nil
	}
	whole, err := s.Read(t, at, int64(size))
	if err != nil || record.Check(whole) != nil {
		return nil, err
	}
	return whole, nil
}

// isFollowed reports whether there is an intact batch at a position, followed by the next one or
// by the end.
func (s *Segment) isFollowed(t *env.Task, at, to int64) (bool, error) {
	b, err := s.ReadIntactBatch(t, at, to)
	if b == nil || err != nil {
		return false, err
	}
	at += int64(len(b))
	if at == to {
		return true, nil
	}
	next, err := s.ReadIntactBatch(t, at, to)
	return next != nil && s.Continues(next, b.NextOffset()), err
}
