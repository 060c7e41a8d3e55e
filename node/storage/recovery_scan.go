package storage

import (
	"fmt"
	"slices"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/record"
	"odradek/node/storage/checkpoint"
	"odradek/node/storage/loss"
	"odradek/node/storage/segment"
)

// scan reads the records past the recovery point:
//
//	segments below it | the segment with the point            | later segments
//	not read          | before it headers, after it all batches, with their CRC
//
// The log ends at the first bytes that are not an intact batch continuing the one before. Past the
// recovery point that is a torn write; below it, storage was lost.
func (r *recovery) scan(scanEpochs bool) error {
	l := r.l
	if scanEpochs {
		if err := r.rebuildEpochs(); err != nil {
			return err
		}
		l.segments.FlagMissingFromState(0)
	}
	first, at := r.findRecoveryPoint()
	l.end = l.points.Saved.Offset
	l.epochs.TruncateFromEnd(l.end) // the file may be newer than the recovery point
	segments := l.segments.Snapshot()
	for i := first; i < l.segments.Len(); i++ {
		s, from := segments[i], segments[i].Base
		if i > first {
			at = 0
		}
		if at > 0 {
			from = l.points.Saved.Offset
		}
		if from != l.end && !(i > first && r.markMissing(segments[i-1], from)) {
			return r.truncateAt(i, 0, l.end)
		}
		position, err := r.readSegment(s, at, from)
		if err != nil {
			return err
		}
		if position == s.Size {
			continue
		}
		if i+1 == l.segments.Len() || segments[i+1].Base != l.end {
			return r.truncateAt(i, position, l.end)
		}
		if err := r.truncateTail(s, position); err != nil {
			return err
		}
	}
	if r.hasPoint && l.end < l.points.Saved.Offset {
		r.reportLoss(loss.BelowRecoveryPoint)
	}
	return nil
}

// findRecoveryPoint returns the index of the segment with the recovery point, and its position
// there.
func (r *recovery) findRecoveryPoint() (first int, at int64) {
	l := r.l
	segments := l.segments.Snapshot()
	i := len(segments) - 1
	for ; i >= 0 && segments[i].Base > l.points.Saved.Offset; i-- {
	}
	switch {
	case i < 0 && l.segments.Len() > 0:
		l.points.Saved = r.pointWithoutSegment(l.segments.First().Base)
		return 0, 0
	case i < 0 && l.points.Saved.Offset > l.points.Saved.Start:
		r.reportLoss(loss.BelowRecoveryPoint)
		if !mutant.On("H1") { // H1: the log keeps its end although its segments are missing
			l.points.Saved = checkpoint.Point{Offset: l.segments.Start, Start: l.segments.Start}
		}
		return 0, 0
	case i < 0 || segments[i].Base == l.points.Saved.Offset:
		return max(i, 0), 0
	case l.points.Saved.Position == 0 && i == 0 && l.points.Saved.Offset <= l.points.Saved.Start: // the log starts inside its first batch
		l.points.Saved.Offset = l.segments.First().Base
		return 0, 0
	case l.points.Saved.Position == 0: // the segment of the point was empty and is missing; it will be created again
		segments[i].Sealed = true
		return i + 1, 0
	}
	return i, l.points.Saved.Position
}

// pointWithoutSegment returns the recovery point to use if no segment contains it: all records
// before the start were deleted, or there was no recovery point, or storage was lost.
func (r *recovery) pointWithoutSegment(base int64) checkpoint.Point {
	p := r.l.points.Saved
	switch {
	case r.hasPoint && base > max(p.Offset, p.Start) && p.Start >= p.Offset:
		r.l.segments.Start = p.Start // the segment is part of a torn write
		return checkpoint.Point{Offset: p.Start, Start: p.Start}
	case r.hasPoint && base > max(p.Offset, p.Start):
		r.reportLoss(loss.BelowRecoveryPoint)
	}
	return checkpoint.Point{Offset: base, Start: r.l.segments.Start}
}

// readSegment verifies the batches from a position on, and writes them again in place. After a
// failed sync the page cache may hold data that the disk does not, and a later sync would not
// write it ("fsyncgate", 2018). It returns the position where the intact batches end.
func (r *recovery) readSegment(s *segment.Segment, at, offset int64) (position int64, err error) {
	l, size := r.l, s.Size
	if at > size {
		return r.readShortSegment(s)
	}
	s.Size, s.End, l.end = at, offset, offset
	s.Damaged = slices.DeleteFunc(s.Damaged, func(d segment.Damage) bool { return d.EndPosition > at })
	if err := r.loadIndexesBelow(s, at, offset); err != nil {
		return 0, err
	}
	fits, err := r.pointFits(s, at, offset)
	if err != nil {
		return 0, err
	}
	if !fits {
		s.Size = size
		return r.readShortSegment(s)
	}
	if position, err = r.readBatches(s, at, size); err != nil {
		return 0, err
	}
	s.Size = size
	r.report.RecoveredBytes += position - at
	return position, r.syncSegment(s)
}

// readShortSegment reads a segment from its beginning, because bytes below the recovery point are
// missing or wrong.
func (r *recovery) readShortSegment(s *segment.Segment) (position int64, err error) {
	if !r.l.opts.Repairable { // otherwise a repair may bring the records back
		r.reportLoss(loss.DamagedBelowPoint)
	}
	r.changed = true
	r.l.epochs.TruncateFromEnd(s.Base) // the file may be an older copy, with other records
	return r.readSegment(s, 0, s.Base)
}

// loadIndexesBelow loads the index entries below a position. The next checkpoint writes all of them
// again, because the page cache may differ from the disk (see readSegment).
func (r *recovery) loadIndexesBelow(s *segment.Segment, at, offset int64) error {
	isIntact, err := s.LoadIndexesBelow(r.t, at, offset)
	if err == nil && !isIntact && !r.l.opts.Repairable {
		r.reportLoss(loss.DamagedBelowPoint)
	}
	return err
}

// pointFits reports whether a batch ends at a position and the next offset is this one, as the
// recovery point says.
func (r *recovery) pointFits(s *segment.Segment, at, offset int64) (fits bool, err error) {
	if at == 0 {
		return true, nil
	}
	last, err := s.PositionOf(r.t, offset-1)
	if err == nil {
		err = s.EachHeader(r.t, last, at, func(b record.Batch, p int64) bool {
			size, _ := record.PeekSize(b)
			fits = b.NextOffset() == offset && p+int64(size) == at && !r.contradictsEpochs(b)
			return false
		})
	}
	if segment.IsCorrupt(err) {
		return false, nil
	}
	return fits, err
}

// acceptBatch writes a batch again, in place, if it is intact and continues the log. Otherwise it
// reports false: the log ends before the batch. See readSegment for why it is written again.
func (r *recovery) acceptBatch(s *segment.Segment, b record.Batch, at int64) (bool, error) {
	if err := record.Check(b); err != nil && !mutant.On("B26") { // B26: a torn last batch is accepted
		return false, nil
	}
	if b.BaseOffset() != r.l.end {
		return false, nil
	}
	r.changed = true
	done := r.t.Do(env.Disk{Kind: env.Write, File: s.File, Off: at, Data: b})
	if done.Err != nil {
		return false, fmt.Errorf("write segment %d again: %w", s.Base, done.Err)
	}
	r.l.applyBatch(s, b, segment.TimestampOf(b), &r.t.Out().Knobs)
	return true, nil
}

// syncSegment syncs a segment if anything was written again.
func (r *recovery) syncSegment(s *segment.Segment) error {
	if !r.changed {
		return nil
	}
	if err := s.Open(r.t); err != nil {
		return err
	}
	if done := r.t.Do(env.Disk{Kind: env.Sync, File: s.File}); done.Err != nil {
		return fmt.Errorf("sync segment %d: %w", s.Base, done.Err)
	}
	return nil
}

// truncateAt makes an offset the end of the log. It removes the rest of the i-th segment and all
// later ones.
func (r *recovery) truncateAt(i int, position, offset int64) error {
	l := r.l
	if offset < l.points.Saved.Offset && r.hasPoint {
		r.reportLoss(loss.BelowRecoveryPoint)
	}
	r.changed = true
	for l.segments.Len() > i+1 {
		r.report.TruncatedBytes += l.segments.Active().Size
		if err := l.segments.RemoveLast(r.t); err != nil {
			return err
		}
	}
	s := l.segments.Active()
	r.report.TruncatedBytes += s.Size - position
	if position == 0 && s.Base != offset {
		return l.segments.RemoveLast(r.t)
	}
	s.Sealed = false
	return r.truncateSegment(s, position)
}

// truncateTail removes the bytes after a segment's last batch if the next segment continues the
// log. They were truncated before, but that was not durable.
func (r *recovery) truncateTail(s *segment.Segment, position int64) error {
	r.changed = true
	r.report.TruncatedBytes += s.Size - position
	return r.truncateSegment(s, position)
}

// truncateSegment cuts the file of a segment at a position, and syncs it.
func (r *recovery) truncateSegment(s *segment.Segment, position int64) error {
	if err := s.CutFile(r.t, position); err != nil {
		return err
	}
	s.Size = position
	return nil
}

// rebuildEpochs derives the leader epochs from the batch headers below the recovery point. Those
// past it are added when the batches are read.
func (r *recovery) rebuildEpochs() error {
	l := r.l
	segments := l.segments.Snapshot()
	for i, s := range segments {
		if s.Base >= l.points.Saved.Offset {
			return nil
		}
		to := s.Size
		if last := i+1 == l.segments.Len() || segments[i+1].Base > l.points.Saved.Offset; last && l.points.Saved.Position > 0 {
			to = min(to, l.points.Saved.Position)
		}
		err := s.EachHeader(r.t, 0, to, func(b record.Batch, _ int64) bool {
			l.epochs.Assign(b.PartitionLeaderEpoch(), b.BaseOffset())
			return true
		})
		if err != nil && !segment.IsCorrupt(err) {
			return err
		}
	}
	return nil
}
