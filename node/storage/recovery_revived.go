package storage

import (
	"slices"

	"odradek/node/mutant"
	"odradek/node/storage/checkpoint"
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
func (l *Log) segmentBeyondPoint(p checkpoint.Point) *segment {
	i := slices.IndexFunc(l.segments, func(s *segment) bool { return s.base == p.Offset })
	if i < 1 || p.Position == 0 || l.segments[i-1].size <= p.Position || mutant.On("H17") { // H17: a revived segment hides records
		return nil
	}
	return l.segments[i-1]
}

// removeRevivedSegments removes the segments from the recovery point on if the one before them
// continues the log.
func (r *recovery) removeRevivedSegments() error {
	l, p := r.l, r.l.recoveryPoint
	s := l.segmentBeyondPoint(p)
	if s == nil {
		return nil
	}
	b, err := l.readIntactBatch(r.t, s, p.Position, s.size)
	for err == nil && b != nil && b.BaseOffset() == p.Offset && l.active() != s {
		r.changed, err = true, l.removeLastSegment(r.t)
	}
	return err
}
