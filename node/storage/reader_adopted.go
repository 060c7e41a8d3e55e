package storage

import (
	"odradek/node/env"
	"odradek/node/record"
	"odradek/node/storage/segment"
)

// maxCoveredBytes limits the memory of one call of readCovered, unless its first batch is larger.
const maxCoveredBytes = 1 << 20

// readCovered is readSegment for a segment that may have holes. It copies the batches into memory, with empty ones for
// the holes. start is the position of the offset from.
func (r *Reader) readCovered(
	t *env.Task, s *segment.Segment, start int64, offsets record.Range, maxBytes int, minOne bool,
) (Slice, record.Batch, error) {
	var data []byte
	next, isAtLimit := offsets.From, false
	at, err := s.EachCovering(t, start, next, func(b record.Batch, _ int64) (bool, error) {
		isInPlace := b.BaseOffset() == next || (data == nil && b.BaseOffset() < next && next < b.NextOffset())
		if !isInPlace {
			return false, nil
		}
		isAtLimit = b.NextOffset() > offsets.To
		if isAtLimit || (data != nil && len(data)+len(b) > min(maxBytes, maxCoveredBytes)) {
			return false, nil
		}
		data, next = append(data, b...), b.NextOffset()
		return next < offsets.To, nil
	})
	if err == nil && data == nil && !isAtLimit {
		err = s.CorruptAt(at, segment.ErrBatchOffsets)
	}
	if err != nil || data == nil {
		return Slice{}, nil, err
	}
	first := record.Batch(data[:record.HeaderSize])
	slice := Slice{FirstBatchSize: int(first.Length()), firstBatchEnd: first.NextOffset(), endBound: next}
	if minOne || len(data) <= maxBytes {
		slice.Parts, slice.Size = []env.Part{{Bytes: data}}, len(data)
	}
	return slice, first, nil
}
