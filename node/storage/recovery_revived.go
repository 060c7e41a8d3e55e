package storage

import (
	"odradek/node/mutant"
	"odradek/node/storage/checkpoint"
	"odradek/node/storage/segment"
)

// A process may end after it has deleted a segment, and before that is durable. The next one appends to
// the segment before it. A power cut then revives the deleted file:
//
//	segment 0:  records 0 to 9 | recovery point | records 10 to 14
//	segment 10: revived
//
// Recovery would begin in the revived segment, and miss the records 10 to 14.

// segmentBeyondPoint returns the segment that has bytes after the recovery point although another one
// begins at the point, or nil. Compaction causes that, too.
func (l *Log) segmentBeyondPoint(p checkpoint.Point) *segment.Segment {
	s := l.segments.Before(p.Offset)
	if s == nil || l.segments.At(p.Offset).Base != p.Offset || p.Position == 0 || s.Size <= p.Position || mutant.On("H17") { // H17: a revived segment hides records
		return nil
	}
	return s
}

// removeRevivedSegments removes the segments from the recovery point on if the one before them
// continues the log.
func (r *recovery) removeRevivedSegments() error {
	l, p := r.l, r.l.points.Saved
	s := l.segmentBeyondPoint(p)
	if s == nil {
		return nil
	}
	b, err := s.ReadIntactBatch(r.t, p.Position, s.Size)
	for err == nil && b != nil && b.BaseOffset() == p.Offset && l.segments.Active() != s {
		r.changed, err = true, l.segments.RemoveLast(r.t)
	}
	return err
}
