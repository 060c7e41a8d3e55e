package storage

import (
	"errors"
	"fmt"
	"slices"

	"odradek/node/env"
	"odradek/node/mutant"
	"odradek/node/record"
	"odradek/node/storage/checkpoint"
	"odradek/node/storage/loss"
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
		l.markMissingFromState(0)
	}
	first, at := r.findRecoveryPoint()
	l.end = l.recoveryPoint.Offset
	l.epochs.TruncateFromEnd(l.end) // the file may be newer than the recovery point
	for i := first; i < len(l.segments); i++ {
		s, from := l.segments[i], l.segments[i].base
		if i > first {
			at = 0
		}
		if at > 0 {
			from = l.recoveryPoint.Offset
		}
		if from != l.end && !(i > first && r.markMissing(l.segments[i-1], from)) {
			return r.truncateAt(i, 0, l.end)
		}
		position, err := r.readSegment(s, at, from)
		if err != nil {
			return err
		}
		if position == s.size {
			continue
		}
		if i+1 == len(l.segments) || l.segments[i+1].base != l.end {
			return r.truncateAt(i, position, l.end)
		}
		if err := r.truncateTail(s, position); err != nil {
			return err
		}
	}
	if r.hasPoint && l.end < l.recoveryPoint.Offset {
		r.reportLoss(loss.BelowRecoveryPoint)
	}
	return nil
}

// findRecoveryPoint returns the index of the segment with the recovery point, and its position
// there.
func (r *recovery) findRecoveryPoint() (first int, at int64) {
	l := r.l
	i := len(l.segments) - 1
	for ; i >= 0 && l.segments[i].base > l.recoveryPoint.Offset; i-- {
	}
	switch {
	case i < 0 && len(l.segments) > 0:
		l.recoveryPoint = r.pointWithoutSegment(l.segments[0].base)
		return 0, 0
	case i < 0 && l.recoveryPoint.Offset > l.recoveryPoint.Start:
		r.reportLoss(loss.BelowRecoveryPoint)
		if !mutant.On("H1") { // H1: the log keeps its end although its segments are missing
			l.recoveryPoint = checkpoint.Point{Offset: l.start, Start: l.start}
		}
		return 0, 0
	case i < 0 || l.segments[i].base == l.recoveryPoint.Offset:
		return max(i, 0), 0
	case l.recoveryPoint.Position == 0 && i == 0 && l.recoveryPoint.Offset <= l.recoveryPoint.Start: // the log starts inside its first batch
		l.recoveryPoint.Offset = l.segments[0].base
		return 0, 0
	case l.recoveryPoint.Position == 0: // the segment of the point was empty and is missing; it will be created again
		l.segments[i].sealed = true
		return i + 1, 0
	}
	return i, l.recoveryPoint.Position
}

// pointWithoutSegment returns the recovery point to use if no segment contains it: all records
// before the start were deleted, or there was no recovery point, or storage was lost.
func (r *recovery) pointWithoutSegment(base int64) checkpoint.Point {
	p := r.l.recoveryPoint
	switch {
	case r.hasPoint && base > max(p.Offset, p.Start) && p.Start >= p.Offset:
		r.l.start = p.Start // the segment is part of a torn write
		return checkpoint.Point{Offset: p.Start, Start: p.Start}
	case r.hasPoint && base > max(p.Offset, p.Start):
		r.reportLoss(loss.BelowRecoveryPoint)
	}
	return checkpoint.Point{Offset: base, Start: r.l.start}
}

// readSegment verifies the batches from a position on, and writes them again in place. After a
// failed sync the page cache may hold data that the disk does not, and a later sync would not
// write it ("fsyncgate", 2018). It returns the position where the intact batches end.
func (r *recovery) readSegment(s *segment, at, offset int64) (position int64, err error) {
	l, size := r.l, s.size
	if at > size {
		return r.readShortSegment(s)
	}
	s.size, s.end, l.end = at, offset, offset
	s.damaged = slices.DeleteFunc(s.damaged, func(d damagedRange) bool { return d.endPosition > at })
	if err := r.loadIndexesBelow(s, at, offset); err != nil {
		return 0, err
	}
	fits, err := r.pointFits(s, at, offset)
	if err != nil {
		return 0, err
	}
	if !fits {
		s.size = size
		return r.readShortSegment(s)
	}
	if position, err = r.readBatches(s, at, size); err != nil {
		return 0, err
	}
	s.size = size
	r.report.RecoveredBytes += position - at
	return position, r.syncSegment(s)
}

// readShortSegment reads a segment from its beginning, because bytes below the recovery point are
// missing or wrong.
func (r *recovery) readShortSegment(s *segment) (position int64, err error) {
	if !r.l.opts.Repairable { // otherwise a repair may bring the records back
		r.reportLoss(loss.DamagedBelowPoint)
	}
	r.changed = true
	r.l.epochs.TruncateFromEnd(s.base) // the file may be an older copy, with other records
	return r.readSegment(s, 0, s.base)
}

// loadIndexesBelow loads the index entries below a position. The next checkpoint writes all of them
// again, because the page cache may differ from the disk (see readSegment).
func (r *recovery) loadIndexesBelow(s *segment, at, offset int64) error {
	if at == 0 {
		s.offsetIndex, s.timeIndex = &OffsetIndex{}, &TimeIndex{}
		return nil
	}
	if err := r.l.loadIndexes(r.t, s); err != nil && !isCorrupt(err) {
		return err
	}
	if s.offsetIndex == nil { // the records below the point are damaged
		s.offsetIndex, s.timeIndex = &OffsetIndex{}, &TimeIndex{}
		if !r.l.opts.Repairable {
			r.reportLoss(loss.DamagedBelowPoint)
		}
	}
	s.offsetIndex.Truncate(at)
	s.timeIndex.Truncate(offset - s.base)
	s.savedOffsetEntries, s.savedTimeEntries = 0, 0
	s.maxTimestamp.Timestamp, s.maxTimestamp.Offset = s.timeIndex.Last()
	return nil
}

// pointFits reports whether a batch ends at a position and the next offset is this one, as the
// recovery point says.
func (r *recovery) pointFits(s *segment, at, offset int64) (fits bool, err error) {
	if at == 0 {
		return true, nil
	}
	last, err := r.l.positionOf(r.t, s, offset-1)
	if err == nil {
		err = r.l.eachHeader(r.t, s, last, at, func(b record.Batch, p int64) bool {
			size, _ := record.PeekSize(b)
			fits = b.NextOffset() == offset && p+int64(size) == at && !r.contradictsEpochs(b)
			return false
		})
	}
	if isCorrupt(err) {
		return false, nil
	}
	return fits, err
}

// acceptBatch writes a batch again, in place, if it is intact and continues the log. Otherwise it
// reports false: the log ends before the batch. See readSegment for why it is written again.
func (r *recovery) acceptBatch(s *segment, b record.Batch, at int64) (bool, error) {
	if err := record.Check(b); err != nil && !mutant.On("B26") { // B26: a torn last batch is accepted
		return false, nil
	}
	if b.BaseOffset() != r.l.end {
		return false, nil
	}
	r.changed = true
	done := r.t.Do(env.Disk{Kind: env.Write, File: s.file, Off: at, Data: b})
	if done.Err != nil {
		return false, fmt.Errorf("write segment %d again: %w", s.base, done.Err)
	}
	r.l.applyBatch(s, b, batchMark(b), &r.t.Out().Knobs)
	return true, nil
}

// syncSegment syncs a segment if anything was written again.
func (r *recovery) syncSegment(s *segment) error {
	if !r.changed {
		return nil
	}
	if err := r.l.openFile(r.t, s); err != nil {
		return err
	}
	if done := r.t.Do(env.Disk{Kind: env.Sync, File: s.file}); done.Err != nil {
		return fmt.Errorf("sync segment %d: %w", s.base, done.Err)
	}
	return nil
}

// truncateAt makes an offset the end of the log. It removes the rest of the i-th segment and all
// later ones.
func (r *recovery) truncateAt(i int, position, offset int64) error {
	l := r.l
	if offset < l.recoveryPoint.Offset && r.hasPoint {
		r.reportLoss(loss.BelowRecoveryPoint)
	}
	r.changed = true
	for len(l.segments) > i+1 {
		r.report.TruncatedBytes += l.active().size
		if err := l.removeLastSegment(r.t); err != nil {
			return err
		}
	}
	s := l.active()
	r.report.TruncatedBytes += s.size - position
	if position == 0 && s.base != offset {
		return l.removeLastSegment(r.t)
	}
	s.sealed = false
	return r.truncateSegment(s, position)
}

// truncateTail removes the bytes after a segment's last batch if the next segment continues the
// log. They were truncated before, but that was not durable.
func (r *recovery) truncateTail(s *segment, position int64) error {
	r.changed = true
	r.report.TruncatedBytes += s.size - position
	return r.truncateSegment(s, position)
}

// truncateSegment cuts the file of a segment at a position, and syncs it.
func (r *recovery) truncateSegment(s *segment, position int64) error {
	if err := r.l.openFile(r.t, s); err != nil {
		return err
	}
	for _, d := range []env.Disk{{Kind: env.Truncate, File: s.file, Off: position}, {Kind: env.Sync, File: s.file}} {
		if done := r.t.Do(d); done.Err != nil {
			return fmt.Errorf("truncate segment %d: %w", s.base, done.Err)
		}
	}
	s.size = position
	return nil
}

// rebuildEpochs derives the leader epochs from the batch headers below the recovery point. Those
// past it are added when the batches are read.
func (r *recovery) rebuildEpochs() error {
	l := r.l
	for i, s := range l.segments {
		if s.base >= l.recoveryPoint.Offset {
			return nil
		}
		to := s.size
		if last := i+1 == len(l.segments) || l.segments[i+1].base > l.recoveryPoint.Offset; last && l.recoveryPoint.Position > 0 {
			to = min(to, l.recoveryPoint.Position)
		}
		err := l.eachHeader(r.t, s, 0, to, func(b record.Batch, _ int64) bool {
			l.epochs.Assign(b.PartitionLeaderEpoch(), b.BaseOffset())
			return true
		})
		if err != nil && !isCorrupt(err) {
			return err
		}
	}
	return nil
}

// isCorrupt reports whether an error means that records are damaged, not that the disk failed.
func isCorrupt(err error) bool {
	var c *CorruptError
	return errors.As(err, &c)
}
